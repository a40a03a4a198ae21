-- What a dump of this database does not have: the roles, and the settings of the server that change the answers to a query.
select json_build_object(
  'login', session_user,
  'bytes', pg_database_size(current_database()),
  'roles', array(select json_build_object(
    'name', rolname, 'canLogin', rolcanlogin, 'isSuperuser', rolsuper, 'bypassesPolicies', rolbypassrls, 'inherits', rolinherit,
    'memberOf', array(select distinct pg_get_userbyid(roleid) from pg_auth_members where member = r.oid),
    'settings', array(select unnest(setconfig) from pg_db_role_setting where setrole = r.oid and setdatabase = 0)
  ) from pg_roles r where rolname !~ '^pg_'),
  'settings', array(select name || '=' || reset_val from pg_settings where name in (${ANSWER_SETTINGS}) and source not in ('client', 'user', 'database user'))
)
