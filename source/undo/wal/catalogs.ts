import {isOfLargeObjects, type KnownTable} from '../loss.ts';
import {
  type CatalogName,
  type CatalogRow,
  catalogOids,
  catalogRow,
  mappedFiles,
  type Relation,
} from './catalog-rows.ts';
import {heapChange, insertedTuples, type TupleLocation, tuplesIn} from './heap.ts';
import type {TableFile} from './history.ts';
import type {WalBlock, WalRecord} from './record.ts';

/** A change of a catalog row. An insert has no `before`, and a delete has no `after`. */
export type RowChange = {database: number; before: CatalogRow | undefined; after: CatalogRow | undefined};

const mapManager = 7;
const publicSchema = 2200;

/**
 * The names of all databases, schemas and tables at one position of the WAL. It begins with the pages of a backup, and follows the records that change
 * them. The running cluster cannot give these names: it has forgotten a dropped table, and the old file of a rewritten one.
 */
export class CatalogTracker {
  /** The numbers of the catalogs' files. The set grows when a record gives a catalog a new file. */
  readonly files: Map<number, CatalogName>;
  readonly #major: number;
  readonly #pages = new Map<string, Map<number, Buffer>>();
  readonly #rows = new Map<string, CatalogRow>();
  readonly #tableOfFile = new Map<string, number>();
  /** Every name that a table has had, and the last name of every schema and database. */
  readonly #tables = new Map<string, {database: number; row: Relation}>();
  readonly #lastNames = new Map<string, string>();
  /** The earliest version of each row that a page in the WAL has shown. */
  readonly #earliest = new Map<string, {database: number; row: CatalogRow}>();
  /** These three forget nothing: each file of a table, the table above each partition, and the tables that each one has referred to. */
  readonly #tableFiles = new Map<string, {database: number; row: Relation}>();
  readonly #parents = new Map<string, number>();
  readonly #referred = new Map<string, Set<number>>();

  constructor(major: number, files: ReadonlyMap<number, CatalogName> = catalogOids) {
    this.#major = major;
    this.files = new Map(files);
  }

  readMap(map: Buffer): void {
    for (const each of mappedFiles(map)) this.#noteFile(each);
  }

  /** A page of a backup may have a row whose delete was rolled back, so its dead rows count where there is no other. */
  readPage(place: Pick<WalBlock, 'database' | 'file' | 'number'>, page: Buffer, from: 'backup' | 'wal'): void {
    const catalog = this.files.get(place.file);
    if (catalog === undefined) return;
    const tuples = tuplesIn(page);
    this.#pages.set(pageKey(place), new Map(tuples.map(({offset, columns}) => [offset, columns])));
    // A column has no OID, and matters only when it changes.
    if (catalog === 'column') return;
    const rows = tuples.map(({columns, isDead}) => ({row: catalogRow(catalog, columns, this.#major), isDead}));
    if (from === 'wal')
      for (const {row} of rows.toSorted((one, other) => Number(one.isDead) - Number(other.isDead)))
        this.#noteEarliest(place.database, row);
    for (const {row, isDead} of rows) {
      const isNew = !this.#rows.has(rowKey(place.database, row));
      if (from === 'backup' ? isNew || !isDead : isNew && !isDead) this.#set(place.database, row);
      else this.#noteRow(place.database, row);
    }
  }

  /** Follows a record, and returns the change that counts once its transaction commits. Throws if the row is not known. */
  readRecord(record: WalRecord): RowChange | undefined {
    if (record.manager === mapManager) this.readMap(record.data.subarray(12));
    for (const block of record.blocks) if (block.isMain && block.page) this.readPage(block, block.page, 'wal');
    const [first] = record.blocks;
    for (const {offset, columns} of insertedTuples(record)) if (first !== undefined) this.#keep(first, offset, columns);
    const {from, to} = heapChange(record) ?? {};
    const block = (to ?? from)?.block;
    const catalog = block && this.files.get(block.file);
    if (block === undefined || catalog === undefined) return undefined;
    const columns = to?.columns(from && this.#columnsAt(from));
    if (to !== undefined && columns !== undefined) this.#keep(block, to.offset, columns);
    const [before, after] = [from, to].map(place => place && catalogRow(catalog, this.#columnsAt(place), this.#major));
    for (const row of [before, after]) if (row !== undefined) this.#noteEarliest(block.database, row);
    return {database: block.database, before, after};
  }

  /** Goes back to the position at which it began to follow the WAL. Rows that were created later stay, and do no harm. */
  rewind(): void {
    for (const {database, row} of this.#earliest.values()) this.#set(database, row);
  }

  commit({database, before, after}: RowChange): void {
    if ((before ?? after)?.of === 'column') return;
    if (before !== undefined) this.#rows.delete(rowKey(database, before));
    if (before?.of === 'relation' && this.#tableOfFile.get(`${database}/${before.file}`) === before.oid)
      this.#tableOfFile.delete(`${database}/${before.file}`);
    if (after !== undefined) this.#set(database, after);
  }

  relation(database: number, oid: number | undefined): Relation | undefined {
    const row = oid === undefined ? undefined : this.#rows.get(rowKey(database, {of: 'relation', oid}));
    return row?.of === 'relation' ? row : undefined;
  }

  tableIn(database: number, file: number): Relation | undefined {
    return this.relation(database, this.#tableOfFile.get(`${database}/${file}`));
  }

  hasHadFile(database: number, oid: number, file: number): boolean {
    return this.#tableFiles.has(`${database}/${oid}/${file}`);
  }

  /** The partitioned table that a partition belongs to. */
  parentOf(database: number, {oid, isPartition}: Relation): Relation | undefined {
    const row = isPartition ? this.#rows.get(rowKey(database, {of: 'parent', oid})) : undefined;
    return row?.of === 'parent' ? this.relation(database, row.parent) : undefined;
  }

  /** The tables that have existed at any position so far. */
  knownTables(): readonly KnownTable[] {
    const all = [...this.#tables.values()].map(({database, row}) => ({
      database: this.databaseName(database),
      schema: this.schemaName(database, row.schema),
      ownName: row.name,
      oids: [row.oid],
    }));
    const named = Map.groupBy(all, ({database, schema, ownName}) => JSON.stringify([database, schema, ownName]));
    return [...named.values()].flatMap(([first, ...others]) =>
      first ? {...first, oids: [first, ...others].flatMap(({oids}) => oids)} : [],
    );
  }

  /** The files that the tables and the large objects have had at any position so far. */
  tableFiles(): readonly TableFile[] {
    const rootOf = (database: number, oid: number, depth = 0): number => {
      const parent = depth < 32 ? this.#parents.get(`${database}/${oid}`) : undefined;
      return parent === undefined ? oid : rootOf(database, parent, depth + 1);
    };
    return [...this.#tableFiles.values()].map(({database, row: {oid, file}}) => ({
      database,
      oid,
      file,
      root: rootOf(database, oid),
    }));
  }

  referredBy(database: number, table: number): readonly number[] {
    return [...(this.#referred.get(`${database}/${table}`) ?? [])];
  }

  schemaName(database: number, oid: number): string {
    return this.#nameOf(database, 'schema', oid) ?? (oid === publicSchema ? 'public' : `${oid}`);
  }

  databaseName(oid: number): string {
    return this.#nameOf(0, 'database', oid) ?? `${oid}`;
  }

  #nameOf(database: number, of: CatalogName, oid: number): string | undefined {
    return this.#lastNames.get(rowKey(database, {of, oid}));
  }

  #keep(block: WalBlock, offset: number, columns: Buffer): void {
    const page = this.#pages.get(pageKey(block)) ?? new Map<number, Buffer>();
    this.#pages.set(pageKey(block), page.set(offset, columns));
  }

  #columnsAt({block, offset}: TupleLocation): Buffer {
    const columns = this.#pages.get(pageKey(block))?.get(offset);
    if (columns === undefined) throw new RangeError(`the row ${offset} of page ${pageKey(block)} is not known`);
    return columns;
  }

  #set(database: number, row: CatalogRow): void {
    if (row.of === 'relation' && row.isTable && row.rewrites === 0)
      this.#tables.set(`${database}/${row.oid}/${row.schema}/${row.name}`, {database, row});
    if (row.of === 'schema' || row.of === 'database') this.#lastNames.set(rowKey(database, row), row.name);
    this.#rows.set(rowKey(database, row), row);
    this.#noteRow(database, row);
  }

  #noteEarliest(database: number, row: CatalogRow): void {
    const key = rowKey(database, row);
    if (!this.#earliest.has(key) && row.of !== 'column' && (row.of !== 'relation' || row.isTable))
      this.#earliest.set(key, {database, row});
  }

  #noteRow(database: number, row: CatalogRow): void {
    if (row.of === 'parent') this.#parents.set(`${database}/${row.oid}`, row.parent);
    if (row.of === 'constraint' && row.refersTo !== 0 && row.refersTo !== row.table)
      this.#referred.set(`${database}/${row.table}`, new Set([...this.referredBy(database, row.table), row.refersTo]));
    this.#noteTableFile(database, row);
    if (row.of !== 'relation' || row.file === 0) return;
    if (row.isTable && row.rewrites === 0) this.#tableOfFile.set(`${database}/${row.file}`, row.oid);
    this.#noteFile(row);
  }

  #noteTableFile(database: number, row: CatalogRow): void {
    if (row.of === 'relation' && (row.isTable || isOfLargeObjects(row)) && row.rewrites === 0)
      this.#tableFiles.set(`${database}/${row.oid}/${row.file}`, {database, row});
  }

  #noteFile({oid, file}: {oid: number; file: number}): void {
    const catalog = catalogOids.get(oid);
    if (catalog !== undefined) this.files.set(file, catalog);
  }
}

function pageKey({database, file, number}: Pick<WalBlock, 'database' | 'file' | 'number'>): string {
  return `${database}/${file}/${number}`;
}

function rowKey(database: number, {of, oid}: {of: CatalogName; oid: number}): string {
  return `${database}/${of}/${oid}`;
}
