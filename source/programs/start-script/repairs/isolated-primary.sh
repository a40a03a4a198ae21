# A primary that is cut off together with its monitor acknowledges nothing, and its clients would wait for ever. They have to connect again, because
# another node may be the primary by now. A closed connection acknowledges no commit, but makes it visible, and a retry would take it for saved.
# So PostgreSQL restarts on an address that no client uses. Routers and multi-host URLs pass over a closed port; a refused login would make libpq give up.
# The standbys need the port too. It therefore opens as soon as another VM answers, and the primary stays read-only until a standby has those commits.
closed_address=127.0.0.2

ask_own_node() { timeout 10 psql -p "$PGAF_PORT" -d postgres -X -A -t -q -v ON_ERROR_STOP=1 -v closed=$closed_address "$@"; }

# A VM that refuses the connection is not cut off.
no_vm_answers() { ! echo "$answers" | grep -qvE 'timeout expired|No route to host|unreachable'; }

holds_waiting_clients() {
  ask_own_node 2>/dev/null <<'SQL' | grep -q '^[1-9]'
select count(*) from pg_stat_activity where wait_event = 'SyncRep' and client_addr is not null
   and query_start < now() - interval '30 s' and not exists (select from pg_stat_replication)
SQL
}

# The mark is in the same file as the setting, so a copy of the data has both.
has_unreplicated_commits() { grep -qs '^pgaf.isolated_at ' "$PGDATA/postgresql.auto.conf"; }

has_closed_port() { grep -qsxF $closed_address "$PGDATA/postmaster.pid"; }

# A restart of the container opens the port.
is_open_while_isolated() {
  no_vm_answers && postgres_is_ready && ! has_closed_port && { has_unreplicated_commits || holds_waiting_clients; }
}

# `pg_autoctl config set` would make pg_autoctl write its old value back.
replace_listen_address() {
  ! grep -qx "listen_addresses = $1" "$configuration" || sed -i "s/^listen_addresses = .*/listen_addresses = $2/" "$configuration"
}

# A new start of pg_autoctl's service postgres reads the address. Its fast shutdown ends all sessions at once, and acknowledges no waiting commit.
restart_postgres() { find_keeper && restart_service "$(sed -n 's/ postgres$//p' "$pidfile")"; }

close_to_clients() {
  ask_own_node >/dev/null <<'SQL' || return
-- include ./close-to-clients.sql
SQL
  replace_listen_address '.*' $closed_address && restart_postgres &&
    report 'this primary reaches no other VM: it has closed all connections and its port until a standby is back'
}

# This also runs while the repairs are off.
reopen_to_clients() {
  replace_listen_address $closed_address '*'
  if has_unreplicated_commits && ask_own_node 2>/dev/null <<'SQL' | grep -q reopened; then
-- include ./reopen-to-clients.sql
SQL
    say 'repair isolated-primary: the isolation has ended, and this node is no longer kept read-only'
  fi
  has_closed_port && postgres_is_ready || return 0
  if has_unreplicated_commits && { is_replaced || no_vm_answers; }; then return; fi
  restart_postgres && say 'repair isolated-primary: PostgreSQL restarts, and opens its port again'
}
