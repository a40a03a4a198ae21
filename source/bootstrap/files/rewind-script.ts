/** Where pg_autoctl's state file has the node's current state, and the numbers of three states (KeeperStateData and NodeState in state.h). */
const currentStateOffset = 56;
const stateNumbers = {demoted: 6, reportLsn: 18, joinSecondary: 20} as const;

/**
 * The part of gate.sh that gets a former primary its rewind. pg_autoctl rewinds a node only on its way from demoted to catchingup. If an election
 * calls a demoted node first, the node skips that step, and can never follow the winner. So it becomes demoted again. The monitor then assigns
 * catchingup, and pg_autoctl does what it does after every failover. It needs the gate's `state_file`, `say` and `kept`, and `ask_about_me`.
 */
export const rewindFunctions = `
# Whether this node went from demoted into an election, and has failed for 10 s to follow a healthy primary.
has_missed_rewind() {
  od -An -tu1 -j${currentStateOffset} -N1 "$state_file" 2>/dev/null | grep -qwE '${stateNumbers.reportLsn}|${stateNumbers.joinSecondary}' || return 1
  answer=$(
    ask_about_me <<'SQL'
select (select reportedstate = 'demoted' and goalstate = 'report_lsn' from pgautofailover.event
         where nodeid = me.nodeid and reportedstate not in ('report_lsn', 'join_secondary') order by eventid desc limit 1)
   and exists (select from pgautofailover.node
                where formationid = me.formationid and groupid = me.groupid and reportedstate = goalstate and goalstate in ('primary', 'wait_primary')
                  and health = 1 and reportedpgisrunning and reporttime > now() - interval '5 seconds')
  from pgautofailover.node me
 where formationid = :'formation' and nodename = :'me' and reportedstate in ('report_lsn', 'join_secondary') and goalstate = 'secondary'
   and statechangetime < now() - interval '10 seconds'
SQL
  )
  [ "$answer" = t ] && kept current_role | grep -qxE 'report_lsn|join_secondary'
}

# A running pg_autoctl would overwrite its state. It stops PostgreSQL cleanly, which pg_rewind needs.
end_for_rewind() {
  has_missed_rewind && grep -qx pg_autoctl /proc/1/comm || return 0
  say 'this former primary has missed its rewind: the container ends, and Docker starts it again' >/proc/1/fd/1
  kill -TERM 1
}

# pg_autoctl has no command that sets its state.
return_to_demoted() {
  has_missed_rewind || return 0
  printf '\\${stateNumbers.demoted.toString(8)}' | dd of="$state_file" bs=1 seek=${currentStateOffset} conv=notrunc,fsync 2>/dev/null &&
    say 'this former primary is demoted again, so that pg_autoctl rewinds it'
}`.trim();
