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

# The guard lets a damaged standby win only if no sound one can.
report_damage() {
  [ -e "$PGDATA/standby.signal" ] && postgres_is_ready || return 0
  ask_own_node 2>/dev/null <<'SQL' | grep -qx t || return 0
${IS_DAMAGED_QUERY}
SQL
  ask_about_me 2>/dev/null <<'SQL'
insert into pgaf.damage select nodeid, now() from pgautofailover.node where formationid = :'formation' and nodename = :'me'
    on conflict (nodeid) do update set reported_at = now()
SQL
}
