import * as z from 'zod';
import {counted} from '../../text/words.ts';
import type {Psql} from '../psql.ts';
import type {Difference} from './difference.ts';
import {nameAt, type Staged} from './staged.ts';
import {shownName} from './table-facts.ts';

/** The numbers of rows of one table. `conflicts` is undefined if the rows were not compared with the present ones. */
export type Tally = {
  name: string;
  insert: number;
  update: number;
  delete: number;
  conflicts: readonly {reason: string; rows: number}[] | undefined;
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
const schema = z.object({
  acts: z.record(z.string(), z.number()),
  conflicts: z.array(z.object({reason: z.string(), rows: z.number()})),
  examples: z.array(example),
});

const [examplesOfEach, longestValue, mostValues] = [2, 24, 3];

export async function tallyOf(psql: Psql, table: Staged): Promise<Tally> {
  const {work} = table;
  const cut = (array: string) =>
    `case when ${array} is not null then array(select left(value, ${longestValue + 1}) from unnest(${array}) as value) end as ${array}`;
  const first = `(coalesce(w.was, w.present))[${table.key[0] ?? 1}]`;
  const few = (condition: string) =>
    `(select act, conflict, ${['was', 'present', 'target'].map(cut).join(', ')} from ${work} w where ${condition} order by length(${first}), ${first} limit ${examplesOfEach})`;
  const kinds = [
    ...['insert', 'update', 'delete'].map(act => `act = '${act}' and conflict is null`),
    'conflict is not null',
  ];
  const {acts, conflicts, examples} = await psql.json(
    schema,
    `select jsonb_build_object(
      'acts', (select coalesce(jsonb_object_agg(act, rows), '{}') from (select act, count(*) as rows from ${work} where act is not null group by act) as acts),
      'conflicts', array(select jsonb_build_object('reason', conflict, 'rows', count(*)) from ${work} where conflict is not null group by conflict order by count(*) desc, conflict),
      'examples', array(select to_jsonb(example) from (${kinds.map(few).join(' union all ')}) as example))`,
  );
  const {insert = 0, update = 0, delete: deleted = 0} = acts;
  return {
    name: shownName(table.before),
    insert,
    update,
    delete: deleted,
    conflicts,
    examples: examples.map(each => exampleText(table, each)),
  };
}

/** The most that can happen to a table whose rows are not compared with the present ones yet. */
export function tallyInCopy({before, counts}: Difference): Tally {
  return {
    name: shownName(before),
    insert: counts.lost,
    update: counts.changed,
    delete: counts.added,
    conflicts: undefined,
    examples: [],
  };
}

export function rowsInConflict({conflicts = []}: Tally): number {
  return conflicts.reduce((sum, {rows}) => sum + rows, 0);
}

function exampleText(table: Staged, {act, conflict, was, present, target}: z.infer<typeof example>): string {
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
