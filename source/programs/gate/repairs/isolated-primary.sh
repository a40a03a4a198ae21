# A primary that is cut off together with its monitor acknowledges nothing, and its clients would wait for ever. They have to connect again, because
# another node may be the primary by now. A closed connection acknowledges no commit, but makes it visible, and a retry would take it for saved.
# So the primary first becomes read-only, which makes routers and multi-host URLs pass it over. A refused login would make libpq give up instead.

ask_own_node() { timeout 10 psql -p "$PGAF_PORT" -d postgres -X -A -t -q -v ON_ERROR_STOP=1; }

# A VM that refuses the connection is not cut off.
holds_waiting_clients() {
  ! echo "$answers" | grep -qvE 'timeout expired|No route to host|unreachable' && ask_own_node 2>/dev/null <<'SQL' | grep -q '^[1-9]'
select count(*) from pg_stat_activity where wait_event = 'SyncRep' and client_addr is not null
   and query_start < now() - interval '30 s' and not exists (select from pg_stat_replication)
SQL
}

close_to_clients() {
  ended=$(
    ask_own_node <<'SQL'
-- include ./close-to-clients.sql
SQL
  ) && report "this primary reaches no other VM: closed $ended connections, and is read-only until a standby is back"
}

# This also runs while the repairs are off. The mark is in the same file as the setting, so a copy of the data has both.
reopen_to_clients() {
  grep -qs '^pgaf.isolated_at ' "$PGDATA/postgresql.auto.conf" && ask_own_node 2>/dev/null <<'SQL' | grep -q reopened || return 0
-- include ./reopen-to-clients.sql
SQL
  say 'repair isolated-primary: the isolation has ended, and this node is no longer kept read-only'
}
