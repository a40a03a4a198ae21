import {createHash} from 'node:crypto';
import {isImplied, nameOf} from '../../postgres/table-names.ts';
import {identifier, literal} from '../../text/quoting.ts';
import {isOfLargeObjects} from '../loss.ts';
import type {StagedDifference} from './staged.ts';
import {type ColumnFacts, rowsOf, type TableFacts} from './table-facts.ts';
import type {RowSelection} from './write-rows.ts';

/*
 * An undo keeps what it cannot restore, and what it overwrites, in tables of a schema of its own. Their columns have only built-in types, so that they
 * keep no migration from dropping a type. They belong to the owner of the database, whose pg_dump would fail otherwise. Rows that this role
 * may not read stay with the superuser.
 */

/** `isShared` is the condition that the role `datdba` may read all rows of the original. */
export type SideTable = {schema: string; ownName: string; isShared: string};

/** PostgreSQL cuts a name after this many bytes. */
const mostBytes = 63;

export function withSuffix(name: string, suffix: string): string {
  if (Buffer.byteLength(name + suffix) <= mostBytes) return name + suffix;
  return `${[...name].slice(0, 8).join('')}_${createHash('sha256').update(name).digest('hex').slice(0, 6)}${suffix}`;
}

export function sideTable(schema: string, table: TableFacts, suffix: string): SideTable {
  const name = isImplied(table.schema) ? table.ownName : `${table.schema}.${table.ownName}`;
  return {schema, ownName: withSuffix(name, `_${suffix}`), isShared: isReadable(table)};
}

function isReadable(table: TableFacts): string {
  if (isOfLargeObjects(table))
    return "not exists (select from pg_largeobject_metadata where not pg_has_role(datdba, lomowner, 'usage'))";
  const hasNoPolicy = "not relrowsecurity or not relforcerowsecurity and pg_has_role(datdba, relowner, 'usage')";
  return `coalesce((select has_table_privilege(datdba, c.oid, 'select') and (${hasNoPolicy}) from pg_class c where c.oid = to_regclass(${literal(table.name)})),
    pg_has_role(datdba, to_regrole(${literal(identifier(table.owner))}), 'usage'))`;
}

function typeOf({isBuiltIn, type}: ColumnFacts): string {
  return isBuiltIn ? type : 'text';
}

/** Adds the rows of a query to a side table. Without a row, it creates nothing. */
function savingStatement({schema, ownName, isShared}: SideTable, query: string): string {
  const table = nameOf(schema, ownName);
  const owning = (object: string) =>
    `execute ${literal(`alter ${object} owner to `)} || (select datdba::regrole from pg_database where datname = current_database());`;
  return `do ${literal(`begin
    if not exists (${query}) then return; end if;
    if to_regclass(${literal(table)}) is null then
      create schema if not exists ${identifier(schema)};
      create table ${table} as ${query} with no data;
      ${owning(`schema ${identifier(schema)}`)}
      if (select ${isShared} from pg_database where datname = current_database()) then ${owning(`table ${table}`)} end if;
    end if;
    insert into ${table} ${query};
  end`)};\n`;
}

function columnsFrom(array: string, table: StagedDifference, columns: readonly ColumnFacts[]): string {
  return columns
    .map(each => `${array}[${table.columns.indexOf(each.name) + 1}]::${typeOf(each)} as ${identifier(each.name)}`)
    .join(', ');
}

/** Saves the rows that are about to be deleted or changed. Filling a column that has come back overwrites nothing. */
export function savingReplaced(schema: string, {table, condition, range}: RowSelection): readonly string[] {
  if (table.now === undefined) return [];
  const overwrites = table.changed
    .filter(place => table.common.includes(place))
    .map(place => `w.target[${place}] is distinct from w.present[${place}]`);
  const query = `select ${columnsFrom('w.present', table, table.now.columns)} from ${table.work} w
    where (w.act = 'delete' or w.act = 'update' and (${['false', ...overwrites].join(' or ')})) and ${condition} and w.n between ${range.join(' and ')}`;
  return [savingStatement(sideTable(schema, table.before, 'replaced'), query)];
}

/** Saves each row in conflict as it was before the accident, or as the accident added it. */
export function savingConflicts(schema: string, table: StagedDifference): string {
  const {before, after, work} = table;
  // The accident may have written values that the old type cannot hold.
  const columns = before.columns.map(each => ({
    ...each,
    isBuiltIn: each.isBuiltIn && (after?.columns.find(({name}) => name === each.name)?.type ?? each.type) === each.type,
  }));
  const values = columnsFrom('(coalesce(was, became))', table, columns);
  return savingStatement(
    sideTable(schema, before, 'conflicts'),
    `select ${values}, conflict as pgaf_conflict from ${work} where conflict is not null`,
  );
}

/** Saves these columns of a table or a column that is about to be dropped. */
export function savingDropped(side: SideTable, table: TableFacts, names: readonly string[], condition: string): string {
  const values = table.columns
    .filter(({name}) => names.includes(name))
    .map(each => `t.${identifier(each.name)}::${typeOf(each)}`);
  return savingStatement(side, `select ${values.join(', ')} from ${rowsOf(table)} t where ${condition}`);
}
