# The monitor chooses by priority first, and the winner then fetches the WAL that it lacks. If that WAL was removed, the election never ends.

# Only a standby that is far behind asks the other one, which may just be restarting. In the state 11, `prepare_promotion`, it has won already.
would_win_without_wal() {
  ! has_upstream && [ "$(state_number 56)" != 11 ] || return 1
  rival=$(
    ask_about_me -F ' ' <<'SQL'
-- include ./rival.sql
SQL
  )
  [ -n "$rival" ] && position=$(echo 'select pg_last_wal_replay_lsn()' | ask_own_node) || return 1
  set -- $rival
  limit=$(($(seconds) + 20))
  until answer=$(
    PGCONNECT_TIMEOUT=2 timeout 10 psql -w -d "$(node_login "$1" "$2")" -X -A -t -q -v ON_ERROR_STOP=1 -v "position=$position" <<'SQL'
select min(('x' || substr(name, 9, 8))::bit(32)::bigint * 4294967296::numeric
         + ('x' || substr(name, 17))::bit(32)::bigint * pg_size_bytes(current_setting('wal_segment_size'))) > :'position'::pg_lsn - '0/0'
  from pg_ls_dir('pg_wal') name where name ~ '^[0-9A-F]{24}$'
SQL
  ); do
    [ "$(seconds)" -lt "$limit" ] || return 1
    sleep 0.3
  done
  [ "$answer" = t ]
}

# A reclone registers the node again, with its configured priority.
decline_election() {
  ask_about_me -v ON_ERROR_STOP=1 >/dev/null <<'SQL' &&
select pgautofailover.set_node_candidate_priority(:'formation', :'me', 0)
SQL
    report 'this standby needs WAL that was removed: its candidate priority is 0 until its reclone'
}

# The winner fetches through its slot on this standby. From version 18 on, PostgreSQL refuses a lost slot even if it still has the WAL.
refuses_lost_slots() { ! has_upstream && [ "$(cat "$PGDATA/PG_VERSION")" -ge 18 ] && postgres_is_ready; }

renew_lost_slots() {
  slots=$(
    ask_own_node <<'SQL'
-- include ./renew-lost-slots.sql
SQL
  ) || return
  for slot in $slots; do report "the lost slot $slot was created again, so that its node can fetch WAL from this one"; done
}
