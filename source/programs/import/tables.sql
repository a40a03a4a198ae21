-- The tables and sequences whose contents pg_dump copies. Of an extension's table, it copies the rows that meet `condition`.
select coalesce(json_agg(json_build_object(
  'schema', nspname, 'ownName', relname, 'isSequence', relkind = 'S', 'condition', coalesce(registered.condition, ''),
  'isOfExtension', registered.oid is not null, 'size', pg_relation_size(c.oid),
  'isReadable', has_schema_privilege(n.oid, 'usage') and has_table_privilege(c.oid, 'select') and not row_security_active(c.oid),
  'columns', array(select json_build_object('name', attname, 'type', atttypid::regtype) from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped order by attname)
) order by nspname, relname), '[]')
from pg_class c
  join pg_namespace n on n.oid = relnamespace
  left join (select r.* from pg_extension, unnest(extconfig, extcondition) as r (oid, condition)) as registered on registered.oid = c.oid
where relkind in ('r', 'S') and relpersistence <> 't' and c.oid >= 16384
  and (registered.oid is not null or not exists (select from pg_depend where classid = 'pg_class'::regclass and objid = c.oid and deptype = 'e'))
