import {literal} from '../../text/quoting.ts';

/** The tables and schemas of a loss by their OIDs, or tables by the names that a user has typed. */
export type Wanted = {tables: readonly number[]; schemas: readonly number[]; names: readonly string[]};

/** A prepared transaction of the past still holds its locks. */
const endPrepared =
  "select format('rollback prepared %L', gid) from pg_prepared_xacts where database = current_database() \\gexec";

/**
 * Describes the wanted tables in the copy, as one line of JSON. The `members` of a table are all that has a name of its own and comes back with it:
 * partitions, indexes, sequences and statistics.
 */
export function pastQuery({tables, schemas, names}: Wanted, suffix: string): string {
  const list = (oids: readonly number[]) => `'{${oids.join(',')}}'::oid[]`;
  const renamed = (name: string, oid: string) =>
    `case when octet_length(${name}) <= ${63 - suffix.length} then ${name}::text else left(${name}, 8) || '_' || ${oid} end || ${literal(suffix)}`;
  return `${endPrepared}
set search_path = pg_catalog, public;
select array(select to_regclass(name)::oid from unnest(array[${names.map(literal).join(', ')}]::text[]) as name) as named \\gset
set search_path = pg_catalog;
with wanted as (
  select c.* from pg_class c where relkind in ('r', 'p') and relpersistence <> 't' and (oid = any (${list(tables)} || :'named'::oid[])
    or relnamespace = any (${list(schemas)}) and not relispartition)),
parts as (
  select w.oid as root, w.oid from wanted w union select w.oid, relid from wanted w, pg_partition_tree(w.oid)),
members as (
  select root, oid from parts
  union select root, indexrelid from parts join pg_index on indrelid = parts.oid
  union select root, objid from parts join pg_depend on refobjid = parts.oid and refclassid = 'pg_class'::regclass and classid = 'pg_class'::regclass
    and deptype in ('a', 'i') join pg_class s on s.oid = objid and s.relkind = 'S')
select jsonb_build_object(
  'schemas', (select coalesce(json_agg(json_build_object('oid', oid::bigint, 'name', nspname, 'newName', ${renamed('nspname', 'oid')},
      'extensions', array(select extname from pg_extension where extnamespace = n.oid))), '[]')
    from pg_namespace n where oid = any (${list(schemas)})),
  'tables', (select coalesce(json_agg(json_build_object(
      'oid', w.oid::bigint, 'name', w.relname, 'schema', n.nspname, 'schemaOid', n.oid::bigint, 'newName', ${renamed('w.relname', 'w.oid')},
      'isPartitioned', w.relkind = 'p', 'isUnlogged', w.relpersistence = 'u',
      'bytes', (select sum(pg_total_relation_size(oid)) from parts where root = w.oid),
      'columns', array(select attname from pg_attribute where attrelid = w.oid and attnum > 0 and not attisdropped and attgenerated = '' order by attnum),
      'members', (select json_agg(member) from (
          select c.oid::bigint, relnamespace::regnamespace::text as schema, relname as name, ${renamed('relname', 'c.oid')} as "newName",
                 case when relkind in ('r', 'p', 'f') then 'table' when relkind = 'S' then 'sequence' else 'index' end as kind
            from members m join pg_class c on c.oid = m.oid where root = w.oid
          union all select s.oid::bigint, stxnamespace::regnamespace::text, stxname, ${renamed('stxname', 's.oid')}, 'statistics'
            from parts join pg_statistic_ext s on stxrelid = parts.oid where root = w.oid) as member),
      'ties', (select coalesce(json_agg(tie), '[]') from (${ties}) as tie)) order by n.nspname, w.relname), '[]')
    from wanted w join pg_namespace n on n.oid = w.relnamespace));`;
}

/**
 * What connects the table `w` with others. `other` and `otherSchema` are the OIDs at the far end. `cut` removes the tie from the copy, and `statement`
 * would create it again.
 */
const ties = `
select 'foreign key' as kind, format('%I of %s', conname, conrelid::regclass) as name, far.oid::bigint as other, far.relnamespace::bigint as "otherSchema",
       format('alter table %s drop constraint if exists %I', conrelid::regclass, conname) as cut,
       format('alter table %s add constraint %I %s', conrelid::regclass, conname, pg_get_constraintdef(c.oid)) as statement
  from parts join pg_constraint c on contype = 'f' and conparentid = 0 and parts.oid in (conrelid, confrelid)
  join pg_class far on far.oid = case when conrelid = parts.oid then confrelid else conrelid end where root = w.oid
union all
select 'parent', inhparent::regclass::text, far.oid::bigint, far.relnamespace::bigint,
       case when w.relispartition then format('alter table %s detach partition %s', inhparent::regclass, w.oid::regclass)
            else format('alter table %s no inherit %s', w.oid::regclass, inhparent::regclass) end,
       case when w.relispartition then format('alter table %s attach partition %s %s', inhparent::regclass, w.oid::regclass, pg_get_expr(w.relpartbound, w.oid))
            else format('alter table %s inherit %s', w.oid::regclass, inhparent::regclass) end
  from pg_inherits join pg_class far on far.oid = inhparent where inhrelid = w.oid
union all
select 'trigger', tgname, 0, 0, format('drop trigger if exists %I on %s', tgname, tgrelid::regclass), pg_get_triggerdef(t.oid)
  from parts join pg_trigger t on tgrelid = parts.oid and not tgisinternal and tgparentid = 0 where root = w.oid
union all
select 'publication', pubname, 0, 0, null, format('alter publication %I add table %s', pubname, prrelid::regclass)
  from parts join pg_publication_rel on prrelid = parts.oid join pg_publication p on p.oid = prpubid where root = w.oid
union all
select case relkind when 'v' then 'view' else 'materialized view' end, v.oid::regclass::text, v.oid::bigint, relnamespace::bigint, null,
       format('create %sview %s as %s', case relkind when 'm' then 'materialized ' end, v.oid::regclass, rtrim(pg_get_viewdef(v.oid), ';'))
  from pg_class v where relkind in ('v', 'm') and oid in (
    with recursive users as (
      select oid from parts where root = w.oid
      union select ev_class from users join pg_depend on refobjid = users.oid and refclassid = 'pg_class'::regclass and classid = 'pg_rewrite'::regclass
        join pg_rewrite r on r.oid = objid)
    select oid from users)`;
