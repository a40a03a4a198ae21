import type {Lsn} from '../cluster/lsn.ts';
import {counted, fewNames} from '../text/words.ts';
import type {TransactionHistory} from './wal/history.ts';

const harmlessKinds = ['CREATE', 'RENAME', 'ADD COLUMN', 'COPY', 'INSERT'] as const;

const changeKinds = [
  'DROP DATABASE',
  'DROP SCHEMA',
  'DROP',
  'DROP COLUMN',
  'TRUNCATE',
  'ALTER TYPE',
  'DELETE',
  'UPDATE',
  ...harmlessKinds,
] as const;

/** What happened to one table, column, schema or database. `name` is as SQL takes it. For a column, `oid` is that of the table. */
export type ObjectChange = {
  kind: (typeof changeKinds)[number];
  oid: number;
  name: string;
  column?: number;
  rows?: number;
  /** With `rows`: the other tables in the foreign keys of this one. */
  refersTo?: readonly number[];
};

export function destroys({kind}: ObjectChange): boolean {
  return !harmlessKinds.some(each => each === kind);
}

/** Any request of an application may change fewer rows than this, so such a commit is no evidence of a script. */
export const bulkRows = 10;

/** The OIDs of pg_largeobject_metadata and pg_largeobject. Until a `VACUUM FULL`, the file of each has the same number. */
export const largeObjectCatalogs = {metadata: 2995, pages: 2613};

export function isOfLargeObjects({oid}: {oid: number}): boolean {
  return oid === largeObjectCatalogs.metadata || oid === largeObjectCatalogs.pages;
}

export function rowsIn(changes: readonly ObjectChange[]): number {
  return changes.reduce((sum, {rows = 0}) => sum + rows, 0);
}

/** A committed transaction. */
export type CommittedTransaction = {
  /** Its own ID, and those of its subtransactions. */
  transactions: readonly number[];
  /** The time of the commit by the primary's clock, in milliseconds since 1970. */
  at: number;
  /** The position of the commit in the WAL. */
  lsn: Lsn;
  /** The last position at which its database was whole. A DROP DATABASE does its work before it commits. */
  whole: Lsn;
  /** What it has destroyed, the worst first. */
  changes: readonly ObjectChange[];
  additions: readonly ObjectChange[];
  /** Only its pace has set it apart from a steady stream of such commits. */
  isInSurge?: true;
  /** The previous commit of its kind is too long ago to be a batch of the same script. */
  isAfterLongPause?: true;
};

/** A line of the list, or a part of one: commits in one database that seem to belong together. The other fields are those of the first commit. */
export type LossEntry = Pick<CommittedTransaction, 'at' | 'lsn'> & {
  transaction: number;
  database: string;
  commits: readonly [CommittedTransaction, ...CommittedTransaction[]];
  /** Those of all commits. */
  changes: readonly ObjectChange[];
  /** How many earlier transactions did about the same, and are not listed. */
  alike: number;
};

/** A table that a database has had at some time. It has several `oids` if it was created again. */
export type KnownTable = {database: string; schema: string; ownName: string; oids: readonly number[]};

export type LossList = {
  /** The end of the oldest backup whose WAL a node still has, in milliseconds since 1970. */
  since: number;
  /** The end of the newest backup before `since`. Its tables can come back under new names. */
  backupBefore?: number;
  /** The list has every accident from this time on. */
  listedSince: number;
  /** The newest comes first. */
  losses: readonly LossEntry[];
  /** Unusual commits that have destroyed nothing, and usual ones that may be the last batch of a script. Only the preview of a loss beside them shows them. */
  harmless: readonly LossEntry[];
  tables: readonly KnownTable[];
  history: TransactionHistory;
  /** Why the list may lack something. */
  doubt: string | undefined;
};

/** Adds up the changes of the same kind and table. The worst comes first. */
export function mergedChanges(changes: readonly ObjectChange[]): readonly ObjectChange[] {
  const sums = [...Map.groupBy(changes, ({kind, name}) => `${kind} ${name}`).values()].flatMap(([first, ...others]) =>
    first?.rows === undefined
      ? (first ?? [])
      : {...first, rows: others.reduce((sum, {rows = 0}) => sum + rows, first.rows)},
  );
  const order = ({kind}: ObjectChange) => changeKinds.indexOf(kind);
  return sums.toSorted((one, other) => order(one) - order(other) || (other.rows ?? 0) - (one.rows ?? 0));
}

/** Undefined without a commit. */
export function lossOf(database: string, unsorted: readonly CommittedTransaction[], alike = 0): LossEntry | undefined {
  const [first, ...rest] = unsorted.toSorted((one, other) => Number(one.lsn - other.lsn));
  if (first === undefined) return undefined;
  const {
    at,
    lsn,
    transactions: [transaction = 0],
  } = first;
  return {
    transaction,
    at,
    lsn,
    database,
    commits: [first, ...rest],
    changes: mergedChanges(unsorted.flatMap(({changes}) => changes)),
    alike,
  };
}

/** A job queue changes fewer rows than this in one commit. */
const routineRows = 100;

/** The entries as a person should see them: what is repeated and small, like the work of a job queue, comes last. */
export function routineLast(losses: readonly LossEntry[]): readonly LossEntry[] {
  const shapeOf = ({database, changes: [first]}: LossEntry) => `${database} ${first?.kind} ${first?.name}`;
  const alikes = Map.groupBy(losses, shapeOf);
  const isRoutine = (loss: LossEntry) => {
    const {changes, commits, alike} = loss;
    if (changes.some(({rows}) => rows === undefined)) return alike > 0;
    const times = alike + commits.length * (alikes.get(shapeOf(loss))?.length ?? 1);
    return times > 1 && rowsIn(changes) < routineRows * commits.length;
  };
  return losses.toSorted((one, other) => Number(isRoutine(one)) - Number(isRoutine(other)));
}

/** The cells of a loss in a list. */
export function lossCells(
  {commits, alike, ...loss}: LossEntry,
  changes: readonly ObjectChange[] = loss.changes,
): {what: string; rows: string; names: string} {
  const kind = changes[0]?.kind ?? 'other DDL';
  const own = changes.filter(change => change.kind === kind);
  const rows = rowsIn(own);
  const others = changes.slice(own.length).map(change => `${change.kind} ${change.name}`);
  const names = fewNames([...own.map(({name}) => name), ...others]);
  const notes = [
    ...(commits.length === 1 ? [] : [counted(commits.length, 'commit')]),
    ...(alike === 0 ? [] : [`and ${alike.toLocaleString('en')} earlier like it`]),
  ];
  return {
    what: kind,
    rows: rows === 0 ? '' : rows.toLocaleString('en'),
    names: notes.length === 0 ? names : `${names} (${notes.join(', ')})`.trim(),
  };
}

export const noLoss =
  'The WAL shows no DROP, no TRUNCATE, and no unusual DELETE or UPDATE. If you know the time of the accident, type: pgaf undo --at TIME --database NAME --table NAME';
