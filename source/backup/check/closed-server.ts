import {copyFolder} from '../../exec/temporary-container.ts';

/** Subscriptions and the jobs of pg_cron need a worker to start. */
export const noWorkers = 'max_worker_processes=0';

/**
 * These settings replace all settings of the backup, so that the copy archives nothing, follows no primary, and starts no job or subscription. Without
 * fsync, the copy does not slow down the commits of the node on the same disk. The WAL limits fit the largest WAL segment size.
 */
const settings = [
  "listen_addresses = ''",
  "unix_socket_directories = '/tmp'",
  "restore_command = 'false'",
  "recovery_target_timeline = 'current'",
  'hot_standby = off',
  'archive_mode = off',
  noWorkers,
  'autovacuum = off',
  'fsync = off',
  'huge_pages = off',
  'shared_buffers = 64MB',
  'min_wal_size = 2GB',
  'max_wal_size = 2GB',
  "statement_timeout = '5min'",
  "log_line_prefix = '%e '",
];

/** Shell lines that prepare the unpacked backup in the working directory for a recovery with these settings. */
export const closeServerLines = `rm -f standby.signal backup_manifest postgresql.conf postgresql.auto.conf pg_hba.conf pg_ident.conf
cat >postgresql.conf <<END
${settings.join('\n')}
max_prepared_transactions = $(pg_controldata | sed -n 's/^max_prepared_xacts setting: *//p')
END
echo 'local all all trust' >pg_hba.conf
: >pg_ident.conf
: >recovery.signal`;

export const copyVariables = `export LC_ALL=C PGDATA=${copyFolder} PGHOST=/tmp PGPORT=5432 PGDATABASE=postgres
unset PGOPTIONS PGSERVICE PGHOSTADDR`;

/** Shell lines that start the server, and wait until its recovery has ended. They print the WAL file at which it is. */
export const startServerLines = `: >/tmp/server.log
nice postgres </dev/null >>/tmp/server.log 2>&1 &
server=$!
has_ended() { grep -q -E 'ready to accept|shutdown at recovery target' /tmp/server.log; }
until has_ended; do
  kill -0 $server 2>/dev/null || has_ended || { grep -E 'PANIC:|FATAL:|ERROR: \\[|by signal' /tmp/server.log >&2 || tail -n 1 /tmp/server.log >&2; exit 1; }
  grep -ahos 'recovering [0-9A-F][0-9A-F]*' /proc/[0-9]*/cmdline
  sleep 0.3
done`;

/** The status of `ask_databases` if a database is invalid. The cluster itself had it so, which is no damage of the copy. */
export const invalidStatus = 2;

/** A shell function that connects to every database, and prints `answered DATABASES TABLES`. Templates are asked too, but not counted. */
export const askDatabasesFunction = `ask_databases() {
  invalid=$(psql -XAtc "select string_agg(quote_ident(datname), ' and ') from pg_catalog.pg_database where datconnlimit = -2") || return 1
  [ -z "$invalid" ] || { echo "the database $invalid is invalid, because a DROP DATABASE had begun" >&2; return ${invalidStatus}; }
  psql -XAt0 -c 'select datname from pg_catalog.pg_database where datallowconn' >/tmp/databases || return 1
  count='select count(*) from pg_catalog.pg_stat_user_tables having not (select datistemplate from pg_catalog.pg_database where datname = current_database())'
  xargs -0 -I '{}' env 'PGDATABASE={}' psql -XAtc "$count" </tmp/databases >/tmp/tables || return 1
  awk '{ tables += $1 } END { print "answered", NR, tables }' /tmp/tables
}`;
