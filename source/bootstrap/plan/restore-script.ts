import {fetchFunction} from '../../backup/archive/recovery.ts';
import {askDatabasesFunction, noWorkers} from '../../backup/check/closed-server.ts';
import {unpackFunction} from '../../backup/unpack-function.ts';
import {noteParameter} from '../../cluster/readings/notes/cluster-note.ts';
import {silenceParameter} from '../../cluster/readings/notes/silence.ts';
import {programText} from '../../programs/program-text.ts';
import {keptRejectsCommand} from '../files/pg-hba.ts';

/** A file beside PGDATA that names the backup from which the data was restored. */
export const restoredFromFile = 'restored-from';

/** With this variable, a restore disables the subscriptions, the jobs of pg_cron and the foreign servers. */
export const copyVariable = 'PGAF_IS_COPY';

/** A file beside PGDATA with the statements that enable them again. */
export const disabledFile = 'disabled.sql';

/** A file in PGDATA with the pg_hba.conf of the backup. */
export const restoredHbaFile = 'pg_hba.conf.restored';

/** With these words a restore reports a database that does not answer. It keeps the data, so that one lost database cannot hold up all others. */
export const unansweredText = 'the data is restored, but';
export const missingExtensionText = `${unansweredText} the image lacks its extension`;

/**
 * The settings of the old cluster that a restore removes. With them, the new cluster would wait for the old standbys, follow the old primary, or write
 * into the old archive. The bootstrap later sets the configured ones again.
 */
const foreignSettings =
  'synchronous_standby_names|default_transaction_read_only|primary_conninfo|primary_slot_name|restore_command|recovery_[a-z_]+|' +
  `archive_(mode|command|library|cleanup_command)|${noteParameter}|${silenceParameter}`;

/** The lines that initdb writes into pg_hba.conf. pg_autoctl and the bootstrap add theirs, and the bootstrap then requires passwords on loopback. */
const firstHbaLines = ['all', 'replication'].flatMap(database => [
  `local ${database} all trust`,
  `host ${database} all 127.0.0.1/32 trust`,
  `host ${database} all ::1/128 trust`,
]);

/** The settings while PostgreSQL replays the backup's WAL: nobody can connect, nothing leaves the container, no job runs, and little memory is used. */
const recoverySettings = [
  "listen_addresses=''",
  'unix_socket_directories=/tmp',
  'hot_standby=off',
  'archive_mode=off',
  noWorkers,
  'ssl=off',
  'shared_buffers=128MB',
  'logging_collector=off',
  'log_destination=stderr',
];

const lackingQuery =
  'select extname from pg_catalog.pg_extension except select name from pg_catalog.pg_available_extensions';

/**
 * Creates PGDATA from a backup. Standard input carries SQL statements. Arguments: the backup's id, its PostgreSQL major version, and
 * the size of the statements. The folder is renamed to PGDATA last, so an interrupted restore leaves no PGDATA. PostgreSQL
 * ends the recovery on a new timeline, which separates the new cluster's WAL from the old one's.
 */
function scriptWith({fetch, recovery}: {fetch: string; recovery: string}): string {
  return `
set -eu
umask 077
unset PGUSER PGHOST PGPORT PGDATABASE
fail() { echo "$1" >&2; exit 1; }
[ ! -e "$PGDATA/PG_VERSION" ] || fail "there is data in $PGDATA already"
image=$(postgres --version | sed 's/[^0-9]*\\([0-9]*\\).*/\\1/')
[ "$image" = "$2" ] || fail "the backup is of PostgreSQL $2, the image has PostgreSQL $image"
echo "$1" >"$HOME/${restoredFromFile}"
new="$PGDATA.restoring"
rm -rf "$new"
sql=$(head -c "$3")
${fetch}
cd "$new"
sed -i -E '/^(${foreignSettings}) *=/d' postgresql.auto.conf
[ ! -f postgresql-auto-failover-standby.conf ] || : >postgresql-auto-failover-standby.conf
mv pg_hba.conf ${restoredHbaFile}
printf '%s\\n' ${firstHbaLines.map(line => `'${line}'`).join(' ')} >pg_hba.conf
${keptRejectsCommand} <${restoredHbaFile} >>pg_hba.conf
rm -f standby.signal backup_manifest
[ "$(postgres -D "$new" -C archive_mode)" = off ] || echo "archive_mode = 'off'" >>postgresql.auto.conf
: >recovery.signal
postgres -D "$new" -p 5432 ${recoverySettings.map(each => `-c ${each}`).join(' ')} ${recovery} >&2 &
server=$!
until pg_isready --quiet -h /tmp -p 5432; do
  kill -0 $server 2>/dev/null || fail 'PostgreSQL did not start with the backup'
  sleep 0.5
done
printf %s "$sql" | psql -X -q -v ON_ERROR_STOP=1 -h /tmp -p 5432 -d postgres >&2
${askDatabasesFunction}
export PGHOST=/tmp PGPORT=5432 PGDATABASE=postgres
${programText('backup/disable-jobs.sh')}
[ -z "\${${copyVariable}:-}" ] || disable_jobs >"$HOME/${disabledFile}" || fail 'the subscriptions, the jobs of pg_cron and the foreign servers could not be disabled'
unanswered=
ask_databases >/dev/null 2>/tmp/errors || unanswered="${unansweredText} $(sed -n '1 { s/^psql: error: .*FATAL: *//; p; }' /tmp/errors)"
lacking=$(xargs -0 -I '{}' env 'PGDATABASE={}' psql -XAtc '${lackingQuery}' 2>/dev/null </tmp/databases) || :
[ -n "$unanswered" ] || [ -z "$lacking" ] ||
  unanswered="${missingExtensionText} $(echo "$lacking" | head -n 1)"
kill -INT $server
wait $server
mv "$new" "$PGDATA"
[ -z "$unanswered" ] || fail "$unanswered"
`.trim();
}

/** Standard input has the backup after the statements. The fourth argument is the size of its first file. */
export const restoreScript = scriptWith({
  fetch: `${unpackFunction}
unpack "$new" "$4" || fail 'the backup could not be unpacked'
pg_verifybackup --quiet "$new" || fail 'pg_verifybackup found a fault in the backup'`,
  recovery: "-c restore_command='false' -c recovery_target_timeline=current",
});

/** The further arguments are the stanza, the label of the backup, and the lines of the target. PostgreSQL refuses a target beside another one, even an empty one. */
export const archiveRestoreScript = scriptWith({
  fetch: `backrest() { pgbackrest --stanza="$stanza" --log-level-stderr=error "$@"; }
${fetchFunction}
export stanza="$4" new
mkdir "$new" && fetch "$new" "$5"
sed -i '/^recovery_target[a-z_]* *=/d' "$new/postgresql.conf"
target=$(echo "$6" | sed "s/^/-c /; s/ = /=/" | tr '\\n' ' ')
eval "set -- $target"`,
  recovery: `-c restore_command='pgbackrest --stanza="$stanza" --pg1-path="$new" archive-get %f %p' "$@"`,
});
