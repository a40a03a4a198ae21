import {databaseSizesQuery, extensionsQuery, tableSizesQuery} from '../../postgres/read-table-sizes.ts';

/** The database of the simulated application has this part of a disk's used space. Each table has a part of that, and a time since its vacuum. */
const databasePart = 0.7;
const tables = [
  ['events', 0.58, 5400],
  ['orders', 0.27, 10_800],
  ['order_lines', 0.11, 9000],
  ['customers', 0.03, 170_000],
] as const;

/** Answers the statements that read sizes. Undefined for any other statement. */
export function answerOnSizes(
  statement: string,
  usedBytes: number,
  database: string,
  owners: ReadonlyMap<string, string>,
): readonly string[] | undefined {
  const created = [...owners].map(([name, owner]) => JSON.stringify({name, owner, bytes: 7_600_000}));
  const bytes = Math.round(usedBytes * databasePart);
  if (statement === databaseSizesQuery) return [JSON.stringify({name: 'shop', bytes, owner: 'shop'}), ...created];
  if (statement === extensionsQuery) return [JSON.stringify({extensions: database === 'shop' ? ['pg_trgm'] : []})];
  if (statement !== tableSizesQuery.trim()) return undefined;
  return (database === 'shop' ? tables : []).map(([name, part, vacuumed]) =>
    JSON.stringify({name: `shop.${name}`, bytes: Math.round(bytes * part), vacuumed}),
  );
}
