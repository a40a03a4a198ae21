import * as z from 'zod';
import {
  type DatabaseClient,
  endPrepared,
  giveUp,
  psqlProgram,
  type SqlSession,
  valueOrThrow,
  withPsql,
} from '../../exec/psql-session.ts';
import {nameOf, shownName} from '../../postgres/table-names.ts';
import {isOfLargeObjects} from '../loss.ts';
import type {OtherTransactions} from '../others/follow-others.ts';
import {loadOthers} from '../others/other-rows.ts';
import {changedByOthers, withOthers} from '../others/other-schema-changes.ts';
import {type AccidentCommits, findDifferences, type TableDifference} from '../rows/difference.ts';
import {readObjectComments} from '../rows/large-objects.ts';
import type {CountedTable} from '../rows/missing.ts';
import {readTables, type TableFacts, type TablesByName} from '../rows/table-facts.ts';
import {readSchema, type Schema} from '../schema/objects.ts';
import {giveNames, type ObjectNames, type ObjectRename, readNames, renamesIn} from '../schema/renames.ts';
import {belongingTo} from '../schema/schema-plan.ts';
import {readSequences, rewoundSequences, type SequenceValues} from '../schema/sequences.ts';
import {tableNamed} from '../table-name.ts';
import {type AddedObject, additionsOf} from './additions.ts';

/** The copies of a database. Their servers share `folder`. `after` is undefined if the WAL does not say where the accident ends. */
export type AccidentCopies = {
  before: DatabaseClient;
  after: {database: DatabaseClient; span: AccidentCommits; others?: OtherTransactions | undefined} | undefined;
  folder: string;
  /** Those of the primary. */
  names?: ObjectNames;
  /** The user has given only a time, so all that the table lacks since then is counted. */
  isGuess?: boolean;
  doubts?: Accident['doubts'];
};

/** What an accident has changed. It rests on the two copies alone, so it holds whatever happens on the primary. */
export type Accident = {
  copy: DatabaseClient;
  /** The name of the one table that is wanted. */
  table: string | undefined;
  transactions: AccidentCommits['transactions'];
  /** With the names that the primary has, and as the copy has them. */
  tables: TablesByName;
  tablesInCopy: TablesByName;
  renames: readonly ObjectRename[];
  /** How often other transactions have changed its tables between its commits. */
  others: readonly {name: string; commits: number}[];
  counted: CountedTable | undefined;
  schemas: {before: Schema; after: Schema | undefined};
  differences: readonly TableDifference[];
  sequences: SequenceValues;
  /** By the key of the object. */
  additions: ReadonlyMap<string, AddedObject>;
  /** The tables that it has dropped, and created again without rows and with other columns. */
  replaced: readonly TableFacts[];
  /** The unlogged tables that it has touched. No backup and no WAL has their rows. */
  unlogged: readonly TableFacts[];
  droppedRoles: readonly string[];
  /** The statements that restore the comments of unlinked large objects. */
  objectComments: readonly string[];
  /** A sentence for each change that may belong to it, and is not undone. */
  doubts: readonly string[];
};

function readRoles(psql: SqlSession): Promise<Record<string, string>> {
  return psql.json(z.record(z.string(), z.string()), 'select json_object_agg(oid, rolname) from pg_roles');
}

async function stateOf(psql: SqlSession, database: DatabaseClient) {
  await endPrepared(psql);
  await psql.run("set work_mem = '32MB'; set jit = off");
  const [schema, tables, sequences, names, roles, comments] = await Promise.all([
    readSchema(database),
    readTables(psql),
    readSequences(psql),
    readNames(psql),
    readRoles(psql),
    readObjectComments(psql),
  ]);
  return {psql, schema, tables, sequences, names, roles, comments};
}

/** Compares the copy from before an accident with the one from after it. `typed` is the name of the one table that is wanted. */
export function findAccident(
  past: AccidentCopies,
  typed: string | undefined,
  note: (line: string) => void,
): Promise<Accident> {
  const {before, after} = past;
  const compare = async (first: SqlSession, second: SqlSession | undefined): Promise<Accident> => {
    note('reading the schemas');
    const read = () => Promise.all([stateOf(first, before), after && second && stateOf(second, after.database)]);
    const [old, later] = await read();
    const theirs = later && after?.others ? changedByOthers(old, later, after.others) : new Set<string>();
    const all = later === undefined ? [] : renamesIn(old.names, later.names, past.names ?? later.names);
    const isOwn = ({key}: ObjectRename) => !theirs.has(key);
    if (theirs.size > 0 && all.some(isOwn))
      giveUp(
        'the accident has renamed something, and a commit in between has changed the schema: undo the parts one by one, the newest first',
      );
    const renames = await giveNames(first, all, 'present');
    try {
      if (second !== undefined) await giveNames(second, renames, 'present');
      const states = renames.length === 0 ? ([old, later] as const) : await read();
      const known = [...new Map([...states[0].tables, ...old.tables]).values()].filter(each => !isOfLargeObjects(each));
      const oid = typed === undefined ? undefined : valueOrThrow(tableNamed(typed, known)).oid;
      const [inCopy, renamed] = [old, states[0]].map(({tables}) => [...tables.values()].find(each => each.oid === oid));
      return {
        ...(await compareStates(past, states, renamed?.name, theirs, note)),
        tablesInCopy: old.tables,
        renames: renames.filter(each => isOwn(each) && each.present === each.later && each.oid === (oid ?? each.oid)),
        counted: past.isGuess === true && inCopy && renamed ? {old: inCopy, renamed} : undefined,
      };
    } finally {
      await giveNames(first, renames, 'name');
    }
  };
  return withPsql(before(psqlProgram), first =>
    after === undefined
      ? compare(first, undefined)
      : withPsql(after.database(psqlProgram), second => compare(first, second)),
  );
}

type State = Awaited<ReturnType<typeof stateOf>>;

async function compareStates(
  {before, after, folder, doubts = []}: AccidentCopies,
  [first, later]: readonly [State, State | undefined],
  table: string | undefined,
  theirs: ReadonlySet<string>,
  note: (line: string) => void,
): Promise<Omit<Accident, 'tablesInCopy' | 'renames' | 'counted'>> {
  const old = {...first, schema: withOthers(first.schema, later?.schema ?? first.schema, theirs)};
  const others = after?.others;
  if (others !== undefined) await loadOthers(old.psql, folder);
  const copies = {before: old, after: after && later && {...later, span: after.span, touched: others?.touched}, folder};
  const isTouched = ({name, oid, files, members}: TableFacts) => {
    const then = later?.tables.get(name);
    if (table !== undefined || others?.touched.has(oid) === false) return name === table;
    return then?.oid !== oid || then.files !== files || members.some(each => after?.span.tables.includes(each));
  };
  const own = table === undefined ? undefined : belongingTo(table, old.schema);
  const differences = await findDifferences(copies, table, note);
  // The WAL does not show what a DELETE has cascaded to in an unlogged table.
  const hasLostParent = ({references}: TableFacts) =>
    references.some(({parent}) =>
      differences.some(each => each.before.name === nameOf(...parent) && each.counts.lost > 0),
    );
  const commitsTo = (oids: readonly unknown[]) =>
    others?.turns.reduce((sum, {root, commits}) => sum + (oids.includes(root) ? commits : 0), 0) ?? 0;
  return {
    copy: before,
    table,
    differences,
    tables: old.tables,
    transactions: after?.span.transactions ?? [],
    schemas: {before: old.schema, after: later?.schema},
    others: differences
      .map(each => ({name: shownName(each.before), commits: commitsTo([each.before.oid, each.after?.oid])}))
      .filter(({commits}) => commits > 0),
    sequences: new Map(
      [...rewoundSequences(old.sequences, later?.sequences ?? new Map())].filter(([, {key}]) => own?.has(key) ?? true),
    ),
    additions: later === undefined ? new Map() : await additionsOf(later, old, others),
    replaced:
      later === undefined
        ? []
        : (await replacedIn(later, old, table)).filter(({oid}) => others?.touched.has(oid) ?? true),
    unlogged: [...old.tables.values()].filter(
      each => each.hasUnloggedRows && (isTouched(each) || (table === undefined && hasLostParent(each))),
    ),
    doubts: [
      ...doubts,
      ...differences.flatMap(each =>
        each.strangers === undefined ? [] : `the other changes to ${shownName(each.before)} may belong to the accident`,
      ),
    ],
    objectComments: [...new Set(old.comments).difference(new Set(later?.comments))],
    droppedRoles: Object.entries(table === undefined ? old.roles : {}).flatMap(([oid, name]) =>
      later === undefined || oid in later.roles ? [] : name,
    ),
  };
}

async function replacedIn(later: State, old: State, wanted: string | undefined): Promise<readonly TableFacts[]> {
  const shape = ({columns, isPartitioned}: TableFacts) => JSON.stringify([columns, isPartitioned]);
  const replaced: TableFacts[] = [];
  for (const facts of later.tables.values()) {
    const before = old.tables.get(facts.name);
    if (before === undefined || (wanted ?? facts.name) !== facts.name) continue;
    if (before.oid === facts.oid || shape(before) === shape(facts)) continue;
    // A table that was renamed still has its rows, and its old name is not free for them.
    if ([...later.tables.values()].some(({oid}) => oid === before.oid)) continue;
    if ((await later.psql.run(`select exists (select from ${facts.name})`))[0] === 'f') replaced.push(facts);
  }
  return replaced;
}
