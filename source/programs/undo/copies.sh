# The copies of an undo in their temporary container. The first argument is one of these functions. /tmp/wal has the WAL of the node.
${COPY_VARIABLES}
later=${LATER_FOLDER}

# Runs a function on the copy from after the accident.
on_later() {
  export PGDATA=$later PGPORT=${LATER_PORT}
  "$@"
}

configure() { printf '%s\n' "$@" >>"$PGDATA/postgresql.conf"; }

start() {
${START_SERVER_LINES}
}

# The copies share the files, so neither may recycle one.
link_wal() {
  configure 'wal_recycle = off' "restore_command = 'false'"
  [ ! -d /tmp/wal ] || ln -f /tmp/wal/* "$PGDATA/pg_wal/"
}

# Prepares the unpacked backup for its replay.
prepare() {
  cd "$PGDATA" || exit
${CLOSE_SERVER_LINES}
}

# Replays the WAL up to a target at which the server shuts down.
replay() { link_wal && configure "$1" && start && wait "$server"; }

# Copies the data, so that the WAL up to the accident is replayed only once.
duplicate() {
  set -e
  mv "$PGDATA/pg_wal" /tmp/pg_wal
  nice cp -a "$PGDATA" $later
  cp -al /tmp/pg_wal $later/
  mv /tmp/pg_wal "$PGDATA/"
  [ -d /tmp/tablespaces ] || return 0
  nice cp -a /tmp/tablespaces /tmp/later-tablespaces
  for link in "$later"/pg_tblspc/*; do ln -sfn "/tmp/later-tablespaces/$(basename "$(readlink "$link")")" "$link"; done
}

# Arguments: the text of find-turns.awk, the first LSN, and its variables. /tmp/links has the name of each WAL file on timeline 1.
find_turns() {
  program=$1 first=$2
  shift 2
  mkdir /tmp/places /tmp/timeline && : >/tmp/others || exit
  while read -r file name; do ln -s "/tmp/wal/$file" "/tmp/timeline/$name" || exit; done </tmp/links
  nice pg_waldump --path /tmp/timeline --start "$first" -r Heap -r Heap2 -r Transaction -r Standby | nice -n 10 awk -v folder=/tmp/places "$@" "$program" /tmp/facts -
}

# Starts a hot standby whose WAL is blank from a file on, so that it replays only as far as it is fed. Arguments: that file, and the first feeding.
hold() {
  cd "$PGDATA" && link_wal || exit
  for file in pg_wal/????????????????????????; do
    [ $((0x${file#pg_wal/????????})) -ge $((0x${1#????????})) ] || continue
    bytes=$(wc -c <"$file") && rm "$file" && truncate -s "$bytes" "$file" || exit
  done
  cp postgresql.conf /tmp/held.conf && sh -c "$2" && : >standby.signal || exit
  configure "$(pg_controldata | sed -n 's/_per_xact/_per_transaction/; /prepared/d; s/^\(max_.*\) setting:/\1 =/p')" \
    "listen_addresses = '127.0.0.1'" 'hot_standby = on' "recovery_target_lsn = ''" "restore_command = ''" \
    'wal_retrieve_retry_interval = 2ms' 'max_standby_archive_delay = -1' 'recovery_prefetch = off'
  # After a transaction with many subtransactions, a standby may accept no connection here. It then keeps asking for more WAL.
  (
    while sleep 1 && [ -f standby.signal ] && ! grep -q 'ready to accept' /tmp/server.log; do
      [ "$(grep -c -E 'invalid (record|magic)' /tmp/server.log)" -lt 5000 ] || pg_ctl stop -m immediate || exit
    done
  ) </dev/null >/dev/null 2>&1 &
  start && configure 'log_min_messages = fatal' && kill -HUP "$server"
}

release() { pg_ctl stop --silent --timeout 3600 && rm "$PGDATA/standby.signal" && mv /tmp/held.conf "$PGDATA/postgresql.conf"; }

# Replays up to a target, and promotes the server: a paused replay would keep the locks of the open transaction. A DROP DATABASE may have begun.
# It listens on the loopback of a container without a network. Arguments: a superuser, and the target.
open() {
  link_wal && configure "$2" "listen_addresses = '127.0.0.1'" 'max_locks_per_transaction = 1024' && start || exit
  psql -Xq -U "$1" -d postgres -v own="$(id -un)" -v ON_ERROR_STOP=1 <<'END'
select format('create role %I', :'own') where to_regrole(quote_ident(:'own')) is null \gexec
alter role :"own" superuser login;
update pg_database set datconnlimit = -1 where datconnlimit = -2;
END
}

"$@"
