# A monitor that was created, rebuilt or restored has no election guard. A newer revision is left to `pgaf apply`.
lacks_guard() {
  ask_own_monitor 2>/dev/null <<'SQL' | grep -qx t
select not exists (select from pg_trigger where tgname = 'pgaf_guard')
  from pg_extension where extname = 'pgautofailover' and extversion in (${GUARDED_VERSIONS})
SQL
}

# The reports of all nodes queue behind its lock.
install_guard() {
  ask_own_monitor --single-transaction -c "set local lock_timeout = '1s'" -f - >/dev/null <<'SQL' || return
-- include ../../monitor/guard.sql
SQL
  report 'the monitor has its election guard'
}
