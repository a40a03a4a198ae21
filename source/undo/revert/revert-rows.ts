import {giveUp, type SqlSession} from '../../exec/psql-session.ts';
import {identifier} from '../../text/quoting.ts';
import {isOfLargeObjects} from '../loss.ts';
import {type ForeignKeyReference, lockingParents, markConflicts, structuralPlaces} from '../rows/conflicts.ts';
import type {AccidentCommits} from '../rows/difference.ts';
import {recordingRoles} from '../rows/large-objects.ts';
import {savingReplaced} from '../rows/side-tables.ts';
import {decidingStatement, type FutureSchema, nameAt, type StagedDifference} from '../rows/staged.ts';
import {rowsOf, slice} from '../rows/table-facts.ts';
import {
  allRowsOf,
  isBlocked,
  type RowSelection,
  type RowWriteResult,
  refusingStatements,
  rowsIn,
  writeRows,
} from '../rows/write-rows.ts';
import type {SchemaChangeFailure} from '../schema/change-schema.ts';
import type {SchemaChange} from '../schema/schema-plan.ts';

/** The rows of an undo, and the tables that come back with them. `advancing` are the statements that move the sequences. */
export type RowRevertRequest = {
  tables: readonly StagedDifference[];
  references: readonly ForeignKeyReference[];
  coming: FutureSchema;
  creations: readonly SchemaChange[];
  advancing: readonly string[];
  sideSchema: string;
  transactions: AccidentCommits['transactions'];
};

const mostTries = 12;
/** A writer waits for one such batch at most. */
const batchRows = 2000;

/** The condition for the rows whose change concerns other rows: all but the updates that leave the keys alone. */
function concernsOthers(table: StagedDifference, references: readonly ForeignKeyReference[]): string {
  const places = structuralPlaces(table, references, table.before.name);
  // Without a key, a row is found by its place, which any other update changes. A large object goes back whole.
  return table.key.length === 0 || isOfLargeObjects(table.before)
    ? 'true'
    : `(w.act <> 'update' or ${slice('w.target', places)} <> ${slice('w.present', places)})`;
}

/** Keeps others from changing the rows that are deleted or get another key. One that has changed since it was compared starts the comparison again. */
function lockingRows({table, condition}: RowSelection): readonly string[] {
  if (table.now === undefined) return [];
  const isLocked = `exists (select from ${rowsOf(table.now)} t where t.tableoid = w.part and t.ctid = w.place for update)`;
  return [
    `select count(*) from ${table.work} w where w.act in ('update', 'delete') and ${condition} and not ${isLocked}`,
  ];
}

/**
 * One transaction creates the lost tables, inserts and deletes rows, and changes keys. So the application never sees a row twice, or without the row that it
 * refers to. If PostgreSQL refuses some rows, they become conflicts, and the transaction begins again. Returns the objects that could not be created.
 */
export async function revertRelatedRows(
  psql: SqlSession,
  order: RowRevertRequest,
): Promise<ReadonlyMap<SchemaChange, SchemaChangeFailure>> {
  const {tables, references, creations} = order;
  const selections = tables.map(table => ({
    table,
    condition: concernsOthers(table, references),
    range: allRowsOf(table),
  }));
  const failures = new Map<SchemaChange, SchemaChangeFailure>();
  async function create(changes: readonly SchemaChange[]): Promise<void> {
    const answers = await psql.attempt(changes.map(({objects: [{create}]}) => create));
    for (const [index, change] of changes.entries()) {
      const {error} = answers[index] ?? {};
      if (error !== undefined)
        failures.set(change, {message: error.message, rest: change.objects[0].create, mayPass: true});
    }
  }
  async function write(): Promise<RowWriteResult> {
    await psql.runAll(['begin', ...tables.map(table => decidingStatement(table, order.coming))]);
    const locked = await psql.attempt(selections.flatMap(lockingRows));
    const parents = await psql.attempt(lockingParents(references));
    if (isBlocked([...locked, ...parents]) || locked.some(({rows}) => rows[0] !== '0'))
      return {refusals: [], isBlocked: true};
    await markConflicts(psql, tables, references, order.transactions);
    await psql.runAll(selections.flatMap(each => savingReplaced(order.sideSchema, each)));
    await create(creations.filter(({objects}) => !objects[0].isAfterRows));
    const written = await writeRows(psql, selections);
    if (written.isBlocked || written.refusals.length > 0) return written;
    await psql.runAll(tables.flatMap(({before, work}) => recordingRoles(before, work)));
    await create(creations.filter(({objects}) => objects[0].isAfterRows));
    await psql.attempt(order.advancing);
    return written;
  }
  for (let tried = 0; tried < mostTries; tried++) {
    failures.clear();
    const {isBlocked, refusals} = await write();
    if (!isBlocked && refusals.length === 0) {
      await psql.run('commit');
      return failures;
    }
    await psql.run('rollback', ...refusingStatements(refusals, 'stage'));
  }
  return giveUp('other sessions keep changing or locking the rows that come back');
}

/** Changes back the other values, a few rows at a time. `done` gets the number of each batch's rows. */
export async function revertValues(
  psql: SqlSession,
  {tables, references, sideSchema}: RowRevertRequest,
  done: (rows: number) => void,
): Promise<void> {
  for (const table of tables.filter(
    ({before, key, counts}) => key.length > 0 && counts.changed > 0 && !isOfLargeObjects(before),
  )) {
    const condition = `not ${concernsOthers(table, references)}`;
    for (let first = 1; first <= allRowsOf(table)[1]; first += batchRows) {
      await returnBatch(psql, {table, condition, range: [first, first + batchRows - 1]}, sideSchema);
      done(batchRows);
    }
  }
}

async function returnBatch(psql: SqlSession, batch: RowSelection, sideSchema: string): Promise<void> {
  for (let tried = 0; tried < mostTries; tried++) {
    await psql.run('begin', ...savingReplaced(sideSchema, batch));
    const {isBlocked, refusals} = await writeRows(psql, [batch]);
    if (!isBlocked && refusals.length === 0) return void (await psql.run('commit'));
    await psql.run('rollback', ...refusingStatements(refusals, 'work'));
  }
  const rows = await rowsIn(psql, batch, 'another session has locked it');
  await psql.runAll(refusingStatements([{table: batch.table, rows}], 'work'));
}

/** The rows that were inserted while a column was gone get its default, as they would have without the accident. */
export function fillingStatements(table: StagedDifference, columns: readonly string[]): readonly string[] {
  const {now, work, key} = table;
  if (now === undefined) return [];
  const isOld =
    key.length > 0
      ? key.map(place => `t.${identifier(nameAt(table, place))}::text collate "C" = w.was[${place}]`).join(' and ')
      : table.common
          .map(place => `t.${identifier(nameAt(table, place))}::text collate "C" is not distinct from w.was[${place}]`)
          .join(' and ');
  return columns.map(name => {
    const wasNull = `exists (select from ${work} w where w.was is not null and ${isOld || 'true'})`;
    return `update ${rowsOf(now)} t set ${identifier(name)} = default where t.${identifier(name)} is null and not ${wasNull}`;
  });
}
