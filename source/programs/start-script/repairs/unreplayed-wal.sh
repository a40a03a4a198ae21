# A commit is acknowledged once a standby has received it. For an election pg_autoctl restarts that standby, which then reports only what it has replayed, so
# a standby without the commit could win. Right after it has asked for that restart, pg_autoctl runs `pg_ctl status`. The wrapper holds this call up.
# It does so too when a standby turns to the winner. pg_autoctl would restart it every second until it has reached the new timeline, and a restart in
# the first WAL file of that timeline leaves a PostgreSQL that never starts again.

has_upstream() { grep -qs 'host=' "$PGDATA/postgresql-auto-failover-standby.conf"; }

# Byte 4 of pg_autoctl.pg says what pg_autoctl wants of PostgreSQL: 2 and 3 mean that it runs (KeeperStatePostgres in state.h).
starts_in_failover() {
  [ -f "$PGDATA/standby.signal" ] && { ! has_upstream || is_in_election; } &&
    od -An -tu1 -j4 -N1 "/tmp/pg_autoctl$PGDATA/pg_autoctl.pg" | grep -qw '[23]'
}

# The restart has ended every report on this standby. One that has connected again must not hold up the failover.
replay_state() {
  postgres_is_ready && PGCONNECT_TIMEOUT=3 psql -X -A -t -q -w -p "$PGAF_PORT" -d postgres -v ON_ERROR_STOP=1 -v "must_report=$must_report" 2>/dev/null <<'SQL'
-- include ./replay-state.sql
SQL
}

# The position of the last complete record in pg_wal. The search begins one file before the last position that the monitor has heard of.
last_record() {
  from=$(
    ask_about_me <<'SQL'
select reportedlsn - least(reportedlsn - '0/1000000', 16777216) from pgautofailover.node where formationid = :'formation' and nodename = :'me'
SQL
  ) && pg_waldump --path "$PGDATA/pg_wal" --timeline "$1" --start "$from" | sed -n '$s/.* lsn: \([0-9A-F/]*\), prev .*/\1/p'
}

election_can_go_on() {
  newest=$(newest_timeline)
  : "${last:=$(last_record "$newest")}"
  ask_about_me -v "timeline=$newest" -v "last=$last" <<'SQL' | grep -qx t
-- include ./election-can-go-on.sql
SQL
}

has_new_order() {
  ask_about_me <<'SQL' | grep -qx t
select goalstate not in ('secondary', 'fast_forward') from pgautofailover.node where formationid = :'formation' and nodename = :'me'
SQL
}

postmaster_runs() { [ -d "/proc/$(sed -n 1p "$PGDATA/postmaster.pid" 2>/dev/null || echo none)" ]; }

election_is_over() {
  ask_about_me <<'SQL' | grep -qx t
-- include ./election-is-over.sql
SQL
}

# After this call pg_autoctl waits 10 s itself, and reports whatever a PostgreSQL that starts then has replayed. So it learns of a PostgreSQL that does not
# start only when no election needs its report. Until then the monitor treats this node as lost, and pg_autoctl logs why each start has failed.
may_give_up() {
  has_upstream || election_is_over || {
    [ -n "$said" ] || say 'ERROR: PostgreSQL does not start, and the election needs its WAL: see startup.log in PGDATA'
    said=yes
    return 1
  }
}

# A PostgreSQL without a source gets no further WAL, so one wait is enough for it. pg_autoctl calls the wrapper several times on the way to a promotion.
may_have_unreplayed_wal() {
  if has_upstream; then rm -f /tmp/pgaf-replayed; fi
  ! { postgres_is_ready && cmp -s /tmp/pgaf-replayed "$PGDATA/postmaster.pid"; }
}

await_replay() {
  began=$(seconds) seen=$began asked=$((began + 1)) last='' answer='' said='' must_report=true may_stop=election_can_go_on
  if has_upstream; then must_report=false may_stop=has_new_order; fi
  until [ "$answer" = ended ]; do
    sleep 0.05
    replaying=$(cat "$PGDATA/postmaster.pid" 2>/dev/null)
    answer=$(replay_state)
    now=$(seconds)
    [ -z "$answer" ] || seen=$now
    [ "$answer" != ended ] && [ "$now" -gt "$asked" ] || continue
    asked=$now
    if [ -n "$answer" ]; then
      if "$may_stop"; then return 0; fi
    elif [ $((now - seen)) -ge 15 ] && ! postmaster_runs && may_give_up; then
      return 0
    fi
    sleep 0.3
  done
  "$must_report" || return 0
  echo "$replaying" >/tmp/pgaf-replayed
  [ $((now - began)) -gt 2 ] || return 0
  report "the election has waited $((now - began)) s until this standby had replayed all WAL that it had received"
}
