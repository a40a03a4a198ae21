import {plainIdentifier} from '../../text/quoting.ts';
import {isOfLargeObjects, largeObjectCatalogs, mergedChanges, type ObjectChange} from '../loss.ts';
import {firstUserOid, type Relation} from './catalog-rows.ts';
import type {CatalogTracker, RowChange} from './catalogs.ts';
import type {SchemaEffect} from './commit-kinds.ts';

export const countedKinds = ['DELETE', 'UPDATE', 'INSERT', 'COPY'] as const;

/** How many rows a transaction has written in one file. */
export type RowWriteCount = {kind: (typeof countedKinds)[number]; database: number; file: number; rows: number};

/** What a transaction does, with the names from before its commit. The worst change comes first. */
export function changesOf(
  catalogs: CatalogTracker,
  database: number,
  rows: readonly RowChange[],
  counts: readonly RowWriteCount[],
): readonly ObjectChange[] {
  const created = rows.flatMap(({before, after}) =>
    before === undefined && after?.of !== 'parent' && after?.of !== 'column' ? (after ?? []) : [],
  );
  const isNew = new Set(created.map(({oid}) => oid));
  const isRewritten = new Set(created.map(row => (row.of === 'relation' ? row.rewrites : 0)));
  const newFiles = new Set(created.map(row => (row.of === 'relation' ? row.file : 0)));
  const oldTable = (table: Relation | undefined) => (table?.isTable === true && !isNew.has(table.oid) ? [table] : []);
  const ancestors = (table: Relation, depth = 0): readonly Relation[] => {
    const parent = depth < 32 ? catalogs.parentOf(database, table) : undefined;
    return parent === undefined ? [] : [parent, ...ancestors(parent, depth + 1)];
  };
  const rootOf = (table: Relation) => ancestors(table).at(-1) ?? table;
  const change = (kind: ObjectChange['kind'], {oid, name, schema}: Relation): ObjectChange => {
    const prefix = catalogs.schemaName(database, schema);
    return {kind, oid, name: (prefix === 'public' ? [name] : [prefix, name]).map(plainIdentifier).join('.')};
  };

  const deleted = rows.flatMap(({before, after}) => (after === undefined ? (before ?? []) : []));
  const dropped = deleted.flatMap(row => (row.of === 'relation' ? oldTable(catalogs.relation(database, row.oid)) : []));
  const isDropped = new Set(dropped.map(({oid}) => oid));
  const hadTables = new Set(dropped.map(({schema}) => schema));
  const emptied = rows.flatMap(({before, after}) =>
    before?.of === 'relation' && after?.of === 'relation' && hasNewFile(before, after) && !isRewritten.has(before.oid)
      ? oldTable(catalogs.relation(database, before.oid))
      : [],
  );
  const written = counts.flatMap(({kind, file, rows}) =>
    oldTable(newFiles.has(file) ? undefined : catalogs.tableIn(database, file))
      .map(rootOf)
      .map(table => ({...change(kind, table), rows, refersTo: catalogs.referredBy(database, table.oid)})),
  );
  return mergedChanges([
    ...deleted.flatMap(row => {
      if (row.of === 'database' && row.oid >= firstUserOid) return named('DROP DATABASE', row);
      return row.of === 'schema' && hadTables.has(row.oid) ? named('DROP SCHEMA', row) : [];
    }),
    ...dropped.filter(table => !ancestors(table).some(({oid}) => isDropped.has(oid))).map(each => change('DROP', each)),
    // A single partition keeps its own name, because the rest of its table is still there.
    ...[...Map.groupBy(emptied, rootOf)].map(([root, [first = root, second]]) =>
      change('TRUNCATE', second === undefined ? first : root),
    ),
    ...rows.flatMap(({before, after}) => {
      if (before?.of !== 'column' || after?.of !== 'column' || before.type === after.type) return [];
      return oldTable(catalogs.relation(database, before.oid)).map(table => {
        const whole = change(after.type.startsWith('0 ') ? 'DROP COLUMN' : 'ALTER TYPE', rootOf(table));
        return {...whole, name: `${whole.name}.${plainIdentifier(before.name)}`, column: before.number};
      });
    }),
    ...created.flatMap(row =>
      row.of === 'relation' && row.isTable && row.rewrites === 0 ? change('CREATE', row) : [],
    ),
    ...rows.flatMap(({before, after}) => {
      if (before?.of !== 'relation' || after?.of !== 'relation') return [];
      return oldTable(catalogs.relation(database, before.oid)).flatMap(table => [
        ...(before.name === after.name ? [] : [change('RENAME', table)]),
        ...(before.columns === after.columns ? [] : [{...change('ADD COLUMN', rootOf(table)), column: after.columns}]),
      ]);
    }),
    ...written,
    ...largeObjectChanges(catalogs, counts, written),
  ]);
}

/** Unlinked objects count as objects, whatever their size, and as a cascade of the commit's own DELETE. Filling a new object also inserts and updates pages. */
function largeObjectChanges(
  catalogs: CatalogTracker,
  counts: readonly RowWriteCount[],
  written: readonly ObjectChange[],
): readonly ObjectChange[] {
  const {metadata, pages} = largeObjectCatalogs;
  const count = (kind: RowWriteCount['kind'], oid: number) =>
    counts.find(each => each.kind === kind && (each.file === oid || catalogs.hasHadFile(each.database, oid, each.file)))
      ?.rows ?? 0;
  const unlinked = count('DELETE', metadata);
  const cut = unlinked === 0 ? Math.min(1, count('DELETE', pages)) : 0;
  const updated = Math.max(count('UPDATE', metadata), count('UPDATE', pages), cut);
  const overwritten = count('INSERT', metadata) > 0 ? 0 : updated || count('INSERT', pages);
  const objects = {oid: metadata, name: 'large objects', refersTo: written.map(({oid}) => oid)};
  const all: readonly ObjectChange[] = [
    {...objects, kind: 'DELETE', rows: unlinked},
    {...objects, kind: 'UPDATE', rows: overwritten},
  ];
  return all.filter(({rows}) => rows !== 0);
}

function named(kind: ObjectChange['kind'], {oid, name}: {oid: number; name: string}): ObjectChange {
  return {kind, oid, name: plainIdentifier(name)};
}

function hasNewFile(before: Relation, after: Relation): boolean {
  return before.file !== after.file && before.tablespace === after.tablespace;
}

/** The file of pg_depend, which loses rows with almost everything that is dropped. */
const dependencies = 2608;
/** The files of the catalogs that hold no schema: the statistics and the large objects. */
const withoutSchema = [2619, 2840, 3429, 3430, 2613, 2995];

/** The file of pg_description. */
const comments = 2609;

/** What a transaction does to the schema. Temporary tables do not count, nor do the comments of the large objects that it unlinks. */
export function schemaWorkOf(
  rows: readonly RowChange[],
  counts: readonly RowWriteCount[],
  changes: readonly ObjectChange[],
): SchemaEffect {
  const ignored = changes.some(isOfLargeObjects) ? [...withoutSchema, comments] : withoutSchema;
  const relations = rows.flatMap(({before, after}) =>
    [before, after].flatMap(row => (row?.of === 'relation' ? row : [])),
  );
  const indexes = (side: 'before' | 'after', other: 'before' | 'after') =>
    rows.flatMap(({[side]: row, [other]: absent}) =>
      row?.of === 'relation' && row.isIndex && absent === undefined ? row.name : [],
    );
  const drops = counts.some(({kind, file}) => kind === 'DELETE' && file === dependencies);
  const creates = rows.some(({before}) => before === undefined);
  const isPassing = relations.length > 0 && relations.every(({isTemporary}) => isTemporary);
  const isInCatalog =
    rows.length > 0 ||
    counts.some(({database, file}) => database !== 0 && file < firstUserOid && !ignored.includes(file));
  const kind = isPassing || !isInCatalog ? undefined : drops && !creates ? 'removes' : 'changes';
  return {kind, created: indexes('after', 'before'), dropped: indexes('before', 'after')};
}
