/** The sizes of a server's databases, and of their largest tables with indexes and TOAST. Both lists begin with the largest. */
export type TableSizes = {databases: readonly DatabaseSize[]; tables: readonly TableSize[]};

/** `extensions` is absent if the database was not visited. */
export type DatabaseSize = {name: string; bytes: number; owner?: string | undefined; extensions?: readonly string[]};

export type TableSize = {
  /** `DATABASE.TABLE`, with a schema other than public between them. */
  name: string;
  bytes: number;
  /** Since its last vacuum. Absent if the server has recorded none, as on a standby. */
  vacuumedSeconds?: number | undefined;
  /** The part of the table that a running vacuum has scanned, from 0 to 100. */
  vacuumPercent?: number | undefined;
};

export function databaseBytes({databases}: TableSizes): number {
  return databases.reduce((sum, {bytes}) => sum + bytes, 0);
}
