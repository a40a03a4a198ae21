import type {SqlSession} from '../../exec/psql-session.ts';
import {nameOf, shownName} from '../../postgres/table-names.ts';
import {identifier, literal} from '../../text/quoting.ts';
import {bulkRows, isOfLargeObjects, largeObjectCatalogs} from '../loss.ts';
import {type AccidentCommits, isWrittenBy} from './difference.ts';
import {isOfChangedObject} from './large-objects.ts';
import {deletedSince, hasValue, type StagedDifference, steadyType, valueAt} from './staged.ts';
import {columnOf, rowsOf, slice, type TableFacts, type TablesByName, textsOf} from './table-facts.ts';

/*
 * The rows go back with triggers off, so PostgreSQL checks no foreign key and no deferrable unique key. These rules do that, and more: a row also stays
 * out if the row that it referred to cannot come back, even though another row has that key.
 */

/** One end of a foreign key. `places` are those of its columns, if the accident has changed the table. */
type End = {
  facts: TableFacts;
  now: TableFacts | undefined;
  columns: readonly string[];
  staged?: StagedDifference & {places: readonly number[]};
};

export type ForeignKeyReference = {child: End; parent: End};

/** The foreign keys of the old and of the present schema that touch a changed table. `unknown` are changed tables whose rows are not staged. */
export function referencesOf(
  tables: readonly StagedDifference[],
  before: TablesByName,
  now: TablesByName,
  unknown: readonly string[] = [],
): readonly ForeignKeyReference[] {
  const endOf = (name: string, columns: readonly string[]): End | undefined => {
    const [present, staged] = [now.get(name), tables.find(each => each.before.name === name)];
    const facts = present ?? staged?.before;
    const places = columns.map(column => (staged?.columns.indexOf(column) ?? 0) + 1);
    if (facts === undefined || places.includes(0) || unknown.includes(name)) return undefined;
    const isThere = columns.every(column => columnOf(present, column) !== undefined);
    return {facts, now: isThere ? present : undefined, columns, ...(staged && {staged: {...staged, places}})};
  };
  const all = [...before.values(), ...now.values()].flatMap(({name, references}) =>
    references.map(({columns, parent, parentColumns}) => [name, columns, nameOf(...parent), parentColumns] as const),
  );
  return [...new Map(all.map(each => [JSON.stringify(each), each])).values()].flatMap(
    ([name, columns, other, otherColumns]) => {
      const [child, parent] = [endOf(name, columns), endOf(other, otherColumns)];
      return child && parent && (child.staged ?? parent.staged) ? {child, parent} : [];
    },
  );
}

function marking({work}: StagedDifference, reason: string, condition: string): string {
  return `with marked as (update ${work} w set act = null, conflict = ${literal(reason)} where w.act is not null and ${condition} returning 1) select count(*) from marked`;
}

function changes(alias: string, places: readonly number[]): string {
  return `(${alias}.act = 'update' and ${slice(`${alias}.target`, places)} <> ${slice(`${alias}.present`, places)})`;
}

/** The row gets these values. */
function arrives(alias: string, places: readonly number[]): string {
  return `(${alias}.act = 'insert' or ${changes(alias, places)})`;
}

/** The condition that the row `t` keeps its values in these columns. */
function stays({staged}: End): string {
  if (staged === undefined) return 'true';
  const leaves = `o.act = 'delete' or ${changes('o', staged.places)}`;
  return `not exists (select from ${staged.work} o where o.part = t.tableoid and o.place = t.ctid and (${leaves}))`;
}

/** The condition that the row `t` at one end has the values of an array at the other. */
function matches(end: End, other: End, array: string): string {
  return end.columns
    .map((name, index) => {
      const {before, after, now, places = []} = other.staged ?? {};
      const type = steadyType(other.columns[index] ?? '', now, before, after);
      const ownType = steadyType(name, end.now)?.replace(/^(?:small|big)int$/, 'integer');
      return hasValue(
        name,
        type?.replace(/^(?:small|big)int$/, 'integer') === ownType ? type : undefined,
        `${array}[${places[index]}]`,
      );
    })
    .join(' and ');
}

function childRules({child, parent}: ForeignKeyReference): readonly string[] {
  const own = child.staged;
  if (own === undefined) return [];
  const refers = `${arrives('w', own.places)} and ${own.places.map(place => `w.target[${place}] is not null`).join(' and ')}`;
  const other = parent.staged;
  const inParent = (array: string, condition: string) =>
    other === undefined
      ? 'false'
      : `exists (select from ${other.work} p where ${slice(array, other.places)} = ${slice('w.target', own.places)} and ${condition})`;
  const isPresent =
    parent.now === undefined
      ? 'false'
      : `exists (select from ${rowsOf(parent.now)} t where ${matches(parent, child, 'w.target')} and ${stays(parent)})`;
  const isAnother =
    other &&
    `(p.became is null or p.is_other or ${slice('p.present', other.places)} <> ${slice('p.was', other.places)})`;
  const name = shownName(parent.facts);
  const givesOther = `(w.act = 'insert' or ${changes('w', own.places)} or w.is_other)`;
  return [
    marking(
      own,
      `its row in ${name} cannot come back`,
      `${givesOther} and ${inParent('p.was', `p.act is null and p.conflict is not null and ${isAnother}`)}`,
    ),
    marking(
      own,
      `its row in ${name} does not exist`,
      `${refers} and not ${inParent('p.target', "p.act in ('insert', 'update')")} and not ${isPresent}`,
    ),
  ];
}

/** The condition that somebody else has written the row `t` since the accident began. */
export function isWrittenSince(transactions: AccidentCommits['transactions']): string {
  return `age(t.xmin) < age('${transactions[0]?.[0] ?? 3}'::xid) and not ${isWrittenBy(transactions)}`;
}

/** A row that was written later means the row that has the key now. */
function parentRules({child, parent}: ForeignKeyReference, isLater: string): readonly string[] {
  const own = parent.staged;
  if (own === undefined || child.now === undefined) return [];
  const referring = `select from ${rowsOf(child.now)} t where ${matches(child, parent, 'w.present')}`;
  const reason = `rows of ${shownName(child.facts)} refer to it now`;
  return [
    marking(
      own,
      reason,
      `(w.act = 'delete' or ${changes('w', own.places)}) and exists (${referring} and ${stays(child)})`,
    ),
    marking(own, reason, `w.is_other and exists (${referring} and ${isLater})`),
  ];
}

/** If a row that the accident has added cannot go, the row that it may have been stays out. Otherwise the table would have it twice, or not at all. */
function kinRules(table: StagedDifference): readonly string[] {
  if (table.counts.added === 0 || table.counts.lost === 0) return [];
  const kin = (condition: string) => `w.kin in (select kin from ${table.work} k where k.act is null and ${condition})`;
  return [
    marking(
      table,
      'the accident may have turned it into a row that was changed since',
      `w.act = 'insert' and ${kin('k.was is null')}`,
    ),
    marking(
      table,
      'the row that it may have been cannot come back',
      `w.act = 'delete' and ${kin('k.became is null and k.conflict is not null')}`,
    ),
  ];
}

/**
 * Two changes of the application that no comparison of one row shows. It has written the very value of the accident, as a payment does after all orders were
 * marked as paid. A transaction that has written many such rows is a rewrite or another undo. Or it has given the row another key.
 */
function laterRules(table: StagedDifference, isLater: string): readonly string[] {
  const {now, after, work, key, common, columns, counts} = table;
  if (now === undefined || counts.changed + counts.added === 0 || isOfLargeObjects(now)) return [];
  const all = columns.map((_, index) => index + 1);
  const again = `select o.n, count(*) over (partition by t.xmin::text) as rows from ${work} o join ${rowsOf(now)} t on t.tableoid = o.part and t.ctid = o.place
    where ${isLater} and ${slice('o.present', all)} = ${slice('o.became', all)} and ${slice('o.was', common)} <> ${slice('o.became', common)}`;
  const values = common.filter(place => !key.includes(place));
  const newcomers = `select ${slice(`(${textsOf(now, columns)})`, values)} from ${rowsOf(now)} t
    where ${isLater} and not exists (select from ${work} o where o.part = t.tableoid and o.place = t.ctid)`;
  const isDeleted = `conflict = ${literal(deletedSince)}`;
  return [
    ...(now.files === after?.files
      ? [
          marking(
            table,
            'it was written again with the same values',
            `w.act = 'update' and w.n in (select n from (${again}) as again where rows < ${bulkRows})`,
          ),
        ]
      : []),
    // Without a key, a row that was changed looks like a new one.
    `update ${work} set conflict = 'the accident added it, and it may have been changed since'
      where ${key.length === 0} and was is null and place is null and exists (${newcomers})
        and (kin in (select kin from ${work} where became is null)) is not true`,
    `update ${work} set conflict = 'it may have another key now'
      where exists (select from ${work} where ${isDeleted}) and ${isDeleted} and ${slice('became', values)} in (${newcomers})`,
  ];
}

function uniqueRules(table: StagedDifference): readonly string[] {
  const {now, work, columns} = table;
  if (now === undefined) return [];
  const typed = now.columns.map(
    ({name}) => `${valueAt(table, 'target', columns.indexOf(name) + 1)} as ${identifier(name)}`,
  );
  // Only these rows are locked. Any other may move to another place at any time.
  const places = structuralPlaces(table, [], now.name);
  return now.uniques.map(({name, values, condition}) => {
    const listed = values.map((value, index) => `${value} as pgaf_${index}`).join(', ');
    const coming = `select pgaf_n, ${listed} from (select n as pgaf_n, ${typed.join(', ')} from ${work} w where ${arrives('w', places)}) as t where ${condition}`;
    const present = `select tableoid as pgaf_part, ctid as pgaf_place, ${listed} from ${rowsOf(now)} t where ${condition}`;
    const isLeaving = `exists (select from ${work} o where o.part = pgaf_part and o.place = pgaf_place and (o.act = 'delete' or ${changes('o', places)}))`;
    const keys = values.map((_, index) => `pgaf_${index}`).join(', ');
    return marking(
      table,
      `another row has its value of ${name} now`,
      `w.n in (select pgaf_n from (${coming}) as coming join (${present}) as present using (${keys}) where not ${isLeaving})`,
    );
  });
}

/** Marks the rows that cannot go back, until no rule finds a further one. */
export async function markConflicts(
  psql: SqlSession,
  tables: readonly StagedDifference[],
  references: readonly ForeignKeyReference[],
  transactions: AccidentCommits['transactions'],
): Promise<void> {
  const isLater = isWrittenSince(transactions);
  await psql.runAll(tables.flatMap(table => laterRules(table, isLater)));
  const rules = [
    ...references.flatMap(each => [...childRules(each), ...parentRules(each, isLater)]),
    ...tables.flatMap(kinRules),
    ...tables
      .filter(({before}) => before.oid === largeObjectCatalogs.pages)
      .map(table => marking(table, 'its large object was changed since', isOfChangedObject(table.work))),
  ];
  const uniques = tables.flatMap(uniqueRules);
  for (let isMarking = true; isMarking;) {
    // A value may not fit the present type of its column. PostgreSQL refuses that row when it is written.
    const counts = (await psql.attempt(uniques)).flatMap(({rows}) => rows);
    counts.push(...(await psql.runAll(rules)));
    isMarking = counts.some(count => count !== '0');
  }
}

/** Keeps others from deleting the rows that the returning rows refer to. */
export function lockingParents(references: readonly ForeignKeyReference[]): readonly string[] {
  return references.flatMap(({child, parent}) => {
    if (child.staged === undefined || parent.now === undefined) return [];
    const isNeeded = `exists (select from ${child.staged.work} w where ${arrives('w', child.staged.places)} and ${matches(parent, child, 'w.target')})`;
    return `select count(*) from (select from ${rowsOf(parent.now)} t where ${isNeeded} for key share) as locked`;
  });
}

/** The places of the columns that a key or a foreign key has. */
export function structuralPlaces(
  {columns, now, key}: StagedDifference,
  references: readonly ForeignKeyReference[],
  name: string,
): readonly number[] {
  const ends = references.flatMap(({child, parent}) => [child, parent]).filter(({facts}) => facts.name === name);
  const uniques = (now?.uniques ?? []).flatMap(({values, condition}) => [...values, condition]).join(' ');
  const words = new Set(uniques.match(/(?:"[^"]*")+|[^\s"(),:]+/g));
  const inUnique = columns.flatMap((column, index) =>
    words.has(column) || words.has(identifier(column)) ? index + 1 : [],
  );
  return [...new Set([...key, ...inUnique, ...ends.flatMap(({staged}) => staged?.places ?? [])])];
}
