import {isStoppedByHand} from '../../cluster/analysis/evidence.ts';
import {outagesInForce} from '../../cluster/analysis/hosts/planned-outage.ts';
import {runningUpgrade} from '../../cluster/analysis/upgrade.ts';
import type {AssessedSnapshot} from '../../cluster/assess.ts';
import type {NodeAssessment, Verdict} from '../../cluster/assessment.ts';
import {current} from '../../cluster/sample.ts';

/** The state of a cluster for alerts. `well` allows warnings, as long as every node works. `unseen`: pgaf does not know whether writes work. */
export type AlertStage = 'well' | 'degraded' | 'unseen' | 'outage';

/**
 * A condition whose duration decides on a message. Every stage is one. `writes`: the stage is `well` or `degraded`. `no-proof`: it is neither. `stuck`:
 * an outage that does not end without help. `failure`: an outage that is not a switchover. `partly-unseen`: some node still answers, so this machine's
 * network is not the cause. `starting`: the cluster has not been well since pgaf started. `upgrade`: one is under way. `upgrade-stalled`: it has
 * stopped writes, or no pgaf works on it. `recovery`: `pgaf recover` has begun, and has not ended.
 */
export type ClusterCondition =
  | AlertStage
  | 'writes'
  | 'no-proof'
  | 'stuck'
  | 'failure'
  | 'partly-unseen'
  | 'starting'
  | 'recovery'
  | 'upgrade'
  | 'upgrade-stalled';

export function stageOf({snapshot, assessment: {verdict, nodes, findings, monitor}}: AssessedSnapshot): AlertStage {
  const {level, writable} = verdict;
  if (level === 'healthy') return 'well';
  if (writable === false || level === 'down' || level === 'blocked') return 'outage';
  if (writable === null && level === 'changing' && (verdict.noWritesSeconds ?? verdict.countdown) !== undefined)
    return 'outage';
  if (writable === null && level !== 'degraded') return 'unseen';
  const away = outagesInForce(snapshot).map(({server}) => server);
  const hasMonitor =
    current(snapshot.monitor) !== undefined ||
    away.some(
      server => server === monitor?.container || nodes.find(({name}) => name === server)?.host === monitor?.host,
    );
  // Without the monitor, only a node's own answer shows that it works.
  const works = (node: NodeAssessment) =>
    node.statesCurrent ? isSettledAndHealthy(node) : away.length > 0 && node.error === null;
  const isReturning = verdict.change?.kind === 'join' && away.some(server => server === verdict.change?.to);
  const isIntact = (level === 'degraded' || isReturning) && writable === true && hasMonitor;
  return isIntact &&
    nodes.every(node => away.includes(node.name) || works(node)) &&
    findings.every(({severity}) => severity !== 'critical')
    ? 'well'
    : 'degraded';
}

export function conditionsOf(
  {assessment: {verdict, nodes}}: AssessedSnapshot,
  stage: AlertStage,
): readonly ClusterCondition[] {
  if (stage === 'well' || stage === 'degraded') return [stage, 'writes'];
  const when = (holds: boolean, condition: ClusterCondition) => (holds ? [condition] : []);
  if (stage === 'unseen') {
    const answers = nodes.some(({error, host}) => error === null && host !== null);
    return [stage, 'no-proof', ...when(answers, 'partly-unseen')];
  }
  const isStuck = verdict.level !== 'changing' && verdict.resumesInSeconds === undefined;
  return [stage, 'no-proof', ...when(isStuck, 'stuck'), ...when(!isSteered(verdict), 'failure')];
}

export function upgradeConditions({snapshot, assessment}: AssessedSnapshot): readonly ClusterCondition[] {
  if (runningUpgrade(snapshot) === undefined) return [];
  const proceeds = assessment.verdict.writable === true && snapshot.lockedBy !== undefined;
  return proceeds ? ['upgrade'] : ['upgrade', 'upgrade-stalled'];
}

/** Whether a person has asked the monitor to move the primary. */
export function isSteered({change}: Verdict): boolean {
  return change !== undefined && change.from !== null && ['switchover', 'maintenance'].includes(change.kind);
}

/** A node counts as silent after this many seconds without a report. A healthy node reports once a second. */
const silentSeconds = 10;

function isSettledAndHealthy({error, health, reportedState, assignedState, reportAgeSeconds}: NodeAssessment): boolean {
  const isAtWork = reportedState === assignedState && ['primary', 'secondary', 'single'].includes(reportedState ?? '');
  return error === null && health === 'good' && isAtWork && (reportAgeSeconds ?? 0) < silentSeconds;
}

/** Whether every missing node of a cluster was put into maintenance, stopped or dropped on purpose. */
export function isReducedOnPurpose({snapshot, assessment}: AssessedSnapshot): boolean {
  const isStopped = (host: string | null | undefined, name: string | null | undefined) =>
    (current(snapshot.hosts.find(each => each.name === host)?.containers) ?? []).some(
      container => container.name === name && isStoppedByHand(container),
    );
  const monitorHost = snapshot.hosts.find(({monitor}) => monitor !== undefined);
  if (current(snapshot.monitor) === undefined) return isStopped(monitorHost?.name, monitorHost?.monitor?.container);
  const missing = assessment.nodes.filter(node => node.writable !== true && !isSettledAndHealthy(node));
  return missing.every(
    node => node.assignedState === 'maintenance' || node.id === null || isStopped(node.host, node.container),
  );
}

/** The name of the primary. A formation of several groups has several. */
export function primariesOf({assessment}: AssessedSnapshot): string | null {
  return (
    [...new Set(assessment.nodes.flatMap(({primary}) => primary ?? []))]
      .sort((a, b) => a.localeCompare(b))
      .join(', ') || null
  );
}
