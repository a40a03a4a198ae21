import {duration} from '../../../text/duration.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {onlyKeeperIsSilent, silentAfterSeconds} from '../../analysis/failover/countdown.ts';
import type {RuleFinding} from '../../assessment.ts';
import {readLogFix} from '../../fixes/exec-command.ts';
import {advice, asConditional, type Fix} from '../../fixes/fix.ts';
import {monitorPsqlCommand} from '../../fixes/psql-command.ts';
import {problemOf} from '../../sample.ts';

/**
 * For how many seconds no node has reported, although the monitor connects to PostgreSQL on all of them. The monitor probably refuses the nodes,
 * because pg_autoctl is unlikely to die everywhere at once. Returns undefined if some node reports or is down completely.
 */
function secondsWithoutReports({monitor, nodes}: Evidence): number | undefined {
  const registered = nodes.filter(({row}) => row !== undefined && row.assignedState !== 'dropped');
  if (monitor?.current !== true || registered.length < 2 || !registered.some(onlyKeeperIsSilent)) return undefined;
  if (monitor.reading.uptimeSeconds * 1000 < monitor.reading.settings.startupGracePeriod) return undefined;
  const ages = registered.map(({row, reportAge}) => (row?.health === 'good' ? (reportAge ?? 0) : 0));
  const [shortest, longest] = [Math.min(...ages), Math.max(...ages)];
  return shortest > silentAfterSeconds && longest - shortest < togetherSeconds ? shortest : undefined;
}

/** Nodes that fall silent within this time of each other probably have one cause: the monitor refuses them. */
const togetherSeconds = 5;

/** Reports a running monitor to which no node can report. pg_autoctl opens a new connection for each report. */
export function noReportFindings(evidence: Evidence): readonly RuleFinding[] {
  const {monitor, snapshot, nodes} = evidence;
  const problem = problemOf(snapshot.monitor);
  if (problem?.kind === 'no-free-connection') return [fullFinding(evidence, problem.detail ?? problem.message)];
  const connections = monitor?.current === true ? monitor.reading.connections : undefined;
  if (connections !== undefined && connections.used >= connections.allowed && isAnyLate(evidence))
    return [fullFinding(evidence, `monitor: ${connections.used} of ${connections.allowed} connections are in use`)];
  const seconds = secondsWithoutReports(evidence);
  const witness = nodes.find(({configured}) => configured) ?? nodes[0];
  if (seconds === undefined || witness === undefined) return [];
  return [
    {
      code: 'no-reports',
      severity: 'warning',
      node: witness.name,
      title: `no node has reported to the monitor for ${duration(seconds)}: there is no failover`,
      evidence: ['the monitor runs, and connects to PostgreSQL of every node'],
      remedy: advice`Do not restart anything. Read in the log of ${witness.name} why it does not report: ${readLogFix(witness)}`,
    },
  ];
}

function isAnyLate({nodes}: Evidence): boolean {
  return nodes.some(({row, reportAge}) => row?.health === 'good' && (reportAge ?? 0) > silentAfterSeconds);
}

function fullFinding(evidence: Evidence, seen: string): RuleFinding {
  return {
    code: 'connections',
    kind: 'full-monitor',
    severity: 'warning',
    node: null,
    title: 'the monitor has no free connection: it refuses the nodes, so there is no failover',
    evidence: [seen, 'pg_autoctl opens a new connection for each report'],
    remedy: freeFix(evidence),
  };
}

function freeFix({snapshot}: Evidence): Fix {
  const clients = "from pg_stat_activity where backend_type = 'client backend'";
  const who = monitorPsqlCommand(
    snapshot,
    `select application_name, client_addr, count(*) ${clients} group by 1, 2`,
    'look',
  );
  const old = `${clients} and backend_start < now() - interval '5 s' and application_name not like 'pgaf%'`;
  const end = monitorPsqlCommand(snapshot, `select count(pg_terminate_backend(pid)) ${old}`, 'now');
  return advice`See who is connected, ${who}. Stop the program that has most of the connections. If they stay, end them, ${asConditional(end)}`;
}
