import {type DatabaseClient, type SqlSession, valueOrThrow} from '../../exec/psql-session.ts';
import {identifier, literal} from '../../text/quoting.ts';
import {differenceColumns, type TableDifference} from './difference.ts';
import {findingOwners} from './large-objects.ts';
import {columnOf, rowsOf, slice, type TableFacts, type TablesByName, textsOf} from './table-facts.ts';

/**
 * The difference of one table in a session on the primary. `stage` is a temporary table with the rows of the copy and a number `n`. `work` has these
 * columns besides:
 *
 * - `part`, `place` and `present`: where the row is now, and its values
 * - `target`: the values that it gets
 * - `act`: `insert`, `update`, `delete`, or null
 *
 * A row with an `act` and a `conflict` gets back only some of its values.
 */
export type StagedDifference = Omit<TableDifference, 'columns'> & {
  stage: string;
  work: string;
  /** Those of the difference, and then those that were added since. */
  columns: readonly string[];
  now: TableFacts | undefined;
  /** The places of the old columns that the table has when the rows are written. Empty if there is no such table. */
  writable: readonly number[];
};

/** What the schema will be when the rows are written, as far as it differs from the present one. */
export type FutureSchema = {
  hasTable(name: string): boolean;
  hasColumn(table: string, name: string): boolean;
  losesColumn(table: string, name: string): boolean;
};

/** Sends the rows of each difference to a temporary table. */
export async function stageRows(
  psql: SqlSession,
  copy: DatabaseClient,
  differences: readonly TableDifference[],
  sent: (bytes: number) => void,
): Promise<void> {
  for (const difference of differences) {
    const stage = stageOf(difference);
    await psql.run(
      `create temporary table ${stage} (n serial, was text[], became text[], nth bigint, kin text, is_other boolean, conflict text)`,
    );
    const source = valueOrThrow(
      await copy(['psql', '-Xq', '-c', `copy (select ${differenceColumns} from ${difference.rows}) to stdout`]),
    );
    await psql.feed(`copy ${stage} (${differenceColumns}) from stdin;`, source, sent);
    await psql.run(...findingOwners(difference.before, stage), `analyze ${stage} (n, nth)`);
  }
}

function stageOf({before}: TableDifference): string {
  return `pg_temp.pgaf_stage_${before.oid}`;
}

export function stagedOf(difference: TableDifference, tables: TablesByName, coming: FutureSchema): StagedDifference {
  const {before} = difference;
  const now = tables.get(before.name);
  const columns = [...new Set([...difference.columns, ...(now?.columns ?? []).map(({name}) => name)])];
  const willExist = (name: string) =>
    now === undefined
      ? coming.hasTable(before.name)
      : columnOf(now, name)?.isGenerated === false || coming.hasColumn(before.name, name);
  const writable = before.columns.flatMap(({name, isGenerated}, index) =>
    !isGenerated && willExist(name) ? index + 1 : [],
  );
  return {...difference, columns, now, writable, stage: stageOf(difference), work: `pg_temp.pgaf_work_${before.oid}`};
}

export function nameAt({columns}: StagedDifference, place: number): string {
  return columns[place - 1] ?? '';
}

/** The column of `t` at a place. */
export function columnAt(table: StagedDifference, place: number): string {
  return `t.${identifier(nameAt(table, place))}`;
}

/** A text of an array as a value of its column. */
export function valueAt(table: StagedDifference, array: string, place: number): string {
  return `${array}[${place}]::${columnOf(table.now ?? table.before, nameAt(table, place))?.type ?? 'text'}`;
}

/** The type with which an index finds the values of a column: a built-in one that the column has always had. */
export function steadyType(name: string, ...states: readonly (TableFacts | undefined)[]): string | undefined {
  const [first, ...others] = states.flatMap(state => columnOf(state, name) ?? []);
  return first?.isBuiltIn === true && others.every(({type}) => type === first.type) ? first.type : undefined;
}

/** The condition that a column of `t` has the value of a text. */
export function hasValue(name: string, type: string | undefined, text: string): string {
  return type === undefined
    ? `t.${identifier(name)}::text collate "C" = ${text}`
    : `t.${identifier(name)} = ${text}::${type}`;
}

/** The condition that the row `t` has the key of an array. */
export function hasKey(table: StagedDifference, array: string): string {
  const {key, before, after, now} = table;
  return key
    .map(place =>
      hasValue(nameAt(table, place), steadyType(nameAt(table, place), now, before, after), `${array}[${place}]`),
    )
    .join(' and ');
}

/** A value that the accident has written reads differently once its column has its old type again. */
export async function followTypes(psql: SqlSession, table: StagedDifference): Promise<void> {
  for (const place of table.common) {
    const [written, present] = [table.after, table.now].map(facts => columnOf(facts, nameAt(table, place))?.type);
    if (written === undefined || present === undefined || written === present) continue;
    const casting = `begin return value::${written}::${present}::text; exception when others then return value; end`;
    // The application may have written `was` too. The old type must not cut that.
    const keeping = `begin return case when value::${present}::${written}::text = value then value::${present}::text else value end; exception when others then return value; end`;
    await psql.run(
      `create or replace function pg_temp.pgaf_keep(value text) returns text language plpgsql as ${literal(keeping)}`,
      `update ${table.stage} set was[${place}] = pg_temp.pgaf_keep(was[${place}]) where was[${place}] <> pg_temp.pgaf_keep(was[${place}])`,
      `create or replace function pg_temp.pgaf_cast(value text) returns text language plpgsql as ${literal(casting)}`,
      `update ${table.stage} set became[${place}] = pg_temp.pgaf_cast(became[${place}]) where became is not null`,
    );
  }
}

/** The rows of the stage, each with the row that has its key now, or the same values in a table without a key. */
function located(table: StagedDifference): string {
  const {stage, now, key, common, columns} = table;
  const isThere = (place: number) => columnOf(now, nameAt(table, place)) !== undefined;
  if (now === undefined || !key.every(isThere))
    return `select s.*, null::oid as part, null::tid as place, null::text[] as present from ${stage} s`;
  const row = `t.tableoid as part, t.ctid as place, ${textsOf(now, columns)} as present`;
  const values = '(coalesce(s.became, s.was))';
  if (key.length > 0) {
    const isUnique = now.keys.some(each => each.join() === key.map(place => nameAt(table, place)).join());
    return `select ${isUnique ? '' : 'distinct on (s.n) '}s.*, ${row} from ${stage} s left join ${rowsOf(now)} t on ${hasKey(table, values)}`;
  }
  const known = common.filter(isThere);
  const identity = `md5(${textsOf(
    now,
    known.map(place => nameAt(table, place)),
  )}::text)`;
  const wanted = `md5(${slice(values, known)}::text)`;
  return `select s.*, part, place, present from ${stage} s left join (
      select ${row}, ${identity} as identity, row_number() over (partition by ${identity}) as nth
        from ${rowsOf(now)} t where ${identity} in (select ${wanted} from ${stage} s)) as t on t.identity = ${wanted} and t.nth = s.nth`;
}

/** Why no row can be inserted. */
function obstacleOf(table: StagedDifference, coming: FutureSchema): string | undefined {
  const {before, now, key, writable} = table;
  if (now === undefined && writable.length === 0) return 'its table was dropped since';
  const [lost] = key.filter(place => !writable.includes(place) && columnOf(now, nameAt(table, place)) === undefined);
  if (lost !== undefined && now !== undefined) return `its table has no column ${nameAt(table, lost)} now`;
  const required = now?.columns.find(
    ({name, isRequired}) =>
      isRequired && columnOf(before, name) === undefined && !coming.losesColumn(before.name, name),
  );
  return required && `the new column ${required.name} needs a value`;
}

/** Such a row is saved with the conflicts, but it is no loss: it would be gone without the accident too. */
export const deletedSince = 'it was deleted since';

/** Compares the three states of each row, and decides what happens to it. */
export function decidingStatement(table: StagedDifference, coming: FutureSchema): string {
  const {work, columns, changed, writable, common, key, now} = table;
  const known = common.filter(place => columnOf(now, nameAt(table, place)) !== undefined);
  const isEqual = (one: string, other: string, places: readonly number[]) =>
    `${slice(one, places)} = ${slice(other, places)}`;
  const merged = columns.map((_, index) => {
    const place = index + 1;
    return changed.includes(place) && writable.includes(place)
      ? `case when present[${place}] is not distinct from became[${place}] then was[${place}] else present[${place}] end`
      : `present[${place}]`;
  });
  const isBack = changed.map(
    place =>
      `(target[${place}] is not distinct from was[${place}] or was[${place}] is not distinct from became[${place}])`,
  );
  const obstacle = obstacleOf(table, coming);
  const isSameTable = now?.oid === table.after?.oid;
  const isAsLeft = isEqual('present', 'became', known);
  // Each case has its act and its conflict.
  const cases: readonly (readonly [condition: string, act: string, conflict?: string | undefined])[] = [
    ['was is null and place is null', 'null'],
    [`was is null and ${isAsLeft}`, "'delete'"],
    ['was is null', 'null', 'the accident added it, and it was changed since'],
    ['became is null and place is null', obstacle === undefined ? "'insert'" : 'null', obstacle],
    [`became is null and ${key.length > 0} and ${isEqual('present', 'was', known)}`, 'null'],
    [
      'became is null',
      'null',
      key.length > 0 ? 'its key belongs to another row now' : 'an equal row was inserted since',
    ],
    [
      `place is null and not is_other and ${key.length > 0 && obstacle === undefined && isSameTable}`,
      'null',
      deletedSince,
    ],
    ['place is null', 'null', obstacle ?? 'it was changed or deleted since'],
    [
      `is_other and not ${isAsLeft} and not ${isEqual('present', 'was', known)}`,
      'null',
      'its key belongs to another row now',
    ],
    [['true', ...isBack].join(' and '), "case when target <> present then 'update' end"],
    ['true', "case when target <> present then 'update' end", 'it was changed since'],
  ];
  const choice = (value: (each: (typeof cases)[number]) => string) =>
    cases.map(each => `when ${each[0]} then ${value(each)}`).join('\n');
  return `drop table if exists ${work};
    create temporary table ${work} as select n, was, became, kin, is_other, part, place, present, target,
        (case when conflict is not null then null ${choice(([, act]) => act)} end)::text as act,
        coalesce(conflict, case ${choice(([, , conflict]) => (conflict === undefined ? 'null' : literal(conflict)))} end) as conflict
      from (select *, case when became is null then was when was is not null then array[${merged.join(', ')}]::text[] end as target
        from (${located(table)}) as located offset 0) as merged;
    create index on ${work} (n); analyze ${work} (n, act, conflict, part, place, kin, is_other)`;
}
