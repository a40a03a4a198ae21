# Starts the server of a rehearsal in the directory `server`. $1 is its superuser, and standard input has further settings.
set -e
initdb --pgdata=server --username="$1" --auth=trust --no-sync --encoding=UTF8 --locale=C >/dev/null
cat - >>server/postgresql.conf
# Without background workers, no job or subscription of the dump runs.
cat >>server/postgresql.conf <<END
listen_addresses = ''
unix_socket_directories = '$PWD'
port = 5432
max_worker_processes = 0
max_wal_senders = 0
wal_level = minimal
fsync = off
full_page_writes = off
autovacuum = off
max_connections = 20
max_locks_per_transaction = 4096
max_wal_size = 256MB
log_min_messages = fatal
END
pg_ctl --pgdata=server --log=server.log --wait start >/dev/null 2>&1 || { cat server.log >&2; exit 1; }
