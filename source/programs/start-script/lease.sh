# The lease of a primary. The monitor lets a new primary accept writes as soon as it has ended (monitor/guard/lease.sql), so an isolated primary stops
# PostgreSQL at that time. A primary that has only lost the monitor gives the lease back, and pg_autoctl's own timeouts apply again.
# Times are hundredths of a second. The files are in memory, so a disk that is full or stalls holds nothing up.
lease_files=/dev/shm/pgaf-lease

read_clock() {
  read -r now _ </proc/uptime
  now=${now%.*}${now#*.}
}

# A number in pg_autoctl's state file (KeeperStateData in state.h).
state_number() { od -An -tu4 "-j$1" -N4 "$state_file" | tr -d ' '; }

# One psql stays connected, and reads its statements from a pipe. It ends when this process does.
open_lease_session() {
  rm -f "$lease_files.pipe" && mkfifo "$lease_files.pipe" || return
  exec 3<>"$lease_files.pipe"
  (
    find_monitor
    export PGAPPNAME="${LEASE_SESSION}$PGAF_NAME" PGCONNECT_TIMEOUT=2 PGOPTIONS='-c tcp_keepalives_idle=30 -c tcp_keepalives_interval=5'
    exec psql "postgresql://autoctl_node@$PGAF_MONITOR" -X -A -t -q -w -F ' ' -v ON_ERROR_STOP=1 \
      -v "me=$PGAF_NAME" -v "formation=$PGAF_FORMATION" <"$lease_files.pipe" 3>&-
  ) &
  session=$! is_asking='' is_confirmed=''
  printf '%s\n' "select count(*) = 0 as lacks from pg_proc where proname = 'renew_lease' \\gset" '\if :lacks \\ \quit \\ \endif' >&3
}

ask_for_lease() {
  kill -0 "$session" || open_lease_session || return
  [ -z "$is_asking" ] || return 0
  is_asking=yes
  printf '%s\n' "select $now, pgaf.renew_lease(:'formation', :'me', ${is_confirmed:-null} * $((now - since)) * interval '10 ms') \\g $lease_files.answer" >&3
}

# A lease counts from the question. A late answer cannot begin one, because there would be no time to give it back.
read_lease_answer() {
  read -r asked_at granted <"$lease_files.answer" && [ "$asked_at" != "$answered" ] || return 0
  answered=$asked_at is_asking='' is_confirmed=''
  [ -n "$granted" ] && { [ "$length" -gt 0 ] || [ $((now - asked_at)) -lt 300 ]; } || return 0
  since=$asked_at length=$((granted * 100)) is_confirmed=1
}

# Writes a little WAL, and notes when a standby has it. If WAL stalls, it notes when a standby is still connected and another VM answers.
look_for_standbys() {
  mark=
  until [ "$mark" = received ]; do
    found=$(
      timeout 1.5 psql -p "$PGAF_PORT" -d postgres -X -A -t -q -w -v ON_ERROR_STOP=1 -v "mark=$mark" <<'SQL'
-- include ./lease-standbys.sql
SQL
    ) || sleep 0.2
    case $found in received) mark=$found && continue ;; none) rm -f "$lease_files.reached" && continue ;; */*) mark=$found ;; esac
    ask_other_nodes | while read -r answers; do no_vm_answers || { read_clock && echo "$now" >"$lease_files.reached"; }; done
  done
  : >"$lease_files.received"
}

end_search() {
  [ -z "$search" ] || { kill "$search" && wait "$search"; }
  search=
}

# pg_autoctl stores the second in which it began its last report that had an answer.
has_reported_since_overdue() { [ "$(state_number 48)" -gt $(($(date +%s) - (now - since - ${LEASE_OVERDUE}00) / 100)) ]; }

reaches_standby() { read -r reached <"$lease_files.reached" && [ $((now - reached)) -lt 450 ]; }

# Byte 4 of pg_autoctl.pg keeps pg_autoctl from restarting PostgreSQL. pg_autoctl resets it when the monitor confirms the goal state `primary`.
stop_isolated_primary() {
  postgres_is_ready && read -r postmaster <"$PGDATA/postmaster.pid" && kill -INT "$postmaster"
  has_served=$?
  printf '\001' | dd of="/tmp/pg_autoctl$PGDATA/pg_autoctl.pg" bs=1 seek=4 conv=notrunc
  code=expired-lease
  [ $has_served != 0 ] || report "the monitor has not renewed the lease of this primary for $((length / 100)) s, and no standby answers: PostgreSQL stops"
}

# Fails when the lease is over. After a pause of this VM, the search gets a second. The state 3 is `primary`, the only one that pg_autoctl stops too.
follow_overdue_lease() {
  if [ -z "$search" ]; then
    rm -f "$lease_files.received" "$lease_files.reached"
    look_for_standbys 3>&- &
    search=$! searches_since=$now
  fi
  [ ! -e "$lease_files.received" ] || return
  [ $((now - since)) -ge "$length" ] && [ $((now - searches_since)) -ge 100 ] || return 0
  ! has_reported_since_overdue && [ "$(state_number 56)" = 3 ] || return
  reaches_standby || { stop_isolated_primary; false; }
}

# A new process continues with the lease of one that was killed.
hold_lease() {
  session=none search='' answered=''
  read -r since length <"$lease_files.held" || since=0 length=0
  until [ -e "$PGDATA/standby.signal" ] || [ ! -e "$state_file" ]; do
    read_clock
    read_lease_answer
    if [ "$length" -gt 0 ] && [ $((now - since)) -ge ${LEASE_OVERDUE}00 ]; then
      follow_overdue_lease || { length=0 is_confirmed='' && end_search; }
    else
      end_search
    fi
    echo "$since $length" >"$lease_files.held"
    ask_for_lease
    if [ -n "$search" ]; then sleep 0.1; elif [ "$length" -gt 0 ]; then sleep 0.5; else sleep 1; fi
  done
  end_search
  rm -f "$lease_files.held"
}

wake_nodes() {
  PGAPPNAME='pgaf wake nodes' psql -X -q -w -v ON_ERROR_STOP=1 -p "$PGAF_PORT" -d pg_auto_failover <<'SQL'
select count(*) > 0 as exists from pg_proc where proname = 'wake_nodes' \gset
\if :exists
call pgaf.wake_nodes() \watch 0.01
\endif
SQL
}

# These run beside pg_autoctl for as long as the container does.
accompany() {
  while :; do
    if [ "$PGAF_ROLE" = monitor ]; then
      if postgres_is_ready; then wake_nodes; fi
      sleep 5
    elif [ -e "$PGDATA/standby.signal" ] || ! postgres_is_ready || (hold_lease); then
      sleep 2
    else
      sleep 0.1
    fi
  done
}

# After `pg_ctl promote`, pg_autoctl sleeps for a second, which a signal ends. It then reloads its configuration, which is harmless in the state 11,
# `prepare_promotion`.
wake_after_promotion() {
  [ "${PGAF_REPAIRS:-on}" != off ] && [ "$(state_number 56)" = 11 ] || return 0
  left=100
  until [ $((left -= 1)) -eq 0 ]; do
    sleep 0.03
    [ -e "$PGDATA/standby.signal" ] || [ "$(ask_own_node -c 'select pg_is_in_recovery()')" != f ] || { kill -HUP "$1" && return; }
  done
}
