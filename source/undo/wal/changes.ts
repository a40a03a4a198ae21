import {plainIdentifier} from '../../text/quoting.ts';
import {type Change, changeKinds} from '../loss.ts';
import {firstUserOid, type Relation} from './catalog-rows.ts';
import type {Catalogs, RowChange} from './catalogs.ts';

/** How many rows a transaction has deleted or updated in one file. */
export type Count = {kind: 'DELETE' | 'UPDATE'; database: number; file: number; rows: number};

/** What a transaction destroys, with the names from before its commit. The worst change comes first. */
export function changesOf(
  catalogs: Catalogs,
  database: number,
  rows: readonly RowChange[],
  counts: readonly Count[],
): readonly Change[] {
  const created = rows.flatMap(({before, after}) =>
    before === undefined && after?.of !== 'parent' ? (after ?? []) : [],
  );
  const isNew = new Set(created.map(({oid}) => oid));
  const isRewritten = new Set(created.map(row => (row.of === 'relation' ? row.rewrites : 0)));
  const oldTable = (table: Relation | undefined) => (table?.isTable === true && !isNew.has(table.oid) ? [table] : []);
  const ancestors = (table: Relation, depth = 0): readonly Relation[] => {
    const parent = depth < 32 ? catalogs.parentOf(database, table) : undefined;
    return parent === undefined ? [] : [parent, ...ancestors(parent, depth + 1)];
  };
  const rootOf = (table: Relation) => ancestors(table).at(-1) ?? table;
  const change = (kind: Change['kind'], {oid, name, schema}: Relation): Change => {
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
  return merged([
    ...deleted.flatMap(row => {
      if (row.of === 'database' && row.oid >= firstUserOid) return named('DROP DATABASE', row);
      return row.of === 'schema' && hadTables.has(row.oid) ? named('DROP SCHEMA', row) : [];
    }),
    ...dropped.filter(table => !ancestors(table).some(({oid}) => isDropped.has(oid))).map(each => change('DROP', each)),
    // A single partition keeps its own name, because the rest of its table is still there.
    ...[...Map.groupBy(emptied, rootOf)].map(([root, [first = root, second]]) =>
      change('TRUNCATE', second === undefined ? first : root),
    ),
    ...counts.flatMap(({kind, file, rows}) =>
      oldTable(catalogs.tableIn(database, file)).map(table => ({...change(kind, rootOf(table)), rows})),
    ),
  ]);
}

function named(kind: Change['kind'], {oid, name}: {oid: number; name: string}): Change {
  return {kind, oid, name: plainIdentifier(name)};
}

function hasNewFile(before: Relation, after: Relation): boolean {
  return before.file !== after.file && before.tablespace === after.tablespace;
}

function merged(changes: readonly Change[]): readonly Change[] {
  const sums = [...Map.groupBy(changes, ({kind, oid}) => `${kind} ${oid}`).values()].flatMap(([first, ...others]) =>
    first?.rows === undefined
      ? (first ?? [])
      : {...first, rows: others.reduce((sum, {rows = 0}) => sum + rows, first.rows)},
  );
  const order = ({kind}: Change) => changeKinds.indexOf(kind);
  return sums.toSorted((one, other) => order(one) - order(other) || (other.rows ?? 0) - (one.rows ?? 0));
}
