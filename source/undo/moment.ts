import type {Lsn} from '../cluster/lsn.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {fewNames} from '../text/words.ts';
import type {Positions} from './copy/replay.ts';
import {type Loss, type Losses, lossOf} from './loss.ts';
import type {Span} from './rows/difference.ts';
import {tableNamed} from './table-name.ts';

/** What an undo goes back before. `table` is a name as the user has typed it. Without `span`, pgaf does not know which commits were the accident. */
export type Moment = Positions & {
  database: string;
  table: string | undefined;
  span: Span | undefined;
  isDropped: boolean;
};

export function momentOfLoss({at, database, commits, changes}: Loss, table?: string): Moment {
  const isDropped = changes[0]?.kind === 'DROP DATABASE';
  const transactions: [number, number][] = [];
  for (const id of commits.flatMap(commit => commit.transactions).sort((one, other) => one - other)) {
    const last = transactions.at(-1);
    if (last !== undefined && id <= last[1] + 1) last[1] = id;
    else transactions.push([id, id]);
  }
  const tables = commits
    .flatMap(commit => commit.changes)
    .flatMap(({kind, oid}) => (/^(?:TRUNCATE|DELETE|UPDATE)$/.test(kind) ? oid : []));
  const span = {transactions, isOneCommit: commits.length === 1, tables: [...new Set(tables)]};
  return {
    at,
    database,
    table,
    isDropped,
    lsn: commits[0].whole,
    end: isDropped ? undefined : commits.at(-1)?.lsn,
    span: isDropped ? undefined : span,
  };
}

/** The data of a time, whatever happened afterwards. `lsn` is that of the first commit after it. */
export function momentOfTime(at: number, lsn: Lsn | undefined, database: string, table: string | undefined): Moment {
  return {at, lsn, end: undefined, database, table, span: undefined, isDropped: false};
}

/** The OIDs of the table that the user has typed. Fails if its database has had no such table. */
export function oidsOf({tables}: Losses, database: string, typed: string): Outcome<readonly number[]> {
  const own = tables.filter(each => each.database === database);
  if (own.length === 0) {
    const names = fewNames([...new Set(tables.map(each => each.database))]);
    return bad(
      'configuration',
      `no database ${database} has had a table`,
      names === '' ? {} : {remedy: `these have: ${names}`},
    );
  }
  const found = tableNamed(typed, own);
  return found.ok ? good(found.value.oids) : found;
}

/** The accidents of a table after a time, as one. Undefined if the list has none. */
export function lossAfter({losses}: Losses, time: number, database: string, oids: readonly number[]): Loss | undefined {
  const later = losses
    .filter(loss => loss.database === database)
    .map(({commits}) => commits.filter(({at}) => at > time));
  const concerning = later.filter(commits => commits.some(({changes}) => changes.some(({oid}) => oids.includes(oid))));
  const dropping = later.filter(([first]) => first?.changes[0]?.kind === 'DROP DATABASE');
  return lossOf(database, dropping.at(-1) ?? concerning.flat());
}
