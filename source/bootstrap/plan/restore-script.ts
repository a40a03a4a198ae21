import {unpackFunction} from '../../backup/send-backup.ts';

/** A file beside PGDATA that says of which backup it was made. */
export const restoredFromFile = 'restored-from';

/**
 * Settings that belong to the old cluster. A new one would wait for its standbys, follow its primary, or write into its archive. What the configuration
 * says of them is set again by the bootstrap.
 */
const foreignSettings =
  'synchronous_standby_names|default_transaction_read_only|primary_conninfo|primary_slot_name|restore_command|recovery_[a-z_]+|' +
  'archive_(mode|command|library|cleanup_command)';

/** The lines that initdb writes into pg_hba.conf. pg_autoctl and the bootstrap add theirs, and the bootstrap then requires passwords on loopback. */
const firstHbaLines = ['all', 'replication'].flatMap(database => [
  `local ${database} all trust`,
  `host ${database} all 127.0.0.1/32 trust`,
  `host ${database} all ::1/128 trust`,
]);

/** For the start in which PostgreSQL only replays the WAL: nobody connects, nothing leaves the container, and it fits into little memory. */
const recoverySettings = [
  "listen_addresses=''",
  'unix_socket_directories=/tmp',
  "restore_command='false'",
  'recovery_target_timeline=current',
  'hot_standby=off',
  'archive_mode=off',
  'ssl=off',
  'shared_buffers=128MB',
  'logging_collector=off',
  'log_destination=stderr',
];

/**
 * Makes PGDATA out of a backup on standard input, after statements in SQL. Its arguments: the backup, the major version of its PostgreSQL, the bytes of
 * the statements and of the first file. PGDATA gets its name as the last thing, so an interrupted restore leaves none. PostgreSQL ends the recovery with
 * a timeline of its own, which tells the new cluster's WAL from the old one's.
 */
export const restoreScript = `
set -eu
umask 077
unset PGUSER PGHOST PGPORT PGDATABASE
${unpackFunction}
fail() { echo "$1" >&2; exit 1; }
[ ! -e "$PGDATA/PG_VERSION" ] || fail "there is data in $PGDATA already"
image=$(postgres --version | sed 's/[^0-9]*\\([0-9]*\\).*/\\1/')
[ "$image" = "$2" ] || fail "the backup is of PostgreSQL $2, the image has PostgreSQL $image"
echo "$1" >"$HOME/${restoredFromFile}"
new="$PGDATA.restoring"
rm -rf "$new"
sql=$(head -c "$3")
unpack "$new" "$4" || fail 'the backup could not be unpacked'
pg_verifybackup --quiet "$new" || fail 'pg_verifybackup found a fault in the backup'
cd "$new"
sed -i -E '/^(${foreignSettings}) *=/d' postgresql.auto.conf
[ ! -f postgresql-auto-failover-standby.conf ] || : >postgresql-auto-failover-standby.conf
mv pg_hba.conf pg_hba.conf.restored
printf '%s\\n' ${firstHbaLines.map(line => `'${line}'`).join(' ')} >pg_hba.conf
rm -f standby.signal backup_manifest
[ "$(postgres -D "$new" -C archive_mode)" = off ] || echo "archive_mode = 'off'" >>postgresql.auto.conf
: >recovery.signal
postgres -D "$new" -p 5432 ${recoverySettings.map(each => `-c ${each}`).join(' ')} >&2 &
server=$!
until pg_isready --quiet -h /tmp -p 5432; do
  kill -0 $server 2>/dev/null || fail 'PostgreSQL did not start with the backup'
  sleep 0.5
done
printf %s "$sql" | psql -X -q -v ON_ERROR_STOP=1 -h /tmp -p 5432 -d postgres >&2
kill -INT $server
wait $server
mv "$new" "$PGDATA"
`.trim();
