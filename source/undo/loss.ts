import type {Lsn} from '../cluster/lsn.ts';
import {fewNames} from '../text/words.ts';

export const changeKinds = ['DROP DATABASE', 'DROP SCHEMA', 'DROP', 'TRUNCATE', 'DELETE', 'UPDATE'] as const;

/** What a transaction did to one table, schema or database. `name` is as SQL takes it. Only `DELETE` and `UPDATE` have a number of rows. */
export type Change = {kind: (typeof changeKinds)[number]; oid: number; name: string; rows?: number};

/** A committed transaction that destroyed data. Its worst change comes first. */
export type Loss = {
  transaction: number;
  /** The time of the commit by the primary's clock, in milliseconds since 1970. */
  at: number;
  /** The position of the commit in the WAL. */
  lsn: Lsn;
  database: string;
  changes: readonly Change[];
  /** How many earlier transactions did about the same, and are not listed. */
  alike: number;
};

export type Losses = {
  /** The end of the oldest backup whose WAL a node still has, in milliseconds since 1970. */
  since: number;
  /** The newest comes first. */
  losses: readonly Loss[];
  /** Why the list may lack something. */
  doubt: string | undefined;
};

/** The cells of a loss in a list. */
export function lossCells({changes, alike}: Loss): {what: string; rows: string; names: string} {
  const kind = changes[0]?.kind ?? '';
  const own = changes.filter(change => change.kind === kind);
  const rows = own.reduce((sum, change) => sum + (change.rows ?? 0), 0);
  const others = changes.slice(own.length).map(change => `${change.kind} ${change.name}`);
  const names = fewNames([...own.map(({name}) => name), ...others]);
  return {
    what: kind,
    rows: rows === 0 ? '' : rows.toLocaleString('en'),
    names: alike === 0 ? names : `${names} (and ${alike.toLocaleString('en')} earlier like it)`,
  };
}
