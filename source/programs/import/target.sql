-- What an import has to know of the database that it replaces, and of its server.
select json_build_object(
  'major', current_setting('server_version_num')::int / 10000,
  'superuser', session_user,
  'owner', (select rolname from pg_roles where oid = datdba and not rolsuper),
  'encoding', pg_encoding_to_char(encoding), 'collation', datcollate, 'characterType', datctype,
  'roles', array(select json_build_object('name', rolname, 'comment', shobj_description(oid, 'pg_authid')) from pg_roles),
  'extensions', array(select extname from pg_extension order by oid),
  'availableExtensions', array(select name from pg_available_extensions),
  'preload', current_setting('shared_preload_libraries'),
  'cronDatabase', current_setting('cron.database_name', true),
  'keptWalBytes', (select sum(pg_size_bytes(current_setting(name))) from pg_settings where name in ('wal_keep_size', 'max_wal_size')),
  'settings', array(select name || '=' || reset_val from pg_settings where name in (${ANSWER_SETTINGS}))
) from pg_database where datname = current_database()
