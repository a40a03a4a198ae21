-- The names of what a database has besides its extensions.
with own (catalog, oid, place) as (
  select tableoid, oid, 1 from pg_class where relkind in ('r', 'p', 'v', 'm', 'f', 'S') and relpersistence <> 't'
  union all select tableoid, oid, 2 from pg_proc
  union all select tableoid, oid, 3 from pg_type where typtype in ('d', 'e', 'r') or typrelid in (select oid from pg_class where relkind = 'c')
)
select coalesce(json_agg(name), '[]') from (
  (select pg_describe_object(catalog, oid, 0) from own
    where oid >= 16384 and not exists (select from pg_depend where classid = catalog and objid = own.oid and deptype in ('e', 'i'))
    order by place, oid)
  union all select 'large objects' where exists (select from pg_largeobject_metadata)
  union all select 'setting ' || split_part(unnest(setconfig), '=', 1) from pg_db_role_setting
    where setdatabase = (select oid from pg_database where datname = current_database())
) as contents (name)
