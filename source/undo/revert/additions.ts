import * as z from 'zod';
import type {SqlSession} from '../../exec/psql-session.ts';
import {identifier} from '../../text/quoting.ts';
import type {OtherTransactions} from '../others/follow-others.ts';
import {isWrittenByOthers} from '../others/other-rows.ts';
import {columnOf, fingerprintQuery, type TableFacts, type TablesByName} from '../rows/table-facts.ts';
import type {Schema, SchemaObject} from '../schema/objects.ts';
import {unquoted} from '../schema/table-text.ts';

/** The values of a table or a column that an accident has added. Nobody has used it as long as the query of the same name returns `fingerprint`. */
export type AddedObject = {
  table: string;
  column: string | undefined;
  columns: readonly string[];
  condition: string;
  fingerprint: string;
};

type State = {psql: SqlSession; schema: Schema; tables: TablesByName};

/** Such a default is the same in every row that nobody has given a value. */
const constant = /^(?:-?[\d.]+|true|false|'[^']*'::[\w ."]+(?:\[\])?)$/;

/** By the key of the object. What the others have written to before the accident ended is no addition that could go. */
export async function additionsOf(
  later: State,
  old: State,
  others: OtherTransactions | undefined,
): Promise<ReadonlyMap<string, AddedObject>> {
  const additions = new Map<string, AddedObject>();
  const oids = new Set([...old.tables.values()].flatMap(({members}) => members));
  for (const object of later.schema.values()) {
    const facts = later.tables.get(object.table?.name ?? '');
    if (old.schema.has(object.key) || facts === undefined) continue;
    // A table that was only renamed, or detached, has the old rows.
    const values =
      object.kind === 'TABLE' && !oids.has(facts.oid) ? wholeTable(facts) : oneColumn(object, facts, old.tables);
    if (values === undefined) continue;
    if (others?.turns.some(({root}) => root === facts.oid) === true && (await isUsed(later, old, facts, values)))
      continue;
    const [fingerprint = ''] = await later.psql.run(fingerprintQuery(facts, values.columns, values.condition));
    additions.set(object.key, {table: facts.name, ...values, fingerprint});
  }
  return additions;
}

type Values = Pick<AddedObject, 'column' | 'columns' | 'condition'> & {unused?: string};

async function isUsed(later: State, old: State, facts: TableFacts, {column, unused}: Values): Promise<boolean> {
  const before = old.tables.get(facts.name);
  if (column === undefined || before === undefined) return true;
  if (unused === undefined) return false;
  const [value = null] = await later.psql.json(z.array(z.string().nullable()), `select json_build_array(${unused})`);
  return isWrittenByOthers(old.psql, before, facts, column, value);
}

function wholeTable({columns}: TableFacts): Values {
  return {column: undefined, columns: columns.map(({name}) => name), condition: 'true'};
}

function oneColumn({kind, table}: SchemaObject, facts: TableFacts, before: TablesByName): Values | undefined {
  if (kind !== 'COLUMN' || table?.column === undefined || !before.has(facts.name)) return undefined;
  const column = unquoted(table.column.name);
  const {default: usual = 'null', type} = table.column;
  const unused = constant.test(usual) ? `(${usual})::${type}::text` : 'null';
  const isGenerated = columnOf(facts, column)?.isGenerated === true;
  const condition = isGenerated ? 'false' : `t.${identifier(column)}::text is distinct from ${unused}`;
  return {column, columns: [...new Set([...(facts.keys[0] ?? []), column])], condition, ...(!isGenerated && {unused})};
}
