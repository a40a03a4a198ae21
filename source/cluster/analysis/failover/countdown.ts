import {duration} from '../../../text/duration.ts';
import {fewNames} from '../../../text/words.ts';
import type {Countdown} from '../../assessment.ts';
import type {MonitorNode, MonitorSettings} from '../../servers/monitor-reading.ts';
import type {MonitorEvidence} from '../evidence.ts';
import type {Group, GroupNode} from '../group.ts';
import {hasStopped, refusesSessions} from '../replication/writable.ts';
import {isBlockedByPriority} from './blocked-failover.ts';
import {type ElectionObstacle, electionObstacle, rowsOf} from './election.ts';
import {canBePromoted, isReadyStandby} from './fault-tolerance.ts';
import {formatOnlyCopy} from './guard-refusal.ts';
import {formatDistance, type LagBarrier, lagBarrier} from './lag-barrier.ts';

/** A keeper counts as silent after this many seconds without a report. A healthy keeper reports once a second. */
export const silentAfterSeconds = 4;

/** The allowed silence of a pg_autoctl whose PostgreSQL hangs. It waits for PostgreSQL in each round, so it reports less often. */
const slowReportSeconds = 12;

/** pgaf reads the monitor once a second. If the reading is older than this, pgaf is late, and the delay does not count against a node. */
const lateReadingSeconds = 2.5;

/** A primary that has stopped reporting to the monitor, and what the monitor will do about it. */
export type PrimarySilence = {
  node: GroupNode;
  seconds: number;
  /** Present when the monitor is going to fail over automatically. */
  countdown: Countdown | undefined;
  /** Why the monitor will not fail over (R27). Undefined if it will. */
  hindrance: string | undefined;
  /** The nodes that an election would need, if their absence is what prevents the failover. */
  obstacle?: ElectionObstacle;
};

/** For a primary that does not report: when the monitor will fail over, or why it will not (group_state_machine.c, IsUnhealthy). */
export function primarySilence(group: Group, monitor: MonitorEvidence | undefined): PrimarySilence | undefined {
  const node = group.primary;
  if (monitor?.current !== true || node?.row === undefined || node.reportAge === null) return undefined;
  const unheard = monitor.ageSeconds > lateReadingSeconds ? monitor.ageSeconds : 0;
  const patience = node.silent === 'postgres' ? slowReportSeconds : silentAfterSeconds;
  const isSilent = node.reportAge - unheard > patience || node.gone !== null || hasStopped(node);
  if (!isSilent) return undefined;
  const seconds = Math.max(1, node.reportAge);
  if (group.refusal !== undefined)
    return {node, seconds, countdown: undefined, hindrance: formatOnlyCopy(group.refusal)};
  if (node.row.reportedState !== node.row.assignedState) return undefined;
  const hindrance = hindranceOf(group, node, seconds);
  if (hindrance !== undefined) return {node, seconds, countdown: undefined, hindrance};
  const obstacle = electionObstacle(group);
  if (obstacle !== undefined) {
    return {node, seconds, countdown: undefined, hindrance: formatObstacle(obstacle, group), obstacle};
  }
  const secondsLeft = secondsToFailover(group.settings, node, seconds, monitor);
  const text = `${node.name} silent for ${duration(seconds)}: ${formatFailover(secondsLeft)}`;
  return {node, seconds, countdown: {kind: 'failover', node: node.name, secondsLeft, text}, hindrance: undefined};
}

/** Formats the time until a failover: `the monitor fails over in about 12 s`. */
export function formatFailover(secondsLeft: number): string {
  return `the monitor fails over ${secondsLeft < 0.5 ? 'now' : `in about ${duration(secondsLeft)}`}`;
}

/**
 * Seconds until commits resume. With number_sync_standbys 0, the monitor lets the primary continue alone once every standby is unhealthy. Returns
 * undefined if the monitor will not do that, or if the time is not known.
 */
export function secondsOfWaiting({
  monitorCurrent,
  numberSyncStandbys,
  settings,
  nodes,
  primary,
}: Group): number | undefined {
  const standbys = nodes.filter(node => node !== primary && node.row?.replicationQuorum === true);
  // A standby whose PostgreSQL hangs does not count as gone, because its pg_autoctl still reports now and then.
  const areGone = standbys.every(
    node =>
      node.silent !== 'postgres' &&
      ((node.reportAge ?? 0) > silentAfterSeconds || node.gone !== null || hasStopped(node)),
  );
  if (!monitorCurrent || numberSyncStandbys > 0 || standbys.length === 0 || !areGone) return undefined;
  const silence = Math.min(...standbys.map(({reportAge}) => reportAge ?? 0));
  const left = settings.nodeConsideredUnhealthyTimeout / 1000 - silence;
  return left < 0 ? undefined : left;
}

/** Formats the time until writes work again: `writes resume in about 12 s`. */
export function formatResume(secondsLeft: number): string {
  return secondsLeft < 0.5 ? 'writes resume now' : `writes resume in about ${duration(secondsLeft)}`;
}

/** A health check that succeeds this many seconds after the last report shows that PostgreSQL runs while the keeper is silent. */
const laterSeconds = 3;

/**
 * Whether the monitor has connected to a node's PostgreSQL since its keeper stopped reporting. The monitor does not replace such a node (IsUnhealthy).
 * pgaf's own connection to PostgreSQL proves nothing here, because the monitor may be cut off from the node.
 */
export function onlyKeeperIsSilent({
  row,
  reportAge,
  healthAge,
}: Pick<GroupNode, 'reportAge' | 'healthAge'> & {row: Pick<MonitorNode, 'health'> | undefined}): boolean {
  return row?.health === 'good' && reportAge !== null && healthAge !== null && reportAge - healthAge >= laterSeconds;
}

/** The countdown of the demote timeout: the promotion waits until the old primary has certainly stopped accepting writes. */
export function demoteTimeout(group: Group): Countdown | undefined {
  const old = group.nodes.find(node => node.rowCurrent && node.row?.assignedState === 'demote_timeout');
  if (old?.row === undefined || old.row.reportedState === 'demote_timeout' || old.stateAge === null) return undefined;
  const secondsLeft = Math.max(0, group.settings.primaryDemoteTimeout / 1000 - old.stateAge);
  return {kind: 'demote-timeout', node: old.name, secondsLeft, text: formatResume(secondsLeft)};
}

/** The longest time until the monitor sets the health of a silent PostgreSQL to "bad". This assumes that every attempt times out. */
function slowestHealthCheckSeconds(settings: MonitorSettings): number {
  const tries = settings.healthCheckMaxRetries + 1;
  const round = tries * settings.healthCheckTimeout + settings.healthCheckMaxRetries * settings.healthCheckRetryDelay;
  return (settings.healthCheckPeriod + round) / 1000;
}

/** The start script looks for a lag barrier this often, in seconds. */
const repairSeconds = 10;

/** A lag barrier that has outlasted the monitor's timeout and the automatic repair. */
export function lastingLagBarrier(group: Group): LagBarrier | undefined {
  const {monitorCurrent, numberSyncStandbys, settings} = group;
  const barrier = monitorCurrent
    ? lagBarrier(rowsOf(group), numberSyncStandbys, settings.promoteWalLogThreshold)
    : undefined;
  if (barrier === undefined) return undefined;
  const {lost, newest} = barrier;
  const seconds =
    newest.reportedState === 'report_lsn'
      ? newest.stateAgeSeconds
      : lost.reportAgeSeconds - settings.nodeConsideredUnhealthyTimeout / 1000;
  return seconds > repairSeconds ? barrier : undefined;
}

function hindranceOf(group: Group, node: GroupNode, silent: number): string | undefined {
  const {settings} = group;
  const standbys = group.nodes.filter(each => each !== node && each.row?.assignedState !== 'dropped');
  const candidates = standbys.filter(each => isReadyStandby(each) && canBePromoted(each));
  if (standbys.length === 0) return 'there is no standby';
  const barrier = lastingLagBarrier(group);
  if (barrier !== undefined) return formatDistance(barrier);
  if (candidates.length === 0)
    return isBlockedByPriority(group) ? 'every standby has candidate priority 0' : 'no healthy standby can take over';
  if (standbys.length > 1 && node.row?.assignedState === 'wait_primary') {
    return 'the monitor does not replace a primary in the state wait_primary';
  }
  if (refusesSessions(node) && node.row?.health === 'good')
    return `its PostgreSQL runs, and ${node.problem?.kind === 'no-free-connection' ? 'has no free connection for' : 'refuses the sessions of'} pg_autoctl`;
  const limit = settings.nodeConsideredUnhealthyTimeout / 1000 + slowestHealthCheckSeconds(settings);
  // After its own start, the monitor shows a machine that is gone as healthy until the first health checks have failed.
  if (node.gone === null && (onlyKeeperIsSilent(node) || (node.row?.health === 'good' && silent > limit))) {
    return 'only pg_autoctl is silent, the monitor still connects to PostgreSQL';
  }
  return undefined;
}

/** Describes the obstacle to an election, as the end of the sentence `there is no failover: …`. */
function formatObstacle({kind, nodes}: ElectionObstacle, group: Group): string {
  const names = fewNames(nodes.map(node => node.name));
  const are = nodes.length === 1 ? 'is' : 'are';
  if (kind === 'silent') return `${names} ${are} silent too`;
  if (kind === 'maintenance') return `${names} ${are} in maintenance`;
  return `an election needs ${group.numberSyncStandbys + 1} standbys (number_sync_standbys is ${group.numberSyncStandbys})`;
}

function secondsToFailover(
  settings: MonitorSettings,
  node: GroupNode,
  silent: number,
  monitor: MonitorEvidence,
): number {
  const grace = settings.startupGracePeriod / 1000 - monitor.reading.uptimeSeconds - monitor.ageSeconds;
  const silence = settings.nodeConsideredUnhealthyTimeout / 1000 - silent;
  return Math.max(0, grace, silence, node.row?.health === 'bad' ? 0 : healthLeft(settings, node));
}

/** Seconds until all retries of the monitor's health check have failed, for a PostgreSQL that refuses connections. */
function healthLeft(settings: MonitorSettings, node: GroupNode): number {
  const usual = (settings.healthCheckPeriod + settings.healthCheckMaxRetries * settings.healthCheckRetryDelay) / 1000;
  return usual - (node.healthAge ?? 0);
}
