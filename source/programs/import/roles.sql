-- What each role may do in this database. The role `public` stands for everybody.
with tables as (
  select oid, relowner, relrowsecurity, relforcerowsecurity from pg_class c
  where relkind in ('r', 'p', 'v', 'm') and oid >= 16384
    and not exists (select from pg_depend where classid = 'pg_class'::regclass and objid = c.oid and deptype = 'e')
), here as (
  select oid from pg_database where datname = current_database()
), used as (
  -- pg_dump names no owner for an extension and its objects.
  select refobjid from pg_shdepend s
  where case when dbid = 0 then classid = 'pg_database'::regclass and objid = (table here) and deptype <> 'o' else dbid = (table here) end
    and not (deptype = 'o' and (classid = 'pg_extension'::regclass
      or exists (select from pg_depend d where d.classid = s.classid and d.objid = s.objid and d.deptype in ('e', 'i'))))
), roles as (
  select oid, rolname, rolcanlogin, rolsuper, rolbypassrls, rolinherit from pg_roles where oid >= 16384
  union all select null, 'public', false, false, false, true
)
select json_agg(json_build_object(
  'name', rolname, 'canLogin', rolcanlogin, 'isSuperuser', rolsuper, 'bypassesPolicies', rolsuper or rolbypassrls, 'inherits', rolsuper or rolinherit,
  'isUsed', exists (select from used where refobjid = r.oid),
  'owns', exists (select from tables where relowner = r.oid or not rolsuper and pg_has_role(r.oid, relowner, 'usage')),
  'reads', exists (select from tables where has_any_column_privilege(rolname, oid, 'select')),
  'writes', exists (select from tables where has_any_column_privilege(rolname, oid, 'insert, update')),
  'isUnderPolicies', not rolsuper and not rolbypassrls and exists (select from tables
    where relrowsecurity and has_any_column_privilege(rolname, oid, 'select, insert, update')
      and (relforcerowsecurity or pg_has_role(r.oid, relowner, 'usage') is not true)),
  'memberOf', array(select distinct pg_get_userbyid(roleid) from pg_auth_members where member = r.oid),
  'settings', array(select unnest(setconfig) from pg_db_role_setting where setrole = r.oid and setdatabase in (0, (table here)) order by setdatabase)
) order by rolname) from roles r
