. ../../readings/find-keeper.sh

# pg_autoctl ends when its service node-active starts without an answer of the monitor, as during an election.
is_at_rest() {
  answer=$(
    ask_about_me <<'SQL'
-- include ./at-rest.sql
SQL
  )
  [ "$answer" = t ] && postgres_is_ready
}

# In other versions, the same signal puts the node into maintenance, or does what nobody has tried.
restarts_on_signal() {
  pg_autoctl version | grep -qxE "pg_autoctl extension version (${RESTARTING_VERSIONS})"
}

# A pg_autoctl that starts before PostgreSQL remembers the timeline, and reports it whenever PostgreSQL is down. After a failover that timeline is old,
# and the next election can get stuck.
remembers_timeline() {
  [ ! -e "${RESTART_NOTES}node-active" ] && find_keeper && [ "$origin" = started ] && restarts_on_signal && is_at_rest
}

# pg_autoctl then rewrites its pidfile. In a container from before revision 8, `pg_autoctl status` runs next, and must not find that file empty.
restart_service() {
  kill "$1" || return
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    sleep 0.3
    if awk -v "old=$1" '$1 == old && NF == 2 {stays = 1} END {exit stays || NR == 0}' "$pidfile"; then break; fi
  done
}

# One restart of the service node-active beside the running PostgreSQL makes it forget the timeline for good.
forget_timeline() {
  date +%s >>"${RESTART_NOTES}node-active" && restart_service "$reporter" &&
    report 'pg_autoctl restarts its service node-active once, so that it reports no old timeline; PostgreSQL keeps running'
}

newest_timeline() {
  echo $((0x$(printf '%s\n' /00000001.history "$PGDATA"/pg_wal/*.history | sed -n 's|.*/\([0-9A-F]\{8\}\)\.history$|\1|p' | tail -n 1)))
}

# In other states, the data may be half copied or half rewound.
is_standby_with_old_timeline() {
  [ -f "$PGDATA/standby.signal" ] && [ "$(timeline)" -lt "$(newest_timeline)" ] 2>/dev/null &&
    kept current_role | grep -qxE 'secondary|catchingup|report_lsn'
}

replay_has_ended() {
  kill -0 $postgres 2>/dev/null || return 0
  echo "select wait_event from pg_stat_activity where backend_type = 'startup'" |
    PGCONNECT_TIMEOUT=3 psql -X -A -t -q -w -p "$PGAF_PORT" -d postgres 2>/dev/null | grep -q '^Recovery'
}

# pg_autoctl reports the timeline of the last restartpoint. That is the old one if a standby crashes within minutes of a failover, and an election
# would then misjudge its WAL. So Postgres first replays its own WAL, with no clients and no primary. Its stop writes a restartpoint.
record_timeline() {
  report 'Postgres replays its WAL first, so that pg_autoctl reports no old timeline'
  start_postgres -h '' -c primary_conninfo= -c restore_command=
  limit=$(($(seconds) + 60))
  until replay_has_ended || [ "$(seconds)" -ge $limit ]; do
    pause
    if find_recovery && worker_is_awake; then limit=$(($(seconds) + 60)); fi
  done
  kill -0 $postgres 2>/dev/null
  set -- $?
  stop_postgres
  [ "$1" = 0 ] || echo 'PostgreSQL has ended during the replay; see startup.log in PGDATA' >&2
  return "$1"
}
