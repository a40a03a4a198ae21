import * as z from 'zod';
import type {NodePlace} from '../../backup/node-session.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {parseJson} from '../../text/json.ts';
import {identifier, literal} from '../../text/quoting.ts';
import {ask, primaryPlace, type UndoWork} from '../undo-work.ts';
import {pastQuery, type Wanted} from './past-query.ts';

const named = {oid: z.number(), name: z.string(), newName: z.string()};
const memberKinds = ['table', 'index', 'sequence', 'statistics'] as const;
const tieKinds = ['foreign key', 'parent', 'trigger', 'publication', 'view', 'materialized view'] as const;

const pastSchema = z.object({
  schemas: z.array(z.object({...named, extensions: z.array(z.string())})),
  tables: z.array(
    z.object({
      ...named,
      schema: z.string(),
      schemaOid: z.number(),
      isPartitioned: z.boolean(),
      isUnlogged: z.boolean(),
      bytes: z.number(),
      columns: z.array(z.string()),
      /** The schema of a member is already quoted. */
      members: z.array(z.object({...named, schema: z.string(), kind: z.enum(memberKinds)})),
      ties: z.array(
        z.object({
          kind: z.enum(tieKinds),
          name: z.string(),
          other: z.number(),
          otherSchema: z.number(),
          cut: z.string().nullable(),
          statement: z.string(),
        }),
      ),
    }),
  ),
});

type Past = z.infer<typeof pastSchema>;
export type PastTable = Past['tables'][number];
export type PastSchema = Past['schemas'][number];
export type Member = PastTable['members'][number];
export type Tie = PastTable['ties'][number];

const presentSchema = z.object({
  tables: z.record(
    z.string(),
    z.object({
      /** The name with its schema, as SQL takes it. */
      name: z.string(),
      isPartitioned: z.boolean(),
      key: z.array(z.string()),
      columns: z.array(z.string()),
    }),
  ),
  /** Of the names that an undo might use, those that exist. */
  taken: z.array(z.string()),
  schemas: z.record(z.string(), z.object({isEmpty: z.boolean()})),
});

export type Present = z.infer<typeof presentSchema>;

/** The wanted tables in the copy and on the primary. The numbers of rows are by OID in the copy; one that took too long to count is missing. */
export type Look = Past & {
  present: Present;
  rowsThen: ReadonlyMap<number, number>;
  rowsNow: ReadonlyMap<number, number>;
};

export function tableName({schema, name}: {schema: string; name: string}): string {
  return `${identifier(schema)}.${identifier(name)}`;
}

export function memberName({schema}: Member, name: string): string {
  return `${schema}.${identifier(name)}`;
}

/** What a `select` reads. A plain table leaves out the tables that inherit from it. */
export function rowsOf(name: string, {isPartitioned}: {isPartitioned: boolean}): string {
  return isPartitioned ? name : `only ${name}`;
}

/** Compares the copy with the primary. It changes nothing there. `suffix` is the end of new names. */
export async function lookAt(
  work: UndoWork,
  copy: NodePlace,
  {database, wanted, suffix}: {database: string; wanted: Wanted; suffix: string},
): Promise<Outcome<Look>> {
  const {signal} = work;
  work.note('counting the rows');
  const past = parsed(pastSchema, await ask(copy, database, pastQuery(wanted, suffix), signal));
  if (!past.ok) return past;
  const primary = await primaryPlace(work);
  if (!primary.ok) return primary;
  const present = parsed(presentSchema, await ask(primary.value, database, presentQuery(past.value), signal));
  if (!present.ok) return present;
  const then = past.value.tables.map(table => [table.oid, rowsOf(tableName(table), table)] as const);
  const now = Object.entries(present.value.tables).map(([oid, table]) => [oid, rowsOf(table.name, table)] as const);
  const [rowsThen, rowsNow] = await Promise.all([
    count(copy, database, then, signal),
    count(primary.value, database, now, signal),
  ]);
  return good({...past.value, present: present.value, rowsThen, rowsNow});
}

function parsed<T>(schema: z.ZodType<T>, answer: Outcome<readonly string[]>): Outcome<T> {
  if (!answer.ok) return answer;
  const result = schema.safeParse(parseJson(answer.value.join('\n')));
  if (result.success) return good(result.data);
  return bad('query', 'PostgreSQL did not describe the tables', {detail: result.error.message});
}

/** A table that still exists has its old OID, also under another name. One that was created again has its old name. */
function presentQuery({tables, schemas}: Past): string {
  const json = (value: unknown) => `${literal(JSON.stringify(value))}::json`;
  const old = json(tables.map(table => ({oid: table.oid, name: tableName(table)})));
  const names = tables.flatMap(({members}) =>
    members.flatMap(each => [each.name, each.newName].map(name => memberName(each, name))),
  );
  const schemaNames = [...tables.map(({schema}) => schema), ...schemas.flatMap(({name, newName}) => [name, newName])];
  const columns = 'select attname from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped';
  return `select jsonb_build_object(
  'tables', (select coalesce(json_object_agg(old.oid, json_build_object('name', c.oid::regclass::text, 'isPartitioned', relkind = 'p',
      'columns', array(${columns} and attgenerated = ''),
      'key', array(${columns} and attnum in (select unnest(conkey) from pg_constraint where conrelid = c.oid and contype = 'p' and not condeferrable)))), '{}')
    from json_to_recordset(${old}) as old (oid oid, name text)
    join pg_class c on c.oid = coalesce((select oid from pg_class where oid = old.oid), to_regclass(old.name)) and relkind in ('r', 'p')),
  'taken', array(select name from json_array_elements_text(${json(names)}) as name where to_regclass(name) is not null
    or exists (select from pg_statistic_ext where array[(select nspname::text from pg_namespace where oid = stxnamespace), stxname] = parse_ident(name))),
  'schemas', (select coalesce(json_object_agg(nspname, json_build_object('isEmpty',
      not exists (select from pg_depend where refclassid = 'pg_namespace'::regclass and refobjid = n.oid))), '{}')
    from pg_namespace n where nspname in (select json_array_elements_text(${json([...new Set(schemaNames)])}))));`;
}

/** A count gets one process and half a minute, because it may run on the primary. */
async function count(
  place: NodePlace,
  database: string,
  tables: readonly (readonly [oid: number | string, from: string])[],
  signal: AbortSignal,
): Promise<ReadonlyMap<number, number>> {
  const limits = "\\set ON_ERROR_STOP off\nset statement_timeout = '30s'; set max_parallel_workers_per_gather = 0;";
  const statements = tables.map(([oid, from]) => `select ${oid}, count(*) from ${from};`);
  const lines = await ask(place, database, [limits, ...statements].join('\n'), signal);
  const pairs = (lines.ok ? lines.value : []).map(line => line.split('|').map(Number));
  return new Map(pairs.map(([oid = 0, rows = 0]) => [oid, rows]));
}
