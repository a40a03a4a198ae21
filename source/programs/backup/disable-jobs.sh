# Disables the subscriptions and the jobs of pg_cron in the data itself, so that every standby and every restart has them so. The server runs no workers.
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
END
  xargs -0 -I '{}' env 'PGDATABASE={}' psql -XAtq -v ON_ERROR_STOP=1 -f /tmp/jobs.sql </tmp/databases
)
