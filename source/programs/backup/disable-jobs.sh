# Disables the subscriptions, the jobs of pg_cron and the foreign servers in the data itself, so that every standby and every restart has them so. The server runs no workers.
# It prints the statements that enable them. A comment has names as JSON, which has no line break.
disable_jobs() (
  export PGOPTIONS='-c default_transaction_read_only=off -c statement_timeout=0 -c role=none -c search_path=pg_catalog -c session_replication_role=replica'
  psql -XAt0 -c 'select datname from pg_database where datallowconn and datconnlimit <> -2' >/tmp/databases || exit
  # Without its slot, a subscription can neither take the original's changes nor drop the original's slot.
  psql -XAtq -v ON_ERROR_STOP=1 <<'END' || exit
select format(E'-- In the database %s. Create a new slot on the publisher first, unless the original cluster is gone.\n'
    'alter subscription %2$I set (slot_name = %3$L); alter subscription %2$I enable;', to_json(datname), subname, subslotname)
  from pg_subscription join pg_database on pg_database.oid = subdbid where subenabled;
update pg_subscription set subenabled = false, subslotname = null;
END
  cat >/tmp/jobs.sql <<'END'
select count(*) > 0 as has_jobs from pg_extension where extname = 'pg_cron' \gset
\if :has_jobs
update cron.job set active = false where active
  returning format(E'-- In the database %s: %s\nupdate cron.job set active = true where jobid = %s;', to_json(current_database()), to_json(command), jobid);
\endif
-- libpq connects nowhere with an unknown service. That also stops dblink, and leaves the passwords of the user mappings out of the output.
select coalesce(array_agg(wrapper.oid), '{}') as libpq_wrappers from pg_foreign_data_wrapper wrapper join pg_proc on pg_proc.oid = fdwvalidator
  where proname in ('postgres_fdw_validator', 'dblink_fdw_validator', 'postgresql_fdw_validator') \gset
update pg_foreign_server server set srvoptions = array_remove(server.srvoptions, 'service=' || service) || text 'service=disabled_by_pgaf'
  from (select oid, (select option_value from pg_options_to_table(srvoptions) where option_name = 'service') as service from pg_foreign_server) as former
  where former.oid = server.oid and srvfdw = any (:'libpq_wrappers') and service is distinct from 'disabled_by_pgaf'
  returning format(E'-- In the database %s. This server is the one that the original cluster uses.\nalter server %I options (%s);',
    to_json(current_database()), srvname, coalesce('set service ' || quote_literal(service), 'drop service'));
-- Any other wrapper has options of its own, so it loses its handler. file_fdw only reads.
update pg_foreign_data_wrapper wrapper set fdwhandler = 0 from pg_proc handler
  where handler.oid = fdwhandler and proname <> 'file_fdw_handler' and wrapper.oid <> all (:'libpq_wrappers')
    and wrapper.oid in (select srvfdw from pg_foreign_server)
  returning format(E'-- In the database %s. Its servers are those that the original cluster uses.\nalter foreign data wrapper %I handler %s.%I;',
    to_json(current_database()), fdwname, pronamespace::regnamespace, proname);
END
  xargs -0 -I '{}' env 'PGDATABASE={}' psql -XAtq -v ON_ERROR_STOP=1 -f /tmp/jobs.sql </tmp/databases
)
