import * as z from 'zod';
import type {SqlSession} from '../../exec/psql-session.ts';
import {programText} from '../../programs/program-text.ts';
import {literal} from '../../text/quoting.ts';
import {rowsOf, slice, type TableFacts, textsOf} from '../rows/table-facts.ts';

/** The fields of a `Difference`. */
type Shape = {before: TableFacts; after: TableFacts | undefined; rows: string; columns: readonly string[]} & Record<
  'key' | 'common',
  readonly number[]
>;

/** Reads the rows of the other transactions into a session on the earlier copy. A column that the copy has gets its name there. */
export async function loadOthers(psql: SqlSession, folder: string): Promise<void> {
  await psql.run(
    'create temporary table seen (turn numeric, is_after boolean, root oid, name text[], numbers int[], names text[], texts text[])',
    `copy pg_temp.seen from ${literal(`${folder}/others`)}`,
    `create temporary table others as select turn, is_after, root, name, (select jsonb_object_agg(coalesce(attname, own), value order by number)
        from unnest(numbers, names, texts) as columns (number, own, value)
        left join pg_attribute on attrelid = root and attnum = number and not attisdropped) as fields from pg_temp.seen`,
    'drop table pg_temp.seen; analyze pg_temp.others',
    programText('undo/own-changes.sql'),
  );
}

/** A table that was created again continues under its name. */
function othersIn(before: TableFacts, after: TableFacts | undefined): string {
  const isNamed = `name = array[${literal(before.schema)}, ${literal(before.ownName)}]`;
  return `(select * from pg_temp.others where root = ${before.oid}${before.oid === after?.oid ? '' : ` or ${isNamed}`}) as others`;
}

export async function hasOthers(psql: SqlSession, {before, after}: Shape): Promise<boolean> {
  return (await psql.run(`select exists (select from ${othersIn(before, after)})`))[0] === 't';
}

/** Whether others have given a new column another value than `unused`. A column that neither copy has may be an earlier name of it. */
export async function isWrittenByOthers(
  psql: SqlSession,
  before: TableFacts,
  after: TableFacts,
  column: string,
  unused: string | null,
): Promise<boolean> {
  const rest = [...before.columns, ...after.columns].flatMap(({name}) => (name === column ? [] : literal(name)));
  const values = (isAfter: boolean) =>
    `select turn, key, value from ${othersIn(before, after)}, jsonb_each_text(fields - array[${rest}]::text[])
      where is_after = ${isAfter} and value is distinct from ${unused === null ? 'null' : literal(unused)}`;
  return (await psql.run(`select exists (${values(true)} except all ${values(false)})`))[0] === 't';
}

/**
 * Takes the work of the others out of the difference of a table. The accident has met each row as the earlier copy has it, or as a turn of the others has
 * left it. It has made the row what their next turn finds, or what the later copy has.
 */
export async function keepOwnRows(psql: SqlSession, shape: Shape): Promise<void> {
  const {before, after, rows, columns, key, common} = shape;
  const places = key.length > 0 ? key : common;
  const names = before.columns.map(({name}) => name);
  const list = (some: readonly string[]) => `array[${some.map(literal).join(', ')}]::text[]`;
  const fieldsOf = (array: string) => `jsonb_object(${list(names)}, ${array}[1:${names.length}])`;
  const lost = names.filter(name => !after?.columns.some(each => each.name === name));
  const isShared = (array: string) => `${slice(array, places)}::text in (select identity from pg_temp.shared)`;
  const inRows = `from ${rows} where ${isShared('(coalesce(was, became))')}`;
  const identityOf = `array[${places.map(place => `fields ->> ${literal(columns[place - 1] ?? '')}`).join(', ')}]::text[]::text`;
  const defaults = await defaultsOf(psql, before);
  // A row that was inserted while a column was gone would have its default.
  const textOf = (row: string, name: string, place: number) => {
    const usual = row === 'was' && !key.includes(place) ? defaults.get(name) : undefined;
    const value = `${row} ->> ${literal(name)}`;
    return usual === undefined ? value : `case when ${row} ? ${literal(name)} then ${value} else ${usual} end`;
  };
  const texts = (row: string) =>
    `case when ${row} is not null then array[${columns.map((name, index) => textOf(row, name, index + 1)).join(', ')}]::text[] end`;
  await psql.run(
    `create temporary table shared as select ${identityOf} as identity, turn, is_after as is_met,
        (select coalesce(jsonb_object_agg(key, value), '{}') from jsonb_each(fields) where key = any (${list(names)})) as fields from ${othersIn(before, after)};
      analyze pg_temp.shared`,
    `with first as (select ${fieldsOf('texts')} as fields from (select ${textsOf(before, columns)} as texts from ${rowsOf(before)} t) as old where ${isShared('texts')}),
      last as (table first except all select ${fieldsOf('was')} ${inRows} and was is not null
        union all select ${fieldsOf('became')} - ${list(lost)} ${inRows} and became is not null)
      insert into pg_temp.shared select ${identityOf}, 0, true, fields from first union all select ${identityOf}, 'infinity'::numeric, false, fields from last`,
    `delete ${inRows}`,
    `insert into ${rows} select ${texts('was')}, ${texts('became')}, nth, null, false, conflict from (${key.length > 0 ? byKey : byValues}) as own`,
    'drop table pg_temp.shared',
  );
  const [hasAdded] = await psql.run(`select exists (select from ${rows} where was is null and conflict is not null)`);
  if (hasAdded === 't') await psql.runAll(common.map(place => markingMoved(shape, place)));
}

/** Others have changed a row that the accident had added, and the accident has removed it again. It may have moved their value to an old key. */
function markingMoved({rows, key}: Shape, place: number): string {
  const theirs = `select array[lost.was[${place}]] from ${rows} came join ${rows} lost on ${slice('came.became', key)} = ${slice('lost.was', key)}
    where came.was is null and lost.became is null and lost.was[${place}] is distinct from came.became[${place}]`;
  return `update ${rows} set conflict = 'it may have been changed while it had another key'
    where was is not null and became is not null and was[${place}] is distinct from became[${place}] and array[became[${place}]] in (${theirs})`;
}

async function defaultsOf(psql: SqlSession, {oid}: TableFacts): Promise<ReadonlyMap<string, string>> {
  const query = `select coalesce(json_agg(array[attname::text, format('(%s)::%s::text', pg_get_expr(adbin, adrelid), format_type(atttypid, atttypmod))]), '[]')
    from pg_attrdef join pg_attribute on attrelid = adrelid and attnum = adnum where adrelid = ${oid} and attgenerated = ''`;
  return new Map(await psql.json(z.array(z.tuple([z.string(), z.string()])), query));
}

const byKey = `
  with turns as (select identity, turn, (array_agg(fields) filter (where is_met))[1] as met, (array_agg(fields) filter (where not is_met))[1] as result,
      count(*) > count(distinct is_met) as is_twice from pg_temp.shared group by 1, 2),
    lives as (select bool_or(is_twice) as is_twice,
      (array_agg(met) filter (where turn = 0))[1] || array_agg(met order by turn) filter (where turn not in (0, 'infinity')) as olds,
      array_agg(result order by turn) filter (where turn > 0) as news from turns group by identity)
  select was, became, 1 as nth, case when is_twice then 'its key was not unique during the accident' else conflict end as conflict
    from lives, pg_temp.own_changes(olds, news)`;

const side = (isMet: boolean) => `select identity, fields from pg_temp.shared where is_met = ${isMet}`;
const rest = (isMet: boolean) =>
  `(select *, row_number() over (partition by identity) as place from (${side(isMet)} except all ${side(!isMet)}) as rest)`;

/** Without a key, equal rows cancel out. Those that are left count on from the equal rows that the accident has left alone. */
const byValues = `
  select went.fields as was, came.fields as became, place + coalesce(last, 0) - count(came.fields) over (partition by identity) as nth, null as conflict
    from ${rest(true)} as went full join ${rest(false)} as came using (identity, place)
    left join (select identity, count(*) as last from pg_temp.shared where turn = 'infinity' group by 1) as counted using (identity)`;
