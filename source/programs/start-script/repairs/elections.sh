ask_own_monitor() {
  PGCONNECT_TIMEOUT=2 PGOPTIONS='-c statement_timeout=2s -c idle_in_transaction_session_timeout=2s' \
    psql -X -A -t -q -w -v ON_ERROR_STOP=1 -p "$PGAF_PORT" -d pg_auto_failover "$@"
}

# The lock keeps a report from undoing the change. The statement repeats its test under that lock, and prints what it has changed.
change_nodes() {
  changes=$(ask_own_monitor --single-transaction -c 'lock table pgautofailover.node' -f -) || return
  [ -z "$changes" ] || echo "$changes" | while read -r change; do report "$change"; done
}

has_shifted_priority() {
  ask_own_monitor <<'SQL' | grep -q .
-- include ./shifted-priority.sql
SQL
}

restore_priority() {
  change_nodes <<'SQL'
-- include ./restore-priority.sql
SQL
}

has_lagging_standbys() {
  ask_own_monitor <<'SQL' | grep -q .
-- include ./lagging-standbys.sql
SQL
}

disregard_lag() {
  change_nodes <<'SQL'
-- include ./disregard-lag.sql
SQL
}
