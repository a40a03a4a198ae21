import * as z from 'zod';
import type {SqlSession} from '../../exec/psql-session.ts';
import {nameOf} from '../../postgres/table-names.ts';
import {identifier} from '../../text/quoting.ts';
import {largeObjectCatalogs} from '../loss.ts';
import {sideSchemaPrefix} from '../schema/objects.ts';

const names = z.array(z.string());

const column = z.object({
  name: z.string(),
  type: z.string(),
  /** The type is one of PostgreSQL's own, so it exists in every state, and its operators are found without a search path. */
  isBuiltIn: z.boolean(),
  isGenerated: z.boolean(),
  /** An insert has to give it a value. */
  isRequired: z.boolean(),
});

const table = z.object({
  oid: z.number(),
  schema: z.string(),
  ownName: z.string(),
  owner: z.string(),
  isPartitioned: z.boolean(),
  isUnlogged: z.boolean(),
  /** It is unlogged, or one of its partitions is. */
  hasUnloggedRows: z.boolean(),
  /** The table and its partitions. */
  members: z.array(z.number()),
  /** The numbers of their files, which a TRUNCATE changes. */
  files: z.string(),
  /** An estimate, for which no table is locked. */
  bytes: z.number(),
  columns: z.array(column),
  /** The unique keys without nulls, the primary key first. */
  keys: z.array(names),
  uniques: z.array(z.object({name: z.string(), values: names, condition: z.string()})),
  references: z.array(z.object({columns: names, parent: z.tuple([z.string(), z.string()]), parentColumns: names})),
  /** The triggers and rules that fire even in a replica: the statements that turn each off, and on again. */
  alwaysFiring: z.array(z.tuple([z.string(), z.string()])),
});

export type ColumnFacts = z.infer<typeof column>;

/** What pgaf needs to know to compare the rows of a table. A partitioned table counts as one. `name` is quoted, and has its schema. */
export type TableFacts = z.infer<typeof table> & {name: string};

export type TablesByName = ReadonlyMap<string, TableFacts>;

const namesOf = (relation: string, numbers: string) =>
  `array(select attname from unnest(${numbers}) with ordinality as k (number, place) join pg_attribute on attrelid = ${relation} and attnum = number order by place)`;

const firing = (catalog: string, word: string, [name, relation, enabled]: readonly string[]) =>
  `select array[format('alter table only %s disable ${word} %I', ${relation}::regclass, ${name}),
      format('alter table only %s enable %s ${word} %I', ${relation}::regclass, case ${enabled} when 'A' then 'always' else 'replica' end, ${name})]
    from ${catalog} where ${relation} = any (members) and ${enabled} in ('A', 'R')`;

const factsQuery = `select coalesce(json_agg(json_build_object(
  'oid', c.oid::bigint, 'schema', nspname, 'ownName', relname, 'owner', pg_get_userbyid(relowner), 'isPartitioned', relkind = 'p',
  'isUnlogged', relpersistence = 'u', 'members', members::bigint[],
  'hasUnloggedRows', exists (select from pg_class where oid = any (members) and relpersistence = 'u'),
  'files', array(select relfilenode from pg_class where oid = any (members) order by oid)::text,
  'bytes', (select 8192 * (1 + sum(greatest(relpages, 0)::bigint)) from pg_class where oid = any (members) or oid = c.reltoastrelid),
  'columns', array(select json_build_object('name', attname, 'type', format_type(atttypid, atttypmod), 'isBuiltIn', atttypid < 10000 and (c.oid <> ${largeObjectCatalogs.metadata} or attnum = 1),
      'isGenerated', attgenerated <> '', 'isRequired', attnotnull and not atthasdef and attidentity = '')
    from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped order by attnum),
  'keys', array(select to_json(${namesOf('c.oid', 'indkey[0:indnkeyatts - 1]')}) from pg_index
    where indrelid = c.oid and indisunique and indisvalid and indpred is null and indexprs is null
      and not exists (select from pg_attribute where attrelid = c.oid and attnum = any (indkey[0:indnkeyatts - 1]) and not attnotnull)
    order by not indisprimary, indexrelid),
  'uniques', array(select json_build_object('name', i.relname, 'condition', coalesce(pg_get_expr(indpred, indrelid), 'true'),
      'values', array(select pg_get_indexdef(indexrelid, place, false) from generate_series(1, indnkeyatts) as place))
    from pg_index join pg_class i on i.oid = indexrelid where indrelid = c.oid and indisunique),
  'references', array(select distinct jsonb_build_object('columns', ${namesOf('conrelid', 'conkey')},
      'parent', array[s.nspname, p.relname], 'parentColumns', ${namesOf('confrelid', 'confkey')})
    from pg_constraint join pg_class p on p.oid = coalesce(pg_partition_root(confrelid), confrelid) join pg_namespace s on s.oid = p.relnamespace
    where contype = 'f' and conrelid = any (members)),
  'alwaysFiring', array(select to_json(statements) from (${firing('pg_trigger', 'trigger', ['tgname', 'tgrelid', 'tgenabled'])}
    union all ${firing('pg_rewrite', 'rule', ['rulename', 'ev_class', 'ev_enabled'])}) as firing (statements))
) order by nspname, relname), '[]')
from pg_class c join pg_namespace n on n.oid = relnamespace,
  lateral (select array(with recursive tree (oid) as (select c.oid union
    select inhrelid from tree join pg_inherits on inhparent = tree.oid where c.relkind = 'p') select oid from tree)) as m (members)
where relkind in ('r', 'p') and not relispartition and relpersistence <> 't' and (c.oid >= 16384 or c.oid in (${Object.values(largeObjectCatalogs)}))
  and not starts_with(nspname, '${sideSchemaPrefix}')`;

/** PostgreSQL declares no foreign key between its catalogs. */
const objectOfPage: TableFacts['references'] = [
  {columns: ['loid'], parent: ['pg_catalog', 'pg_largeobject_metadata'], parentColumns: ['oid']},
];

/** The tables of the application, and the two catalogs of the large objects. */
export async function readTables(psql: SqlSession): Promise<TablesByName> {
  const all = (await psql.json(z.array(table), factsQuery)).map(facts =>
    facts.oid === largeObjectCatalogs.pages ? {...facts, references: objectOfPage} : facts,
  );
  return new Map(
    all.map(facts => [nameOf(facts.schema, facts.ownName), {...facts, name: nameOf(facts.schema, facts.ownName)}]),
  );
}

/** What a statement reads or changes. A plain table leaves out the tables that inherit from it. */
export function rowsOf({name, isPartitioned}: Pick<TableFacts, 'name' | 'isPartitioned'>): string {
  return isPartitioned ? name : `only ${name}`;
}

export function columnOf(facts: TableFacts | undefined, name: string): ColumnFacts | undefined {
  return facts?.columns.find(each => each.name === name);
}

/** The values of a row of `t` as an array of texts. Texts can be compared whatever their type, also if the type is gone. */
export function textsOf(facts: TableFacts | undefined, columns: readonly string[]): string {
  const values = columns.map(name =>
    columnOf(facts, name) === undefined ? 'null' : `t.${identifier(name)}::text collate "C"`,
  );
  return `array[${values.join(', ')}]::text[]`;
}

/** Some places of an array of texts. They count from 1. */
export function slice(array: string, places: readonly number[]): string {
  return `array[${places.map(place => `${array}[${place}]`).join(', ')}]::text[]`;
}

/** A query for a text that two tables have in common only if these columns have the same rows. */
export function fingerprintQuery(facts: TableFacts, columns: readonly string[], condition = 'true'): string {
  const hash = `('x' || left(md5(${textsOf(facts, columns)}::text), 15))::bit(60)::bigint`;
  return `select count(*) || ' ' || coalesce(sum(${hash}), 0) from ${rowsOf(facts)} t where ${condition}`;
}
