# Automatic repairs for faults of pg_auto_failover. Each has a code, a test that only reads, and an act that reports what it did.
. ./repairs/orphans.sh

. ./repairs/hung-keeper.sh

. ./repairs/elections.sh

. ./repairs/guard.sh

. ./repairs/recovery-target.sh

. ./repairs/standby-signal.sh

. ./repairs/missed-rewind.sh

. ./repairs/timeline.sh

. ./repairs/isolated-primary.sh

. ./repairs/unreplayed-wal.sh

. ./repairs/kept-commits.sh

. ./repairs/slot-limit.sh

. ./repairs/lost-wal.sh

# Arguments: the code, the test and the act. An act that fails is tried again in the next check, and reported only once.
# The guard is part of the monitor, so it is also installed while the repairs are off.
run_repair() {
  { [ "${PGAF_REPAIRS:-on}" != off ] || [ "$1" = guard ]; } && "$2" || return 0
  code=$1
  if "$3" 2>"/tmp/pgaf-errors-$code"; then
    rm -f "/tmp/pgaf-failed-$code"
  else
    report_failure_once "/tmp/pgaf-failed-$code" "$(head -n 1 "/tmp/pgaf-errors-$code")"
  fi
}

# A shell error, such as a word in place of a number, ends its shell. In a subshell, it cannot skip the later repairs and the fencing.
repair() {
  code=$1
  (run_repair "$@")
  case $? in 1 | 2) report_failure_once "/tmp/pgaf-broken-$code" 'a shell error has ended its script' ;; esac
}

report_failure_once() {
  [ ! -e "$1" ] || return 0
  touch "$1"
  say "ERROR: repair $code failed: $2"
  keep_for_alert failed
}

report() {
  say "repair $code: $*"
  keep_for_alert acted
}

# pgaf reads this file, which outlives the container. A full disk must not keep a repair from acting.
keep_for_alert() {
  echo "$(date +%s) $code $1" >>"$HOME/${REPAIR_RECORD}" && [ "$(wc -l <"$HOME/${REPAIR_RECORD}")" -gt 100 ] && sed -i 1,50d "$HOME/${REPAIR_RECORD}"
  return 0
}

# Without the timeouts, each check would leave a session on a monitor that stalls, or a psql here if the monitor is lost.
ask_about_me() {
  PGCONNECT_TIMEOUT=2 PGOPTIONS='-c statement_timeout=2s' timeout 10 \
    psql "postgresql://autoctl_node@$PGAF_MONITOR" -X -A -t -q -v "me=$PGAF_NAME" -v "formation=$PGAF_FORMATION" "$@"
}

# Until then, process 1 is this script.
pg_autoctl_has_started() { grep -qx pg_autoctl /proc/1/comm; }

postgres_is_ready() { grep -qs '^ready *$' "$PGDATA/postmaster.pid"; }

# These run in process 1 itself, which has to stop PostgreSQL when the container stops.
repair_before_start() {
  run_repair standby-signal lacks_restore_command keep_standby_signal
  run_repair standby-signal has_lost_standby_signal put_back_standby_signal
  run_repair missed-rewind has_missed_rewind return_to_demoted
  run_repair old-restartpoint is_standby_with_old_timeline record_timeline
}

# These run in a wrapper, while pg_autoctl waits.
repair_after_status() {
  starts_in_failover || return 0
  repair unreplayed-wal may_have_unreplayed_wal await_replay
  repair lost-wal would_win_without_wal decline_election
  repair lost-slot refuses_lost_slots renew_lost_slots
}

repair_before_postgres() {
  repair standby-signal has_lost_standby_signal put_back_standby_signal
}

repair_before_overwrite() {
  read_source_history "$@"
  repair kept-commits would_lose_commits keep_commits
  # The wrapper then fails, and pg_autoctl tries again.
  if [ -e /tmp/pgaf-failed-kept-commits ] && would_lose_unproven_commits; then return ${OVERWRITE_REFUSED}; fi
}

repair_in_health_check() {
  [ -f "$configuration" ] || return 0
  if pg_autoctl_has_started; then
    repair orphan-check has_orphan_checks end_orphan_checks
    repair orphan-session has_orphan_sessions end_orphan_sessions
    repair hung-keeper stays_hung end_hung_container
    if [ "$PGAF_ROLE" = monitor ]; then
      repair guard lacks_guard install_guard
      repair lagging-standbys has_lagging_standbys disregard_lag
      repair shifted-priority has_shifted_priority restore_priority
    fi
  fi
  [ "$PGAF_ROLE" = node ] && [ ! -f "$unfinished" ] || return 0
  reopen_to_clients
  repair kept-commits has_expired_commits delete_expired_commits
  repair slot-limit has_wrong_slot_limit set_slot_limit
  # With the repairs off, a raised limit still has to end.
  if [ "${PGAF_REPAIRS:-on}" = off ] && has_wrong_slot_limit; then code='slot-limit' && set_slot_limit; fi
  repair recovery-target allows_recovery_target override_recovery_target
  repair standby-signal lacks_restore_command keep_standby_signal
  pg_autoctl_has_started || return 0
  repair missed-rewind has_missed_rewind end_for_rewind
  repair stale-timeline remembers_timeline forget_timeline
}
