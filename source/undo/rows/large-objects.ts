import * as z from 'zod';
import type {SqlSession} from '../../exec/psql-session.ts';
import {shownName} from '../../postgres/table-names.ts';
import {identifier, literal} from '../../text/quoting.ts';
import {isOfLargeObjects, largeObjectCatalogs} from '../loss.ts';
import {rowsOf, type TableFacts, textsOf} from './table-facts.ts';

/*
 * Large objects are rows of two catalogs, which undo compares and writes like tables: (oid, lomowner, lomacl) and (loid, pageno, data). ALTER LARGE OBJECT
 * would take a lock for each object, and one transaction can hold only a few thousand.
 */

const {metadata, pages} = largeObjectCatalogs;

/**
 * A query for the part of a catalog's difference that goes back. An object that the accident has created stays, because a row may refer to it by now. With
 * `table`, only the objects count whose numbers that table has. An owner goes by its name, as that of a table does.
 */
export function returningObjectsQuery({oid}: TableFacts, rows: string, table: TableFacts | undefined): string {
  const object = '(coalesce(was, became))[1]';
  const named = (row: string) =>
    oid === pages
      ? row
      : `case when ${row} is not null then array[${row}[1], ${row}[2]::oid::regrole::text, ${row}[3]] end`;
  const isOld = `(was is not null or ${object} in (select oid::text from pg_largeobject_metadata union select was[1] from ${rows} where was is not null))`;
  const columns = table?.columns.map(({name}) => name) ?? [];
  const isWanted =
    table === undefined
      ? 'true'
      : `exists (select from pg_largeobject_metadata) and ${object} in (select value from ${rowsOf(table)} t, unnest(${textsOf(table, columns)}) as value where length(value) <= 10)`;
  return `select ${named('was')} as was, ${named('became')} as became, nth, null::text as kin, false as is_other, conflict from ${rows} where ${isOld} and ${isWanted}`;
}

/** Gives each owner in a stage the OID that it has on the primary. */
export function findingOwners({oid}: TableFacts, stage: string): readonly string[] {
  if (oid !== metadata) return [];
  return [
    `update ${stage} set conflict = format('its owner %s does not exist', was[2]) where not exists (select from pg_roles where oid = to_regrole(was[2]))`,
    ...['was', 'became'].map(
      row => `update ${stage} set ${row}[2] = to_regrole(${row}[2])::oid::text where to_regrole(${row}[2]) is not null`,
    ),
  ];
}

/** The condition that a page `w` belongs to an object of which another page cannot go back. A mix of two versions would be neither. */
export function isOfChangedObject(work: string): string {
  return `(coalesce(w.was, w.became))[1] in (select (coalesce(was, became))[1] from ${work} where conflict is not null)`;
}

/** Records the roles of the objects that were written, so that DROP ROLE and REASSIGN OWNED find them. PostgreSQL keeps no record of its own roles. */
export function recordingRoles({oid}: TableFacts, work: string): readonly string[] {
  if (oid !== metadata) return [];
  const written = `(select target[1]::oid from ${work} where act is not null)`;
  const database = '(select oid from pg_database where datname = current_database())';
  return [
    `delete from pg_shdepend where dbid = ${database} and classid = ${pages} and objid in ${written}`,
    `insert into pg_shdepend (dbid, classid, objid, objsubid, refclassid, refobjid, deptype)
      select distinct ${database}, ${pages}, object.oid, 0, 'pg_authid'::regclass::oid, role, (case role when lomowner then 'o' else 'a' end)::"char"
        from pg_largeobject_metadata object,
          lateral (select lomowner union select unnest(array[grantor, grantee]) from aclexplode(nullif(lomacl, '{}'))) as roles (role)
        where object.oid in ${written} and role >= 16384`,
  ];
}

/** A statement for each comment on a large object. It does nothing if the object is gone, or has a comment. */
export function readObjectComments(psql: SqlSession): Promise<readonly string[]> {
  const statement = `insert into pg_description select oid, ${pages}, 0, %2$L from pg_largeobject_metadata
    where oid = %1$s::oid and not exists (select from pg_description where objoid = oid and classoid = ${pages})`;
  return psql.json(
    z.array(z.string()),
    `select coalesce(json_agg(format(${literal(statement)}, objoid, description)), '[]') from pg_description where classoid = ${pages}`,
  );
}

/** Rows whose column of the type `oid` or `lo` names no large object. `query` selects them. */
export type BrokenReferences = {column: string; rows: number; query: string};

/** `among` returns a query for the values of a column that count, as texts. */
export async function findBrokenReferences(
  psql: SqlSession,
  table: TableFacts,
  among?: (column: string) => string,
): Promise<readonly BrokenReferences[]> {
  const found: BrokenReferences[] = [];
  for (const {name} of isOfLargeObjects(table) ? [] : table.columns.filter(({type}) => /^oid$|\.lo$/.test(type))) {
    const value = `t.${identifier(name)}`;
    const broken = `from ${rowsOf(table)} t where ${value} <> 0 and not exists (select from pg_largeobject_metadata m where m.oid = ${value})
      and not exists (select from pg_class c where c.oid = ${value})`;
    const rows = Number(
      await psql.run(`select count(*) ${broken}${among ? ` and ${value}::text in (${among(name)})` : ''}`),
    );
    if (rows > 0) found.push({column: `${shownName(table)}.${name}`, rows, query: `select * ${broken};\n`});
  }
  return found;
}

const pieceBytes = 1024 ** 2;

/** A query for a text that two databases have in common only if their large objects have the same owners and contents. pg_dump fills the holes of an object. */
export const objectsFingerprintQuery = `select count(distinct oid) || ' ' || coalesce(sum(('x' || left(md5(
    convert_to(concat_ws(' ', oid, lomowner::regrole, start), 'UTF8') || lo_get(oid, start, ${pieceBytes})), 15))::bit(60)::bigint), 0)
  from pg_largeobject_metadata,
    generate_series(0, coalesce((select pageno * current_setting('block_size')::bigint / 4 + length(data) from pg_largeobject where loid = oid order by pageno desc limit 1), 0), ${pieceBytes}) as start`;
