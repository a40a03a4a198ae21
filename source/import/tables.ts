import * as z from 'zod';
import type {SqlSession} from '../exec/psql-session.ts';
import {nameOf} from '../postgres/table-names.ts';
import {programText} from '../programs/program-text.ts';
import {identifier} from '../text/quoting.ts';

const table = z.object({
  schema: z.string(),
  ownName: z.string(),
  isSequence: z.boolean(),
  condition: z.string(),
  isReadable: z.boolean(),
  isOfExtension: z.boolean(),
  size: z.number(),
  columns: z.array(z.object({name: z.string(), type: z.string()})),
});

/** A table or sequence whose contents a dump has. */
export type DumpedTable = z.infer<typeof table>;

export type TableName = Pick<DumpedTable, 'schema' | 'ownName'>;

export function readDumpedTables(psql: SqlSession): Promise<readonly DumpedTable[]> {
  return psql.json(z.array(table), programText('import/tables.sql'));
}

/** The names of what a database has besides its extensions. */
export function readContents(psql: SqlSession): Promise<readonly string[]> {
  return psql.json(z.array(z.string()), programText('import/contents.sql'));
}

export function quotedTable({schema, ownName}: TableName): string {
  return nameOf(schema, ownName);
}

/** The tables of `all` that `others` lacks. */
export function without<Table extends TableName>(all: readonly Table[], others: readonly TableName[]): Table[] {
  const names = new Set(others.map(quotedTable));
  return all.filter(each => !names.has(quotedTable(each)));
}

export function countQuery(each: DumpedTable): string {
  return `select count(*) from only ${quotedTable(each)} ${each.condition}`;
}

/** The functions of hash indexes, which are the same in every version. They are faster than the text of a value. */
const hashFunctions = new Map([
  ['smallint', 'hashint2'],
  ['integer', 'hashint4'],
  ['bigint', 'hashint8'],
  ['uuid', 'uuid_hash'],
  ['jsonb', 'jsonb_hash'],
  ['timestamp without time zone', 'timestamp_hash'],
]);

function hashOf({name, type}: DumpedTable['columns'][number]): string {
  const column = identifier(name);
  if (type === 'timestamp with time zone') return `timestamp_hash(${column} at time zone 'UTC')`;
  const own = hashFunctions.get(type);
  return own === undefined ? `hashtext(${column}::text collate "C")` : `${own}(${column})`;
}

/** The number of rows, and a sum of their hashes. */
export function checksumQuery(each: DumpedTable): string {
  const values = each.columns.map((column, index) => ` + coalesce(${hashOf(column)}, 1)::bigint * ${2 * index + 1}`);
  const hash = `hashint8(0::bigint${values.join('')})`;
  return `select count(*) || ' ' || coalesce(sum(${hash}), 0) from only ${quotedTable(each)} ${each.condition}`;
}

const pieceBytes = 16 * 1024 ** 2;

/** The same for the large objects, which are read in pieces because a value has at most 1 GB. */
export const largeObjectsQuery = `with recursive pieces (id, at, piece) as (
  select oid, 0::bigint, md5(lo_get(oid, 0, ${pieceBytes})) from pg_largeobject_metadata
  union all select id, at + ${pieceBytes}, md5(lo_get(id, at + ${pieceBytes}, ${pieceBytes})) from pieces where piece <> md5(''))
select count(distinct id) || ' ' || coalesce(sum(hashtext(id || ' ' || at || ' ' || piece)), 0) from pieces`;

/** Before version 12, more digits than these are printed differently. */
export const comparableFloats = 'set extra_float_digits = 0';
