import type {DatabaseClient, SqlSession} from '../../exec/psql-session.ts';
import {shownName} from '../../postgres/table-names.ts';
import {literal} from '../../text/quoting.ts';
import {referencesOf} from '../rows/conflicts.ts';
import {missingRows} from '../rows/missing.ts';
import {countRows, type RowCounts, rowsInConflict} from '../rows/row-counts.ts';
import {savingConflicts, sideTable} from '../rows/side-tables.ts';
import {followTypes, type StagedDifference, stagedOf, stageRows} from '../rows/staged.ts';
import {readTables, type TablesByName} from '../rows/table-facts.ts';
import {tryFunction} from '../rows/write-rows.ts';
import {methodOf} from '../schema/change-methods.ts';
import {changeSchema, type LockTimeouts, type SchemaChangeFailure} from '../schema/change-schema.ts';
import {readSchema, type SchemaObject} from '../schema/objects.ts';
import {readNames, renameLabel, renaming} from '../schema/renames.ts';
import {differingKeys, type SchemaChange, wholesOf} from '../schema/schema-plan.ts';
import {advancingStatements, readSequences, rewoundSequences} from '../schema/sequences.ts';
import {unquoted} from '../schema/table-text.ts';
import type {Accident} from './accident.ts';
import {type CurrentSchema, readCurrentSchema, sessionOnPrimary} from './current-schema.ts';
import {
  findAffectedWrites,
  findLastingDamage,
  findMissingChildren,
  findRewrittenRows,
  type Leftover,
} from './lasting-damage.ts';
import {comingOf} from './preview.ts';
import {fillingStatements, type RowRevertRequest, revertRelatedRows, revertValues} from './revert-rows.ts';

export type RevertRequest = {
  accident: Accident;
  primary: DatabaseClient;
  sideSchema: string;
  patience: LockTimeouts;
  note(line: string): void;
  sent(bytes: number): void;
};

/** What the last comparison has found. The undo is done if nothing is in conflict, left over, missing or in doubt. */
export type RevertResult = {
  tallies: readonly (RowCounts & {conflictsIn: string})[];
  /** The labels of the objects that are as before again. */
  objects: readonly string[];
  leftovers: readonly Leftover[];
  /** The tables whose columns are in another order than before. PostgreSQL adds a column only at the end. */
  reordered: readonly string[];
  /** It has overwritten something, which the side tables have now. */
  hasSaved: boolean;
  /** After a time: the rows that the table had then, and still lacks. */
  missing: number;
  doubts: Accident['doubts'];
  /** The unlogged tables, in which neither the WAL nor a copy shows a change of rows. */
  uncompared: readonly string[];
};

export function hasDifference({tallies, leftovers, missing}: RevertResult): boolean {
  return leftovers.length > 0 || missing > 0 || tallies.some(tally => rowsInConflict(tally) > 0);
}

export function isComplete(result: RevertResult): boolean {
  return !hasDifference(result) && result.doubts.length === 0;
}

/** Changes back what the accident has changed, and nobody has changed since. It compares again first, so a second run completes an interrupted one. */
export async function revertAccident(psql: SqlSession, order: RevertRequest): Promise<RevertResult> {
  const {accident, primary, sideSchema, patience, note} = order;
  await psql.run(sessionOnPrimary, tryFunction);
  await stageRows(psql, accident.copy, accident.differences, order.sent);
  const present = await readCurrentSchema(accident, psql, primary, sideSchema);
  const inPhase = (phase: SchemaChange['phase']) => present.plan.changes.filter(change => change.phase === phase);
  const advancing = advancingStatements(accident.sequences);

  const affected = await findAffectedWrites(psql, accident, present);

  note('changing the schema back');
  const early = await changeSchema(psql, inPhase('early'), patience);
  await psql.attempt(advancing);

  note('restoring the rows');
  const creations = inPhase('with rows');
  const [now, coming] = [await readTables(psql), comingOf(creations)];
  const tables = accident.differences.map(each => stagedOf(each, now, coming));
  for (const table of tables) await followTypes(psql, table);
  const references = referencesOf(tables, accident.tables, now);
  const rows: RowRevertRequest = {
    tables,
    references,
    coming,
    creations,
    advancing,
    sideSchema,
    transactions: accident.transactions,
  };
  const rewritten = await Promise.all(tables.map(table => findRewrittenRows(psql, accident, table, sideSchema)));
  const withRows = await revertRelatedRows(psql, rows);
  let compared = 0;
  await revertValues(psql, rows, count => {
    compared += count;
    note(`changing the values back: ${compared.toLocaleString('en')} rows`);
  });
  await psql.attempt(tables.flatMap(table => fillingStatements(table, returnedColumns(present, table))));
  await psql.runAll(tables.map(table => savingConflicts(sideSchema, table)));

  note('creating the constraints and indexes');
  const failures = await changeSchema(psql, [...early.keys(), ...withRows.keys(), ...inPhase('late')], patience);
  await psql.attempt([
    ...advancing,
    ...accident.objectComments,
    ...refreshing(present),
    ...creations.flatMap(analyzing),
  ]);

  note('comparing again');
  const tallies = await Promise.all(
    tables.map(async table => ({
      ...(await countRows(psql, table)),
      conflictsIn: shownName(sideTable(sideSchema, table.before, 'conflicts')),
    })),
  );
  const [saved] = await psql.run(
    `select exists (select from pg_tables where schemaname = ${literal(sideSchema)} and tablename !~ '_conflicts$')`,
  );
  const returned = {tallies, hasSaved: saved === 't', ...(await compareAgain(psql, order, present, failures))};
  const restored = await readTables(psql);
  const lasting = [
    ...(await findLastingDamage(psql, accident, tables, restored)),
    ...(tallies.some(({insert}) => insert > 0) ? await findMissingChildren(accident, primary, restored) : []),
  ];
  const named = accident.renames.length === 0 ? returned : await returnNames(psql, order, returned);
  return {
    ...named,
    leftovers: [...named.leftovers, ...lasting, ...affected],
    doubts: [...named.doubts, ...rewritten.flat()],
  };
}

/** The statements of a leftover have the present names, so the old ones come back only if there is none. */
async function returnNames(
  psql: SqlSession,
  {accident: {renames}, patience}: RevertRequest,
  returned: RevertResult,
): Promise<RevertResult> {
  const changes = renames.map(each => ({...each, ways: [methodOf(renaming(each, each.name))]}));
  const failures = await changeSchema(psql, returned.leftovers.length === 0 ? changes : [], patience);
  const names = await readNames(psql);
  const left = changes.filter(({key, name}) => names.get(key)?.name !== name);
  return {
    ...returned,
    objects: [...returned.objects, ...changes.filter(each => !left.includes(each)).map(renameLabel)],
    leftovers: [
      ...returned.leftovers,
      ...left.map(each => ({
        label: renameLabel(each),
        reason: failures.get(each)?.message ?? 'it is not as before',
        statements: renaming(each, each.name),
      })),
    ],
  };
}

function created({plan}: CurrentSchema, kind: string): readonly SchemaObject[] {
  return plan.changes.flatMap(({verb, objects: [object]}) => (verb === 'create' && object.kind === kind ? object : []));
}

function returnedColumns(present: CurrentSchema, {before}: StagedDifference): readonly string[] {
  return created(present, 'COLUMN').flatMap(({table}) =>
    table?.name === before.name && table.column?.generated === '' ? unquoted(table.column.name) : [],
  );
}

/** pg_dump creates a materialized view without its rows. */
function refreshing(present: CurrentSchema): readonly string[] {
  return created(present, 'MATERIALIZED VIEW').map(({drop}) => drop.replace(/^DROP/, 'REFRESH'));
}

function analyzing({objects: [{kind, table}]}: SchemaChange): readonly string[] {
  return kind === 'TABLE' && table !== undefined ? [`analyze ${table.name}`] : [];
}

/** Reads the schema again, and names each object of the accident that is not as before. */
async function compareAgain(
  psql: SqlSession,
  {accident, primary}: RevertRequest,
  {states, plan}: CurrentSchema,
  failures: ReadonlyMap<SchemaChange, SchemaChangeFailure>,
): Promise<Omit<RevertResult, 'tallies' | 'hasSaved'>> {
  const [now, tables, sequences] = await Promise.all([readSchema(primary), readTables(psql), readSequences(psql)]);
  const keys = new Set(differingKeys({...states, now}, accident.table));
  const leftovers = wholesOf(states, keys).map(({key, label}): Leftover => {
    const change = plan.changes.find(({objects}) => objects.some(each => each.key === key));
    const failure = change && failures.get(change);
    const reason =
      failure?.message ??
      (change
        ? 'it is not as before'
        : `${states.before.has(key) ? 'it was changed' : 'the accident added it, and it was used'} since`);
    const [old, present] = [states.before.get(key), now.get(key)];
    return {
      label,
      reason,
      statements: (change?.verb !== 'remove' && failure?.rest) || `${present?.drop ?? ''}${old?.create ?? ''}`,
    };
  });
  const behind = [...rewoundSequences(accident.sequences, sequences)].filter(([, {key}]) => now.has(key));
  return {
    objects: wholesOf(states, new Set(differingKeys(states, accident.table).filter(key => !keys.has(key)))).map(
      ({label}) => label,
    ),
    leftovers: [
      ...leftovers,
      ...behind.map(each => ({
        label: `sequence ${each[0]}`,
        reason: 'it would give old keys again',
        statements: `${advancingStatements(new Map([each]))};\n`,
      })),
      ...accident.unlogged.map(table => ({
        label: `the rows of ${shownName(table)}`,
        reason: 'no backup has the rows of an unlogged table',
        statements: '',
      })),
    ],
    missing: await missingRows(accident, primary, tables),
    reordered: reorderedIn(accident, tables),
    doubts: accident.doubts,
    uncompared: [...accident.tables.values()]
      .filter(each => each.hasUnloggedRows && accident.table === undefined && !accident.unlogged.includes(each))
      .map(shownName),
  };
}

function reorderedIn({tables: before}: Accident, now: TablesByName): readonly string[] {
  return [...before.values()].flatMap(old => {
    const present = now.get(old.name)?.columns.map(({name}) => name) ?? [];
    const names = old.columns.map(({name}) => name).filter(name => present.includes(name));
    const isMoved = present.filter(name => names.includes(name)).some((name, index) => name !== names[index]);
    return isMoved ? shownName(old) : [];
  });
}
