import {priorityShift} from '../../cluster/analysis/candidate-priority.ts';
import {lostPrimaryStates} from '../../cluster/analysis/election.ts';
import {literal} from '../../text/quoting.ts';

/**
 * Ends an election that a former primary has won with WAL of an old timeline, and says which node is promoted instead. The monitor
 * compares only LSNs, and tells that winner to fetch WAL from itself for ever. The statement acts only if the monitor's events prove that no
 * acknowledged commit is lost. All other stuck elections are left to `pgaf finish-election`, which reads the files of the nodes.
 */
export const passOverStatement = `
with pair as (
  select winner.nodeid as winner, chosen.nodeid as chosen
    from pgautofailover.node winner join pgautofailover.node chosen using (formationid, groupid)
   where winner.reportedstate = 'report_lsn' and winner.goalstate = 'fast_forward'
     and winner.reportedlsn > chosen.reportedlsn and winner.reportedtli < chosen.reportedtli
     -- The winner has followed nobody since it was the primary, so it has acknowledged nothing.
     and (select goalstate in ('primary', 'wait_primary') from pgautofailover.event
           where nodeid = winner.nodeid and goalstate not in ('draining', 'demote_timeout', 'demoted', 'report_lsn', 'fast_forward')
           order by eventid desc limit 1)
     -- Another node was the last primary, and its commits waited for a standby.
     and (select nodeid <> winner.nodeid and reportedstate = 'primary' and goalstate = 'primary' from pgautofailover.event
           where formationid = winner.formationid and groupid = winner.groupid
             and goalstate in ('primary', 'wait_primary', 'single', 'apply_settings')
           order by eventid desc limit 1)
     and chosen.reportedstate = 'report_lsn' and chosen.goalstate = 'report_lsn' and chosen.candidatepriority > 0 and chosen.replicationquorum
     and chosen.health = 1 and chosen.reporttime > now() - interval '10 seconds'
     -- Every other standby has reported, and none has more WAL.
     and not exists (select from pgautofailover.node
                      where formationid = winner.formationid and groupid = winner.groupid and nodeid <> winner.nodeid
                        and (reportedtli > chosen.reportedtli
                          or reportedstate not in (${lostPrimaryStates.map(literal).join(', ')})
                            and (reportedstate <> 'report_lsn' or reportedlsn > chosen.reportedlsn)))
   order by chosen.candidatepriority desc limit 1
), changed as (
  update pgautofailover.node set statechangetime = now(), goalstate = case nodeid when chosen then 'prepare_promotion' else reportedstate end
    from pair where nodeid in (winner, chosen) returning nodename, goalstate
)
select nodename || ' has the newest commits, and is promoted: a former primary had won the election with WAL of an old timeline'
  from changed where goalstate = 'prepare_promotion'`.trim();

/** Holds for a node that has failed during a switchover, and so has kept a shifted priority although its group has a primary again. */
const hasKeptShift = `
candidatepriority not between 0 and 100
   and (formationid, groupid) in (select formationid, groupid from pgautofailover.node
                                   where reportedstate = goalstate and goalstate in ('primary', 'wait_primary', 'single'))`.trim();

/** Takes such shifts back. The monitor's own function would send the primary to `apply_settings`, where it waits for a dead standby (R04). */
export const restorePriorityStatement = `
update pgautofailover.node set candidatepriority = (candidatepriority % ${priorityShift} + ${priorityShift}) % ${priorityShift}
 where ${hasKeptShift}
returning format('%s has its candidate priority %s again, which a switchover had changed', nodename, candidatepriority)`.trim();

/** The part of gate.sh with which the monitor's health check runs both statements. The lock keeps a report from undoing them. It needs the gate's `say`. */
export const repairElectionsFunction = `
repair_elections() {
  grep -qx pg_autoctl /proc/1/comm || return 0
  repaired=$(
    PGCONNECT_TIMEOUT=2 psql -X -A -t -q -w -v ON_ERROR_STOP=1 -p "$PGAF_PORT" -d pg_auto_failover 2>/dev/null <<'SQL'
set statement_timeout = '2s';
set idle_in_transaction_session_timeout = '2s';
select exists (select from pgautofailover.node where reportedstate = 'report_lsn' and goalstate = 'fast_forward'
    or ${hasKeptShift}) as needed \\gset
\\if :needed
begin;
lock table pgautofailover.node;
${passOverStatement};
${restorePriorityStatement};
commit;
\\endif
SQL
  ) && [ -n "$repaired" ] || return 0
  say "$repaired" >/proc/1/fd/1
}`.trim();
