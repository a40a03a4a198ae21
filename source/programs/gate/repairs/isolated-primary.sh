# A primary that is cut off together with its monitor acknowledges nothing, and its clients would wait for ever. They have to connect again, because
# another node may be the primary by now. A closed connection acknowledges no commit, but makes it visible, and a retry would take it for saved.
# So PostgreSQL restarts on an address that no client uses. Routers and multi-host URLs pass over a closed port; a refused login would make libpq give up.
# The standbys need the port too. It therefore opens as soon as another VM answers, and the primary stays read-only until a standby has those commits.
closed_address=127.0.0.2

ask_own_node() { timeout 10 psql -p "$PGAF_PORT" -d postgres -X -A -t -q -v ON_ERROR_STOP=1; }

# A VM that refuses the connection is not cut off.
no_vm_answers() { ! echo "$answers" | grep -qvE 'timeout expired|No route to host|unreachable'; }

holds_waiting_clients() {
  no_vm_answers && ask_own_node 2>/dev/null <<'SQL' | grep -q '^[1-9]'
select count(*) from pg_stat_activity where wait_event = 'SyncRep' and client_addr is not null
   and query_start < now() - interval '30 s' and not exists (select from pg_stat_replication)
SQL
}

# Only a new start of pg_autoctl's service postgres reads the setting. Its fast shutdown ends all sessions at once, and acknowledges no waiting commit.
restart_listening_on() {
  pg_autoctl config set postgresql.listen_addresses "$1" >/dev/null || return
  if pg_autoctl_has_started; then find_keeper && kill "$(sed -n 's/ postgres$//p' "$pidfile")"; fi
}

close_to_clients() {
  ask_own_node >/dev/null <<'SQL' && restart_listening_on $closed_address &&
-- include ./close-to-clients.sql
SQL
    report 'this primary reaches no other VM: it has closed all connections and its port until a standby is back'
}

# The mark is in the same file as the setting, so a copy of the data has both.
has_unreplicated_commits() { grep -qs '^pgaf.isolated_at ' "$PGDATA/postgresql.auto.conf"; }

has_closed_port() { grep -qsxF -e $closed_address -e "listen_addresses = $closed_address" "$PGDATA/postmaster.pid" "$configuration"; }

# This also runs while the repairs are off.
reopen_to_clients() {
  if has_unreplicated_commits && ask_own_node 2>/dev/null <<'SQL' | grep -q reopened; then
-- include ./reopen-to-clients.sql
SQL
    say 'repair isolated-primary: the isolation has ended, and this node is no longer kept read-only'
  fi
  has_closed_port || return 0
  if has_unreplicated_commits && { is_replaced || no_vm_answers; }; then return; fi
  restart_listening_on '*' && say 'repair isolated-primary: PostgreSQL restarts, and opens its port again'
}
