#!/bin/sh
# Starts HAProxy, and asks every node twice a second what it is. router.lua reads the answers. This file is ${SIGNATURE}.
state=${PGAF_STATE:-/tmp}
PATH=$PATH:/usr/sbin:/usr/local/sbin

knows_primary() {
  { IFS='|' read -r _ writes _ <"$state/status"; } 2>/dev/null && [ -n "$writes" ]
}

# "router.sh wait" ends when the router knows the primary, and its pool runs.
if [ "$1" = wait ]; then
  left=120
  until knows_primary; do
    left=$((left - 1))
    [ "$left" -gt 0 ] || { echo "the router finds no primary: $(cut -d '|' -f 4 "$state/status")" >&2; exit 1; }
    sleep 0.5
  done
  while grep -Eq '[|](starting|down)[|]' "$state/status"; do
    left=$((left - 1))
    [ "$left" -gt 0 ] || { echo "the pool does not start: the log of the router says why" >&2; exit 1; }
    sleep 0.5
  done
  exit 0
fi

question="select 'answer', system_identifier,
  case when pg_is_in_recovery() then 'standby' when current_setting('transaction_read_only')::bool then 'read-only' else 'primary' end,
  case when pg_is_in_recovery() then greatest((pg_control_checkpoint()).timeline_id, (pg_control_recovery()).min_recovery_end_timeline)
    else ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int end,
  case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end - '0/0',
  case when pg_is_in_recovery() then (select count(pid) from pg_stat_wal_receiver) else (select count(*) from pg_stat_get_wal_senders()) end,
  current_setting('synchronous_standby_names') <> '',
  case when pg_is_in_recovery() then '' else ${SIGNAL_QUERY} end
from pg_control_system()"
connection="application_name=${CHECK_NAME} connect_timeout=3 tcp_user_timeout=3000 keepalives_idle=2 keepalives_interval=1 target_session_attrs=any"

# The time is that since the boot, which never jumps. The last bar shows that the line is complete.
note() {
  read -r now _ </proc/uptime
  printf '%s|%s|\n' "$now" "$2" >"$state/node-$1"
}

# Notes the lines of one psql. The exit status says why it has ended.
listen() {
  problem='' answered=''
  while read -r line; do
    case $line in
      answer\|*) note "$1" "$line"; answered=yes ;;
      *) problem=${problem:-$line} ;;
    esac
  done
  [ -z "$answered" ] || return 0
  problem=${problem##*failed: }
  case $problem in
    *'too many '*|*'slots are reserved'*) note "$1" "full|$problem"; return 1 ;;
    *password*|*authentication*|*pg_hba*|*'does not exist'*|*'permission denied'*) note "$1" "refused|$problem"; return 2 ;;
    *FATAL*|*ERROR*) note "$1" "silent|$problem"; return 3 ;;
    *) note "$1" "silent|$problem"; return 4 ;;
  esac
}

# Looks a name up before each connection, and notes the address for router.lua. So the clients go where the check goes.
# While the name does not resolve, its last address stays. Fails if it has never had one.
resolve() {
  case $2 in *:*) return 0 ;; *[!0-9.]*) ;; *) return 0 ;; esac
  found=$(getent ahosts "$2" 2>/dev/null)
  case $? in
    0) export PGHOSTADDR="${found%% *}"; echo "$PGHOSTADDR|" >"$state/address-$1" ;;
    2) [ -n "$PGHOSTADDR" ] ;;
  esac
}

# pg_autoctl restarts every node when it changes the primary. So a session that begins while clients wait asks more often, for 10 s.
# The server times those questions, because a process for each pause would slow the failover.
questions() {
  echo "prepare question as $question;"
  left=20
  while [ $((left -= 1)) -gt 0 ] && { [ -s "$state/change" ] || ! knows_primary; }; do
    for _ in 1 2 3 4 5; do echo 'execute question; select from pg_sleep(0.1);'; done
    sleep 0.5
  done
  printf '%s\n' 'execute question \watch 0.5'
}

# PostgreSQL logs each login that it refuses, so those are repeated seldom. A server that starts is asked often, but not for long.
# A promotion comes at least half a second after a start, and more logins than these would take its CPU time.
pause() {
  if [ $((refusals += 1)) -gt 40 ]; then sleep "$1"; elif knows_primary; then sleep 0.5; else sleep 0.3; fi
}

ask() {
  refusals=0
  while :; do
    resolve "$1" "$2" || { note "$1" "silent|the name $2 does not resolve"; sleep 1; continue; }
    questions | psql -XAtqw -v ON_ERROR_STOP=1 -h "$2" -p "$3" -d "$connection" 2>&1 | listen "$1"
    ending=$?
    # A server that was off for long and now starts is asked often again.
    [ "$ending" = "$before" ] || refusals=0
    before=$ending
    case $ending in
      0) ;;
      1) sleep 2 ;;
      2) sleep 15 ;;
      3) pause 3 ;;
      *) pause 0.5 ;;
    esac
  done
}

for node in $PGAF_NODES; do
  place=${node#*=}
  ask "${node%%=*}" "${place%:*}" "${place##*:}" &
done
[ -z "$PGAF_POOL_PORT" ] || sh "$(dirname "$0")/pool.sh" &
trap 'exit 0' TERM INT
haproxy -db -f "$(dirname "$0")/haproxy.cfg" &
wait $!
