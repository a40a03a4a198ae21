import * as z from 'zod';
import type {SqlSession} from '../../exec/psql-session.ts';
import {shownName} from '../../postgres/table-names.ts';
import {counted} from '../../text/words.ts';
import type {TableDifference} from './difference.ts';
import {deletedSince, nameAt, type StagedDifference} from './staged.ts';

/** The numbers of rows of one table. `conflicts` is undefined if the rows were not compared with the present ones. */
export type RowCounts = {
  name: string;
  insert: number;
  update: number;
  delete: number;
  conflicts: readonly {reason: string; rows: number}[] | undefined;
  /** The rows that the accident has changed, and somebody has deleted since. */
  deletedSince?: number;
  examples: readonly string[];
};

const texts = z.array(z.string().nullable()).nullable();
const example = z.object({
  act: z.string().nullable(),
  conflict: z.string().nullable(),
  was: texts,
  present: texts,
  target: texts,
});
const groupsSchema = z.array(z.object({act: z.string().nullable(), conflict: z.string().nullable(), rows: z.number()}));

const [examplesOfEach, longestValue, mostValues] = [2, 24, 3];

export async function countRows(psql: SqlSession, table: StagedDifference): Promise<RowCounts> {
  const groups = await psql.json(
    groupsSchema,
    `select coalesce(json_agg(counted), '[]') from (select act, conflict, count(*) as rows from ${table.work} group by 1, 2) as counted`,
  );
  const rowsOf = (same: typeof groups) => same.reduce((sum, {rows}) => sum + rows, 0);
  const count = (act: string) => rowsOf(groups.filter(each => each.act === act));
  const conflicts = [...Map.groupBy(groups, ({conflict}) => conflict)]
    .flatMap(([reason, same]) => (reason === null || reason === deletedSince ? [] : {reason, rows: rowsOf(same)}))
    .toSorted((one, other) => other.rows - one.rows || one.reason.localeCompare(other.reason, 'en'));
  const kinds = [
    ...['insert', 'update', 'delete'].flatMap(act => (count(act) === 0 ? [] : `act = '${act}' and conflict is null`)),
    ...(conflicts.length === 0 ? [] : [`conflict <> '${deletedSince}'`]),
  ];
  return {
    name: shownName(table.before),
    insert: count('insert'),
    update: count('update'),
    delete: count('delete'),
    conflicts,
    deletedSince: rowsOf(groups.filter(({conflict}) => conflict === deletedSince)),
    examples: kinds.length === 0 ? [] : await examplesOf(psql, table, kinds),
  };
}

/** A few rows for each condition: those with the lowest keys among the first thousand. */
async function examplesOf(
  psql: SqlSession,
  table: StagedDifference,
  conditions: readonly string[],
): Promise<readonly string[]> {
  const cut = (array: string) =>
    `case when ${array} is not null then array(select left(value, ${longestValue + 1}) from unnest(${array}) as value) end as ${array}`;
  const first = `(coalesce(w.was, w.present))[${table.key[0] ?? 1}]`;
  const few = (condition: string) =>
    `(select act, conflict, ${['was', 'present', 'target'].map(cut).join(', ')} from (select * from ${table.work} where ${condition} limit 1000) as w
       order by length(${first}), ${first} limit ${examplesOfEach})`;
  const query = `select coalesce(json_agg(example), '[]') from (${conditions.map(few).join(' union all ')}) as example`;
  return (await psql.json(z.array(example), query)).map(each => exampleText(table, each));
}

/** The most that can happen to a table whose rows are not compared with the present ones yet. */
export function countRowsInCopy({before, counts}: TableDifference): RowCounts {
  return {
    name: shownName(before),
    insert: counts.lost,
    update: counts.changed,
    delete: counts.added,
    conflicts: undefined,
    examples: [],
  };
}

export function rowsInConflict({conflicts = []}: RowCounts): number {
  return conflicts.reduce((sum, {rows}) => sum + rows, 0);
}

function exampleText(table: StagedDifference, {act, conflict, was, present, target}: z.infer<typeof example>): string {
  const row = was ?? present ?? [];
  const shown = (value: string | null | undefined) =>
    value && value.length > longestValue ? `${value.slice(0, longestValue - 1)}…` : (value ?? 'null');
  const named = (places: readonly number[], text: (place: number) => string) =>
    [
      ...places.slice(0, mostValues).map(place => `${nameAt(table, place)} ${text(place)}`),
      ...(places.length > mostValues ? [counted(places.length - mostValues, 'more column')] : []),
    ].join(', ');
  const own = (place: number) => shown(row[place - 1]);
  const identity = named(table.key.length > 0 ? table.key : table.common, own);
  if (conflict !== null) return `! ${identity}: ${conflict}`;
  if (act !== 'update')
    return `${act === 'insert' ? '+' : '-'} ${named([...new Set([...table.key, ...table.common])], own)}`;
  const written = table.changed.filter(place => present?.[place - 1] !== target?.[place - 1]);
  return `~ ${identity}: ${named(written, place => `${shown(present?.[place - 1])} -> ${shown(target?.[place - 1])}`)}`;
}
