# A primary beside the monitor never fences itself, because it always reaches that monitor. So it asks the other nodes whether `pgaf recover` has
# replaced it. That was the decision of a person, so it also counts while the automatic repairs are off.
members="$HOME/${MEMBERS_RECORD}"
fenced="$HOME/fenced"

# Records what the monitor says about the group. When the monitor is lost, only this record shows whether commits had to wait for a standby.
record_members() {
  rows=$(
    ask_about_me 2>/dev/null <<'SQL'
select nodename, nodehost, nodeport, reportedstate, goalstate, number_sync_standbys, reporttime > now() - interval '5 s',
       reporttime < now() - interval '1 min'
  from pgautofailover.node join pgautofailover.formation using (formationid)
 where (formationid, groupid) = (select formationid, groupid from pgautofailover.node where formationid = :'formation' and nodename = :'me')
SQL
  ) && [ -n "$rows" ] || return
  withhold_password "$(echo "$rows" | awk -F '|' '$8 == "t" {print $2}')" 2>/dev/null
  echo "$rows" | cut -d '|' -f -7 >"$members.new" && mv "$members.new" "$members"
}

no_other_node_reports() { awk -F '|' -v "me=$PGAF_NAME" '$1 != me && $7 == "t" {exit 1}' "$members"; }

# Prints one line for each other node: `t|SERIAL` if its note has this node as lost, otherwise `f|SERIAL` or the error.
ask_other_nodes() {
  [ -f "$members" ] || return 0
  while IFS='|' read -r name host port _; do
    [ "$name" != "$PGAF_NAME" ] || continue
    PGCONNECT_TIMEOUT=2 timeout 10 psql -w -d "$(node_login "$host" "$port")" -X -A -t -q -v "me=$PGAF_NAME" 2>&1 <<'SQL' | head -n 1 &
select (note -> 'lost' @> jsonb_build_array(jsonb_build_object('node', :'me', 'isCleared', false))) is true, note -> 'serial'
  from (select nullif(current_setting('${NOTE_PARAMETER}', true), '')::jsonb as note) as own
SQL
  done <"$members"
}

# The note with the highest serial counts, also if it is this node's own. A VM that was restored from a snapshot has an old one.
is_replaced() {
  answers=$(ask_other_nodes)
  own_serial=$(sed -n 's/^${NOTE_PARAMETER} = .*"serial":\([0-9]*\).*/\1/p' "$PGDATA/postgresql.auto.conf" 2>/dev/null)
  printf '%s\nf|%s\n' "$answers" "$own_serial" | grep -E '^[tf](\||$)' | sort -t '|' -k 2,2n -k 1,1 | tail -n 1 | grep -q '^t'
}

wait_while_fenced() {
  # The mark is about the data, so a reclone ends it.
  [ -e "$PGDATA/PG_VERSION" ] || rm -f "$fenced"
  [ -e "$fenced" ] || is_replaced || return 0
  touch "$fenced"
  say "ERROR: this node is fenced, because the cluster has continued without it: pgaf replace-node $PGAF_NAME"
  while :; do
    sleep 60 &
    wait $!
  done
}

fence_in_health_check() {
  [ "$PGAF_ROLE" = node ] && [ ! -e "$fenced" ] && record_members && no_other_node_reports || return 0
  if is_replaced; then
    touch "$fenced"
    say 'the cluster has continued without this node: PostgreSQL stops'
    kill -TERM 1
    pg_ctl stop --silent --mode immediate
  else
    repair isolated-primary is_open_while_isolated close_to_clients
  fi
}
