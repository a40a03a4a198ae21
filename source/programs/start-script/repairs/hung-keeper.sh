. ../../readings/find-stall.sh

# A standby in another state may be on its way to become the primary.
only_follows() {
  [ -f "$PGDATA/standby.signal" ] && postgres_is_ready &&
    timeout -s KILL 2 pg_autoctl show file --state --contents --json | grep -qE '"current_role": *"(secondary|catchingup)"'
}

# On a full or read-only disk pg_autoctl cannot write its state, and a restart would not help. Only a scratch file shows that for certain.
can_write_state() {
  head -c 8192 /dev/zero >"$state.pgaf"
  set -- $?
  rm -f "$state.pgaf"
  return "$1"
}

keeper_is_to_blame() {
  answer=$(
    ask_about_me <<'SQL'
-- include ./keeper-is-to-blame.sql
SQL
  )
  [ "$answer" = t ]
}

# A winner that cannot connect for its fetch only logs that, and then waits for ever without a source (standby_fetch_missing_wal in primary_standby.c).
fetches_without_source() {
  is_in_election && ! has_upstream && ask_about_me <<'SQL' | grep -qx fast_forward
select goalstate from pgautofailover.node where formationid = :'formation' and nodename = :'me'
SQL
}

# A running PostgreSQL counts only if it is a plain standby, cannot stop, or has no source for its fetch.
is_hung() {
  find_stall
  case $stall in zombie | shutdown) return 0 ;; esac
  [ "$stall" = idle ] && [ "$PGAF_ROLE" = node ] && [ ! -f "$unfinished" ] || return 1
  if fetches_without_source; then
    stall='its fetch of WAL has no source'
    can_write_state
    return
  fi
  ! echo "$processes" | grep -q '^(post[a-z]*) [^Z]' || only_follows || return 1
  keeper_is_to_blame && can_write_state
}

# Counts the checks in a row in which pg_autoctl hangs.
stays_hung() {
  is_hung || {
    rm -f /tmp/pgaf-hangs
    return 1
  }
  echo >>/tmp/pgaf-hangs
  case $stall in idle) checks=5 ;; *) checks=2 ;; esac
  [ "$(wc -l </tmp/pgaf-hangs)" -ge $checks ]
}

# Docker restarts no container for being unhealthy, but one that has ended.
end_hung_container() {
  report "pg_autoctl hangs ($stall), and this server accepts no writes: the container restarts"
  kill -CONT 1 && kill -TERM 1 || return
  # Process 1 must have seen the signal first, or it would start its services again.
  sleep 1
  kill -KILL -1 || :
}
