import {bulkRows, type CommittedTransaction, type ObjectChange, rowsIn} from '../loss.ts';

/** What a commit does to the schema: it only `removes` things, it `changes` or adds some, or it leaves it alone. `created` and `dropped` name its indexes. */
export type SchemaEffect = {
  kind: 'removes' | 'changes' | undefined;
  created: readonly string[];
  dropped: readonly string[];
};

export type SeenCommit = CommittedTransaction & {database: string; schema: SchemaEffect};

/** Commits of one kind that follow each other closely. `total` also counts those that are no longer kept. */
export type CommitSeries = {commits: SeenCommit[]; total: number; first: SeenCommit; last: SeenCommit};

/** The longest pauses, in milliseconds: between the batches of a script, between its single rows, between two statements, and while a dump loads its rows. */
export const pause = {batches: 10_000, rows: 1000, statements: 2000, load: 600_000};

/** What the statements of a commit have done, without what a DELETE has cascaded to. */
export function statementsOf({changes, additions}: CommittedTransaction): readonly ObjectChange[] {
  const own = changes.filter(
    ({refersTo}) => !changes.some(({kind, oid}) => kind === 'DELETE' && refersTo?.includes(oid)),
  );
  return [own, changes].find(({length}) => length > 0) ?? additions;
}

export function sizeOf(commit: CommittedTransaction): number {
  return Math.max(0, ...statementsOf(commit).map(({rows = 0}) => rows));
}

export function shapeOf(changes: readonly ObjectChange[]): string {
  return JSON.stringify(changes.map(({kind, name}) => `${kind} ${name}`).toSorted());
}

export function pauseAfter(commit: CommittedTransaction): number {
  return sizeOf(commit) === 1 ? pause.rows : pause.batches;
}

/**
 * Two commits are of one kind if they do the same to the same tables, and their numbers of rows are between the same powers of four. What a small one
 * inserts besides tells a request of the application from a step of a script.
 */
export function kindOf(commit: SeenCommit): string {
  const scale = (rows: number) => (rows < 2 ? rows : 2 + Math.floor(Math.log2(rows) / 2));
  const [statements, size] = [statementsOf(commit), sizeOf(commit)];
  const cascaded = Math.max(4, rowsIn(commit.changes) - rowsIn(statements));
  const besides = size > 0 && size < bulkRows ? shapeOf(commit.additions) : '';
  return JSON.stringify([commit.database, shapeOf(statements), scale(size), scale(cascaded), besides]);
}

/** The same for all batches of one script, whatever their size. */
export function stepOf(commit: CommittedTransaction): string {
  return shapeOf(statementsOf(commit)) + shapeOf(commit.additions);
}

/** Whether a commit has as many rows as people write after LIMIT. */
export function isRoundBatch(commit: CommittedTransaction): boolean {
  return sizeOf(commit) > 0 && sizeOf(commit) % 50 === 0;
}
