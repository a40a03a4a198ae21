import {identifier} from '../../text/quoting.ts';
import {type Database, must, type Psql, withPsql} from '../psql.ts';
import {type Difference, findDifferences, type Span} from '../rows/difference.ts';
import {columnOf, fingerprintQuery, readTables, type TableFacts, type Tables} from '../rows/table-facts.ts';
import {readSchema, type Schema, type SchemaObject} from '../schema/objects.ts';
import {belongingTo} from '../schema/schema-plan.ts';
import {readSequences, type Sequences, turnedBack} from '../schema/sequences.ts';
import {unquoted} from '../schema/table-text.ts';
import {tableNamed} from '../table-name.ts';

/** The copies of a database. Their servers share `folder`. `after` is undefined if the WAL does not say where the accident ends. */
export type Past = {before: Database; after: {database: Database; span: Span} | undefined; folder: string};

/** The values of a table or a column that an accident has added. Nobody has used it as long as the query of the same name returns `fingerprint`. */
export type Addition = {
  table: string;
  column: string | undefined;
  columns: readonly string[];
  condition: string;
  fingerprint: string;
};

/** What an accident has changed. It rests on the two copies alone, so it holds whatever happens on the primary. */
export type Accident = {
  copy: Database;
  /** The name of the one table that is wanted. */
  table: string | undefined;
  lastTransaction: number;
  tables: Tables;
  schemas: {before: Schema; after: Schema | undefined};
  differences: readonly Difference[];
  sequences: Sequences;
  /** By the key of the object. */
  additions: ReadonlyMap<string, Addition>;
  /** The tables that it has dropped, and created again without rows and with other columns. */
  replaced: readonly TableFacts[];
  /** The unlogged tables that it has touched. No backup and no WAL has their rows. */
  unlogged: readonly TableFacts[];
};

export const psqlProgram = ['psql', '-XAtq'];

/** A prepared transaction of the past still holds its locks. */
export async function endPrepared(psql: Psql): Promise<void> {
  const query = "select format('rollback prepared %L', gid) from pg_prepared_xacts where database = current_database()";
  await psql.runAll(await psql.run(query));
}

async function stateOf(psql: Psql, database: Database) {
  await endPrepared(psql);
  await psql.run("set work_mem = '32MB'");
  const [schema, tables, sequences] = await Promise.all([readSchema(database), readTables(psql), readSequences(psql)]);
  return {psql, schema, tables, sequences};
}

/** Compares the copy from before an accident with the one from after it. `typed` is the name of the one table that is wanted. */
export function findAccident(
  {before, after, folder}: Past,
  typed: string | undefined,
  note: (line: string) => void,
): Promise<Accident> {
  const compare = async (first: Psql, second: Psql | undefined): Promise<Accident> => {
    note('reading the schemas');
    const [old, later] = await Promise.all([
      stateOf(first, before),
      after && second && stateOf(second, after.database),
    ]);
    const table = typed === undefined ? undefined : must(tableNamed(typed, [...old.tables.values()])).name;
    const copies = {before: old, after: after && later && {...later, span: after.span}, folder};
    const isTouched = ({name, oid, files, members}: TableFacts) => {
      const then = later?.tables.get(name);
      return (
        name === table ||
        (table === undefined &&
          (then?.oid !== oid || then.files !== files || members.some(each => after?.span.tables.includes(each))))
      );
    };
    const own = table === undefined ? undefined : belongingTo(table, old.schema);
    return {
      copy: before,
      table,
      lastTransaction: after?.span.transactions.at(-1)?.[1] ?? 3,
      tables: old.tables,
      schemas: {before: old.schema, after: later?.schema},
      differences: await findDifferences(copies, table, note),
      sequences: new Map(
        [...turnedBack(old.sequences, later?.sequences ?? new Map())].filter(([, {key}]) => own?.has(key) ?? true),
      ),
      additions: later === undefined ? new Map() : await additionsOf(later, old),
      replaced: later === undefined ? [] : await replacedIn(later, old, table),
      unlogged: [...old.tables.values()].filter(each => each.isUnlogged && isTouched(each)),
    };
  };
  return withPsql(before(psqlProgram), first =>
    after === undefined
      ? compare(first, undefined)
      : withPsql(after.database(psqlProgram), second => compare(first, second)),
  );
}

type State = Awaited<ReturnType<typeof stateOf>>;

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

/** Such a default is the same in every row that nobody has given a value. */
const constant = /^(?:-?[\d.]+|true|false|'[^']*'::[\w ."]+(?:\[\])?)$/;

async function additionsOf(later: State, old: State): Promise<ReadonlyMap<string, Addition>> {
  const additions = new Map<string, Addition>();
  const oids = new Set([...old.tables.values()].flatMap(({members}) => members));
  for (const object of later.schema.values()) {
    const facts = later.tables.get(object.table?.name ?? '');
    if (old.schema.has(object.key) || facts === undefined) continue;
    // A table that was only renamed, or detached, has the old rows.
    const values =
      object.kind === 'TABLE' && !oids.has(facts.oid) ? wholeTable(facts) : oneColumn(object, facts, old.tables);
    if (values === undefined) continue;
    const [fingerprint = ''] = await later.psql.run(fingerprintQuery(facts, values.columns, values.condition));
    additions.set(object.key, {table: facts.name, ...values, fingerprint});
  }
  return additions;
}

type Values = Pick<Addition, 'column' | 'columns' | 'condition'>;

function wholeTable({columns}: TableFacts): Values {
  return {column: undefined, columns: columns.map(({name}) => name), condition: 'true'};
}

function oneColumn({kind, table}: SchemaObject, facts: TableFacts, before: Tables): Values | undefined {
  if (kind !== 'COLUMN' || table?.column === undefined || !before.has(facts.name)) return undefined;
  const column = unquoted(table.column.name);
  const {default: usual = 'null', type} = table.column;
  const unused = constant.test(usual) ? `(${usual})::${type}::text` : 'null';
  const isGenerated = columnOf(facts, column)?.isGenerated === true;
  const condition = isGenerated ? 'false' : `t.${identifier(column)}::text is distinct from ${unused}`;
  return {column, columns: [...new Set([...(facts.keys[0] ?? []), column])], condition};
}
