import * as z from 'zod';
import type {PsqlAnswer, SqlSession} from '../../exec/psql-session.ts';
import {parseJson} from '../../text/json.ts';
import {identifier, literal} from '../../text/quoting.ts';
import {isRetryable} from '../schema/change-schema.ts';
import {columnAt, hasKey, nameAt, type StagedDifference, valueAt} from './staged.ts';
import {rowsOf, slice, textsOf} from './table-facts.ts';

/**
 * Runs a statement for the rows from `$1` to `$2`. If PostgreSQL refuses a row, it tries each half, so that the others are written. It returns the
 * refused ranges as JSON, and stops halving after a thousand of them.
 */
export const tryFunction = `create function pg_temp.pgaf_try(statement text, first bigint, last bigint) returns json language plpgsql as $$
declare
  ranges bigint[] = array[first, last];
  refused jsonb = '[]';
begin
  while cardinality(ranges) > 0 loop
    first = ranges[1]; last = ranges[2]; ranges = ranges[3:];
    begin
      execute statement using first, last;
    exception when data_exception or integrity_constraint_violation or generated_always or undefined_object then
      if first = last or jsonb_array_length(refused) >= 1000 then
        refused = refused || jsonb_build_array(jsonb_build_array(first, last, sqlerrm));
      else
        ranges = array[first, (first + last) / 2, (first + last) / 2 + 1, last] || ranges;
      end if;
    end;
  end loop;
  return refused;
end $$`;

const refusedSchema = z.array(z.tuple([z.number(), z.string()]));

/** Rows that PostgreSQL has refused, each with its number and the reason. */
export type RejectedRows = {table: StagedDifference; rows: z.infer<typeof refusedSchema>};

/** Some rows of a table: those of its `work` that fit the condition, whose numbers are in the range. */
export type RowSelection = {table: StagedDifference; condition: string; range: readonly [first: number, last: number]};

/** `isBlocked`: a lock was in the way, so the same may work later. */
export type RowWriteResult = {refusals: readonly RejectedRows[]; isBlocked: boolean};

export function allRowsOf({counts}: StagedDifference): RowSelection['range'] {
  return [1, counts.lost + counts.changed + counts.added];
}

function chosen({condition}: RowSelection, act: string): string {
  return `w.act = '${act}' and ${condition} and w.n between $1 and $2`;
}

function isWritten(place: number): string {
  return `w.target[${place}] is distinct from w.present[${place}]`;
}

function isRow(table: StagedDifference): string {
  return table.key.length > 0 ? hasKey(table, 'w.present') : 't.tableoid = w.part and t.ctid = w.place';
}

/** An update writes a value only if the column still has the one that was compared. */
function statementsOf(selection: RowSelection): readonly (readonly [act: string, statement: string])[] {
  const {table} = selection;
  const {work, writable, changed, counts} = table;
  const facts = table.now ?? table.before;
  const assignments = changed
    .filter(place => writable.includes(place))
    .map(place => {
      const isUnchanged = `${columnAt(table, place)}::text collate "C" is not distinct from w.present[${place}]`;
      return `${identifier(nameAt(table, place))} = case when ${isWritten(place)} and ${isUnchanged} then ${valueAt(table, 'w.target', place)} else ${columnAt(table, place)} end`;
    });
  const names = writable.map(place => identifier(nameAt(table, place))).join(', ');
  const values = writable.map(place => valueAt(table, 'w.target', place)).join(', ');
  const statements = [
    [
      'delete',
      counts.added,
      `delete from ${rowsOf(facts)} t using ${work} w where t.tableoid = w.part and t.ctid = w.place and ${chosen(selection, 'delete')}`,
    ],
    [
      'update',
      counts.changed * assignments.length,
      `update ${rowsOf(facts)} t set ${assignments.join(', ')} from ${work} w where ${isRow(table)} and ${chosen(selection, 'update')}`,
    ],
    [
      'insert',
      counts.lost * writable.length,
      `insert into ${facts.name} (${names}) overriding system value select ${values} from ${work} w where ${chosen(selection, 'insert')}`,
    ],
  ] as const;
  return statements.flatMap(([act, count, statement]) => (count > 0 ? [[act, statement] as const] : []));
}

/** Reads the table again, and returns the rows that it does not have as they should be. */
function comparingQuery({table, condition, range: [first, last]}: RowSelection): string {
  const {work, writable, key} = table;
  const facts = table.now ?? table.before;
  const isEqual = writable.map(
    place =>
      `(w.act = 'update' and not ${isWritten(place)} or ${columnAt(table, place)}::text collate "C" is not distinct from w.target[${place}])`,
  );
  const isThere =
    key.length > 0
      ? [hasKey(table, 'w.target'), ...isEqual].join(' and ')
      : `${textsOf(
          facts,
          writable.map(place => nameAt(table, place)),
        )} = ${slice('w.target', writable)}`;
  const among = `${condition} and w.n between ${first} and ${last}`;
  const missing = `select n from ${work} w where w.act in ('insert', 'update') and ${among} and not exists (select from ${rowsOf(facts)} t where ${isThere})`;
  const left = `select n from ${work} w join ${rowsOf(facts)} t on t.tableoid = w.part and t.ctid = w.place where w.act = 'delete' and ${among}`;
  return `select coalesce(json_agg(json_build_array(n, 'the table did not store its old values')), '[]') from (${missing} union all ${left}) as wrong`;
}

/** Writes rows in an open transaction, and compares the tables with what they should have. The caller commits only if nothing was refused. */
export async function writeRows(psql: SqlSession, all: readonly RowSelection[]): Promise<RowWriteResult> {
  const selections = all.filter(({table}) => table.writable.length > 0);
  const firing = selections.flatMap(({table}) => table.now?.alwaysFiring ?? []);
  const steps = selections.flatMap(selection => {
    const {table, condition, range} = selection;
    const among = (act: string) => `${table.work} w on w.act = '${act}' and ${condition}`;
    const listing = (ranges: string, act: string) => `with tried as materialized (select ${ranges} as ranges)
      select (select coalesce(json_agg(json_build_array(n, refused ->> 2)), '[]') from json_array_elements(ranges) as refused
        join ${among(act)} and w.n between (refused ->> 0)::int and (refused ->> 1)::int) from tried where ranges is not null`;
    return statementsOf(selection).map(([act, statement]) => ({
      selection,
      table,
      text: listing(`pg_temp.pgaf_try(${literal(statement)}, ${range.join(', ')})`, act),
    }));
  });
  const [off, on] = [firing.map(([statement]) => statement), firing.map(([, statement]) => statement)];
  const comparisons = selections.map(selection => ({
    selection,
    table: selection.table,
    text: comparingQuery(selection),
  }));
  const texts = [...steps, ...comparisons];
  const answers = await psql.attempt([...off, ...texts.map(({text}) => text), ...on]);
  if (isBlocked(answers) || answers.toSpliced(off.length, texts.length).some(({error}) => error !== undefined))
    return {refusals: [], isBlocked: true};
  const refusals: RejectedRows[] = [];
  for (const [index, {table, selection}] of texts.entries()) {
    const {rows = [], error} = answers[off.length + index] ?? {};
    // An error that is not about a row, such as that of a missing table, refuses them all.
    const refused =
      error === undefined
        ? refusedSchema.parse(parseJson(rows.join('')))
        : await rowsIn(psql, selection, error.message);
    if (refused.length > 0) refusals.push({table, rows: refused});
  }
  return {refusals, isBlocked: false};
}

/** The rows of a selection that have something to do, each with the same reason. */
export function rowsIn(
  psql: SqlSession,
  {table, condition, range}: RowSelection,
  reason: string,
): Promise<RejectedRows['rows']> {
  return psql.json(
    refusedSchema,
    `select coalesce(json_agg(json_build_array(n, ${literal(reason)})), '[]') from ${table.work} w
      where w.act is not null and ${condition} and w.n between ${range.join(' and ')}`,
  );
}

/** Turns refused rows into conflicts, in the stage or in the work of their table. A row keeps its first reason. */
export function refusingStatements(refusals: readonly RejectedRows[], relation: 'stage' | 'work'): readonly string[] {
  return refusals.map(({table, rows}) => {
    const [clearing, isOpen] = relation === 'work' ? [', act = null', 'act is not null'] : ['', 'conflict is null'];
    return `update ${table[relation]} set conflict = refused ->> 1${clearing}
      from json_array_elements(${literal(JSON.stringify(rows))}) as refused where n = (refused ->> 0)::int and ${isOpen}`;
  });
}

export function isBlocked(answers: readonly PsqlAnswer[]): boolean {
  return answers.some(({error}) => error !== undefined && isRetryable(error.state));
}
