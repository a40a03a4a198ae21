import * as z from 'zod';
import type {SqlSession} from '../../exec/psql-session.ts';
import {identifier, literal} from '../../text/quoting.ts';
import {isOfLargeObjects} from '../loss.ts';
import {hasOthers, keepOwnRows} from '../others/other-rows.ts';
import {sideSchemaPrefix} from '../schema/objects.ts';
import {returningObjectsQuery} from './large-objects.ts';
import {columnOf, rowsOf, slice, type TableFacts, type TablesByName, textsOf} from './table-facts.ts';
import {keepUnrelatedRows, type UnrelatedRows} from './unrelated-rows.ts';

/** The commits of an accident. An application may have committed between them. */
export type AccidentCommits = {
  /** The IDs of its transactions and their subtransactions, as ranges with both ends. */
  transactions: readonly (readonly [number, number])[];
  /** The OIDs of the tables in which it has deleted or updated rows. */
  tables: readonly number[];
  /** Its commits are many small updates that only look alike, so some may be the application's. */
  isRun?: boolean;
};

/** The copies from before and after an accident. Their servers share `folder`. Without `after`, pgaf knows only what was there before. */
export type BeforeAndAfterCopies = {
  before: {psql: SqlSession; tables: TablesByName};
  /** With `touched`, others may have committed between the copies, and only these tables concern the accident. */
  after:
    | {psql: SqlSession; tables: TablesByName; span: AccidentCommits; touched: ReadonlySet<number> | undefined}
    | undefined;
  folder: string;
};

/**
 * What an accident has done to the rows of one table. The copy from before it has them in the relation `rows`, with these columns:
 *
 * - `was` and `became`: the values of a row before and after it, as texts in the order of `columns`. One is null if the row did not exist
 * - `nth`: which of several equal rows it is, in a table without a key
 * - `kin`: the same for a row that went and a row that came, if the one may have turned into the other
 * - `is_other`: the key is the same, but the row seems to be another one
 * - `conflict`: why it cannot go back
 */
export type TableDifference = {
  before: TableFacts;
  after: TableFacts | undefined;
  rows: string;
  columns: readonly string[];
  /** Places in `columns`. `key` is empty if the table has none. `changed` differ in a row that existed in both states. */
  key: readonly number[];
  common: readonly number[];
  changed: readonly number[];
  counts: {lost: number; changed: number; added: number; bytes: number};
  /** What stays, because it differs from the rest of a run. */
  strangers?: UnrelatedRows;
};

export const differenceColumns = 'was, became, nth, kin, is_other, conflict';

const store = `${sideSchemaPrefix}differences`;

/** Compares the tables that the accident may have touched, or only `table` and its large objects. No row leaves the copies. */
export async function findDifferences(
  copies: BeforeAndAfterCopies,
  table: string | undefined,
  note: (line: string) => void,
): Promise<readonly TableDifference[]> {
  await copies.before.psql.run(`create schema if not exists ${store}`);
  const differences: TableDifference[] = [];
  for (const [index, before] of [...copies.before.tables.values()].entries()) {
    const isWanted = table === undefined || before.name === table || isOfLargeObjects(before);
    if (before.isUnlogged || !isWanted || !(await mayDiffer(copies, before))) continue;
    note(`comparing ${before.ownName}`);
    const found = await compare(copies, before, `${store}.rows_${index}`, copies.before.tables.get(table ?? ''));
    if (found.counts.lost + found.counts.changed + found.counts.added > 0) differences.push(found);
  }
  return differences;
}

/** The condition that the accident has written the row `t`. */
export function isWrittenBy(transactions: AccidentCommits['transactions']): string {
  const ranges = transactions.map(([first, last]) => `[${first},${last}]`).join(',');
  return `t.xmin::text::bigint <@ '{${ranges}}'::int8multirange`;
}

/** A table with the same files and columns has changed only if it has another number of rows, or a row that the accident has written. */
async function mayDiffer({before: copy, after}: BeforeAndAfterCopies, before: TableFacts): Promise<boolean> {
  if (after?.touched !== undefined) return after.touched.has(before.oid);
  const later = after?.tables.get(before.name);
  if (after === undefined || later === undefined || isRebuilt(before, later) || isNamed(after.span, before))
    return true;
  if (JSON.stringify(before.columns) !== JSON.stringify(later.columns)) return true;
  const [[then = ''], [since = '']] = await Promise.all([
    copy.psql.run(`select count(*) from ${rowsOf(before)} t`),
    after.psql.run(
      `select count(*) || ' ' || count(*) filter (where ${isWrittenBy(after.span.transactions)}) from ${rowsOf(later)} t`,
    ),
  ]);
  const [rows, written] = since.split(' ');
  return written !== '0' || then !== rows;
}

function isRebuilt(before: TableFacts, after: TableFacts): boolean {
  return before.oid !== after.oid || before.files !== after.files;
}

function isNamed({tables}: AccidentCommits, {members}: TableFacts): boolean {
  return members.some(oid => tables.includes(oid));
}

type Shape = Omit<TableDifference, 'changed' | 'counts'>;

async function compare(
  copies: BeforeAndAfterCopies,
  before: TableFacts,
  rows: string,
  wanted: TableFacts | undefined,
): Promise<TableDifference> {
  const {psql} = copies.before;
  const after = copies.after?.tables.get(before.name);
  const columns = [...new Set([...before.columns, ...(after?.columns ?? [])].map(({name}) => name))];
  const placesOf = (names: readonly string[]) => names.map(name => columns.indexOf(name) + 1);
  const stored = before.columns.filter(({isGenerated}) => !isGenerated).map(({name}) => name);
  const common = placesOf(stored.filter(name => after === undefined || columnOf(after, name) !== undefined));
  const shape = {before, after, rows, columns, common, key: placesOf(await keyOf(copies, before, after))};
  const isShared = copies.after?.touched !== undefined && (await hasOthers(psql, shape));
  if (copies.after === undefined || after === undefined) {
    const nth = shape.key.length > 0 ? '1::bigint' : `row_number() over (partition by ${slice('was', common)})`;
    await psql.run(`create ${isShared ? 'unlogged table' : 'view'} ${rows} (${differenceColumns}) as select was, null::text[], ${nth}, null::text, false, null::text
      from (select ${textsOf(before, columns)} as was from ${rowsOf(before)} t) as old`);
  } else await pairRows(copies, copies.after, shape, after, placesOf(stored));
  if (isShared) await keepOwnRows(psql, shape);
  if (isOfLargeObjects(before)) {
    const returning = `${rows}_returning`;
    await psql.run(
      `create ${after === undefined ? 'view' : 'unlogged table'} ${returning} as ${returningObjectsQuery(before, rows, wanted)}`,
    );
    return describe(psql, {...shape, rows: returning}, placesOf(stored));
  }
  if (copies.after !== undefined && (after !== undefined || isShared)) await markDoubts(psql, shape, copies.after.span);
  const isRun = copies.after?.span.isRun === true && after !== undefined && shape.key.length > 0;
  const strangers = isRun ? await keepUnrelatedRows(psql, shape) : undefined;
  return {...(await describe(psql, shape, placesOf(stored))), ...(strangers && {strangers})};
}

/** The first key that still tells the rows apart after the accident. */
async function keyOf(
  {after: copy}: BeforeAndAfterCopies,
  before: TableFacts,
  after: TableFacts | undefined,
): Promise<readonly string[]> {
  for (const key of before.keys) {
    if (copy === undefined || after === undefined || after.keys.some(each => each.join() === key.join())) return key;
    if (key.some(name => columnOf(after, name) === undefined)) continue;
    const query = `select count(*) = count(distinct ${textsOf(after, key)}) from ${rowsOf(after)} t where (${key.map(identifier).join(', ')}) is not null`;
    if ((await copy.psql.run(query))[0] === 't') return key;
  }
  return [];
}

/** Only a hash of each row goes to the other server, and then the rows whose hash it does not have. */
async function pairRows(
  {before: {psql}, folder}: BeforeAndAfterCopies,
  later: NonNullable<BeforeAndAfterCopies['after']>,
  {before, rows, columns, common, key}: Shape,
  after: TableFacts,
  stored: readonly number[],
): Promise<void> {
  const file = literal(`${folder}/pgaf-undo-rows`);
  const names = stored.map(place => columns[place - 1] ?? '');
  // If a column is lost, every row has changed.
  const hashes = (facts: TableFacts, mark: string) =>
    `select tableoid, ctid, md5(${textsOf(facts, names)}::text || '${mark}')::uuid from ${rowsOf(facts)} t`;
  const hasLostColumn = common.length < stored.length;
  const places = '(part oid, place tid, hash uuid)';
  await Promise.all([
    later.psql.run(`copy (${hashes(after, hasLostColumn ? 'lost' : '')}) to ${file}`),
    psql.run(`create temporary table old ${places}; insert into old ${hashes(before, '')}`),
  ]);
  const numbered = (name: string) =>
    `(select *, row_number() over (partition by hash) as nth from pg_temp.${name}) as ${name}`;
  await psql.run(
    `create temporary table new ${places}; copy new from ${file}; analyze pg_temp.old, pg_temp.new`,
    `create temporary table unequal as select old.part as old_part, old.place as old_place, new.part, new.place, nth
       from ${numbered('old')} full join ${numbered('new')} using (hash, nth) where old.place is null or new.place is null`,
    `analyze pg_temp.unequal; copy (select part, place, nth from pg_temp.unequal where place is not null) to ${file}`,
  );
  await later.psql.run(
    `create temporary table wanted (part oid, place tid, nth bigint); copy wanted from ${file}; analyze pg_temp.wanted`,
    `copy (select ${textsOf(after, columns)}, wanted.nth
       from ${rowsOf(after)} t join pg_temp.wanted on t.tableoid = wanted.part and t.ctid = wanted.place) to ${file}`,
    'drop table pg_temp.wanted',
  );
  const identified = (source: string) => {
    const identity = `${slice('texts', key.length > 0 ? key : common)}::text`;
    const nth = key.length > 0 || hasLostColumn ? `row_number() over (partition by ${identity})` : 'nth';
    return `(select texts, ${identity} as identity, ${nth} as nth from ${source} as source)`;
  };
  const old = `(select ${textsOf(before, columns)} as texts, unequal.nth
    from ${rowsOf(before)} t join pg_temp.unequal on t.tableoid = unequal.old_part and t.ctid = unequal.old_place)`;
  await psql.run(
    `create temporary table came (texts text[], nth bigint); copy came from ${file}`,
    `create unlogged table ${rows} as select went.texts as was, came.texts as became, nth, null::text as kin, false as is_other,
         null::text as conflict
       from ${identified(old)} as went full join ${identified('pg_temp.came')} as came using (identity, nth)`,
    `drop table pg_temp.old, pg_temp.new, pg_temp.unequal, pg_temp.came; copy (select where false) to ${file}`,
  );
}

const differs = (place: number) => `was[${place}] is distinct from became[${place}]`;
const isPair = 'was is not null and became is not null';

async function placesWhere(
  psql: SqlSession,
  places: readonly number[],
  condition: (place: number) => string,
): Promise<readonly number[]> {
  const holds = await psql.json(
    z.array(z.boolean()),
    `select to_json(array[${places.map(condition).join(', ')}]::boolean[])`,
  );
  return places.filter((_, index) => holds[index]);
}

/** Marks the rows whose identity is in doubt. */
async function markDoubts(
  psql: SqlSession,
  {before, after = before, rows, common, key}: Shape,
  span: AccidentCommits,
): Promise<void> {
  const exists = (condition: string) => `exists (select from ${rows} where ${condition})`;
  const [hasWent, hasCame] = await psql.json(
    z.array(z.boolean()),
    `select to_json(array[${exists('became is null')}, ${exists('was is null')}])`,
  );
  const isReplaced = before.oid !== after.oid || (isRebuilt(before, after) && isNamed(span, before));
  const values = common.filter(place => !key.includes(place));
  if (key.length > 0 && values.length > 0 && (isReplaced || (hasWent && hasCame))) {
    const count = values.map(place => `(${differs(place)})::int`).join(' + ');
    await psql.run(`update ${rows} set is_other = true where ${isPair} and 2 * (${count}) > ${values.length}`);
  }
  if (!hasWent || !hasCame || (isReplaced && key.length > 0)) return;
  // An UPDATE of the key looks like a DELETE and an INSERT. The columns that it has left alone tell which rows may belong together.
  const untouched = await placesWhere(
    psql,
    common,
    place =>
      `not exists (select became[${place}] from ${rows} where was is null except all select was[${place}] from ${rows} where became is null)`,
  );
  await psql.run(
    `update ${rows} set kin = md5(${slice('(coalesce(was, became))', untouched)}::text) where was is null or became is null`,
  );
}

async function describe(psql: SqlSession, shape: Shape, stored: readonly number[]): Promise<TableDifference> {
  const {rows, common, after} = shape;
  const lost = stored.filter(place => !common.includes(place));
  const changed =
    after === undefined
      ? []
      : await placesWhere(psql, common, place => `exists (select from ${rows} where ${isPair} and ${differs(place)})`);
  if (after !== undefined && lost.length === 0)
    await psql.run(`delete from ${rows} where ${isPair} and ${slice('was', common)} = ${slice('became', common)}`);
  const counts = await psql.json(
    z.object({lost: z.number(), changed: z.number(), added: z.number(), bytes: z.number()}),
    `select json_build_object('lost', count(*) filter (where became is null), 'changed', count(*) filter (where ${isPair}),
       'added', count(*) filter (where was is null), 'bytes', coalesce(sum(octet_length(concat(was, became)) + 40), 0)) from ${rows}`,
  );
  return {...shape, changed: [...changed, ...lost], counts};
}
