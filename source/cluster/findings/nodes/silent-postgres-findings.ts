import type {Problem} from '../../../outcome/outcome.ts';
import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import {isReadyStandby} from '../../analysis/failover/fault-tolerance.ts';
import {isBeingStopped} from '../../analysis/monitor/health-check.ts';
import {isSilentForOthers, isUnread} from '../../analysis/replication/writable.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import {serverFaultOf} from '../../application/logged-error.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {lastErrorLine} from '../../causes/node-errors.ts';
import {readLogFix} from '../../fixes/exec-command.ts';
import {advice, asConditional, type Fix, fixAction, fixCommand, inspectionCommand} from '../../fixes/fix.ts';
import {refusalFix} from '../../fixes/resource-fixes.ts';
import {current} from '../../sample.ts';
import type {HostSnapshot} from '../../snapshot.ts';
import {lastSeen, problemDetailLines, reportLine} from '../../verdict/node-facts.ts';

/** Explains why psql gets no answer from a node whose container runs. `ofPrimary` is set only if the node is the primary. */
export function silentPostgres(
  evidence: Evidence,
  host: HostSnapshot,
  node: NodeEvidence & {problem: Problem},
  ofPrimary: GroupSituation | undefined,
): RuleFinding {
  const {problem} = node;
  if (problem.kind === 'session-limit') return sessionLimitFinding(node, problem);
  if (node.silent === 'postgres' && !isChangingRole(node, problem))
    return hangingFinding(evidence, host, node, ofPrimary);
  const text = /FATAL: +(.*)/.exec(problem.detail ?? '')?.[1] ?? '';
  if (
    ofPrimary !== undefined &&
    problem.kind !== 'postgres-down' &&
    serverFaultOf({text, severity: 'FATAL'}) !== undefined
  )
    return {
      code: 'no-new-session',
      ...obstructs('sessions', 'partial'),
      node: node.name,
      title: `no new session can start on ${node.name}: ${text}`,
      evidence: ['PostgreSQL has refused the psql of pgaf; open sessions may still work', ...reportLine(node)],
      remedy: advice`${refusalFix(text, node)}. Do not restart the node: that would end the open sessions too`,
    };
  return {
    code: problem.kind === 'postgres-down' ? 'postgres-down' : 'psql-failed',
    severity: isChangingRole(node, problem) ? 'info' : 'warning',
    node: node.name,
    title: `${node.name} does not answer psql: ${problem.message}`,
    evidence: [
      ...(problem.kind === 'postgres-down' ? lastErrorLine(evidence, node) : []),
      ...problemDetailLines(problem),
      ...lastSeen(evidence, host.postgres),
      ...reportLine(node),
    ],
    remedy: isChangingRole(node, problem)
      ? 'Wait: pg_autoctl stops and starts PostgreSQL while the node changes its role'
      : (problem.remedy ?? advice`Read its log: ${readLogFix(node)}`),
  };
}

/** The finding for a host that has no SSH session left for psql. PostgreSQL itself may be healthy. */
function sessionLimitFinding(node: NodeEvidence, problem: Problem): RuleFinding {
  const reports = node.rowCurrent && node.reportAge !== null && node.reportAge < 10;
  return {
    code: 'psql-failed',
    severity: reports ? 'info' : 'warning',
    node: node.name,
    title: `pgaf cannot look at ${node.name}: ${problem.message}`,
    evidence: [...problemDetailLines(problem), ...reportLine(node)],
    remedy: problem.remedy ?? 'Close a log or a shell on that host',
  };
}

const overloadedPart = 0.9;

/** Seconds of silence before pgaf advises a restart of the primary, which stops all writes. A slow disk or a busy machine may be the cause. */
const hangsAfterSeconds = 30;

/** The finding for a PostgreSQL that runs but answers nobody. The monitor does not replace the node while its pg_autoctl reports. */
function hangingFinding(
  evidence: Evidence,
  host: HostSnapshot,
  node: NodeEvidence,
  /** The situation of the node's group, if the node is the primary. */
  ofPrimary: GroupSituation | undefined,
): RuleFinding {
  const isPrimary = ofPrimary !== undefined;
  const isProven = isSilentForOthers(node);
  // A standby restarts after a switchover, and on a busy VM the next psql then needs seconds to start.
  if (!isProven && (isUnread(node) || !isPrimary))
    return {
      code: 'psql-failed',
      severity: 'warning',
      node: node.name,
      title: `pgaf could not read ${node.name} in time`,
      evidence: ['the reading took too long, and nothing else shows a fault', ...reportLine(node)],
      remedy: advice`Try again: this machine or ${host.name} may only be busy. If it happens again, read its log: ${readLogFix(node)}`,
    };
  return {
    code: 'psql-failed',
    severity: isPrimary && isProven ? 'critical' : 'warning',
    node: node.name,
    title: `PostgreSQL of ${node.name} hangs: it runs, but does not answer`,
    evidence: [...lastSeen(evidence, host.postgres), ...reportLine(node)],
    remedy: isProven
      ? isPrimary
        ? hangingPrimaryFix(host, node, ofPrimary)
        : [fixAction('container-restart', node.name)]
      : advice`Wait a few seconds: it may only be busy. Otherwise read its log: ${readLogFix(node)}`,
  };
}

/** The fix for a hung primary. It uses `docker restart`, because pgaf's action refuses a primary that the monitor cannot reach. */
function hangingPrimaryFix(host: HostSnapshot, node: NodeEvidence, {group}: GroupSituation): Fix {
  if ((node.lastAnswerAge ?? Number.POSITIVE_INFINITY) < hangsAfterSeconds)
    return `Wait until it has been silent for ${hangsAfterSeconds} s: it may only be busy, and a restart stops all writes`;
  const restart = fixCommand(host.name, `docker restart ${node.containerName}`);
  const others = group.nodes.filter(each => each.name !== node.name);
  if (!others.some(isReadyStandby)) {
    const alone = 'No standby can take over, so nobody can write until it is up again';
    const {busyPart} = current(host.machine) ?? {};
    if (busyPart === undefined)
      return advice`See first whether it is only slow, by the load of ${host.name} and by its log: ${readLogFix(node)}. If it does nothing any more, ${asConditional(restart)}. ${alone}`;
    return busyPart > overloadedPart
      ? advice`Do not restart it: the CPUs of ${host.name} are saturated, so it may only be slow. See what uses them, ${inspectionCommand(host.name, 'top -bn1 | head -n 15')}`
      : advice`The CPUs of ${host.name} are not the cause. Restart it, ${asConditional(restart)}. ${alone}`;
  }
  // With a healthy standby, restarting the primary causes a failover.
  const isKept = others.some(({row}) => row?.replicationQuorum === true);
  return advice`${restart}. ${isKept ? 'No acknowledged commit is lost' : 'A standby may take over without the newest commits'}`;
}

/** Whether PostgreSQL is down or silent only for a change of roles. pg_autoctl stops and starts PostgreSQL in every such change. */
function isChangingRole(node: NodeEvidence, problem: Problem): boolean {
  const row = node.row;
  if (!node.rowCurrent || row === undefined) return false;
  const age = node.stateAge ?? 0;
  if (problem.kind !== 'postgres-down') return node.silent === 'postgres' && isBeingStopped(row, age);
  return ['primary', 'single', 'secondary'].includes(row.assignedState) && row.reportedState === row.assignedState
    ? age < 5
    : age < 45;
}
