import {duration} from '../../../text/duration.ts';
import type {ChangeKind, ClusterChange} from '../../assessment.ts';
import {canTakeWrites, type ReplicationState, statesOf} from '../../replication-state.ts';
import type {MonitorEvidence} from '../evidence.ts';
import {type Group, type GroupNode, isReporting} from '../group.ts';
import {formatProgress} from '../nodes/progress.ts';
import {isElectionPriority} from './candidate-priority.ts';
import {demoteTimeout} from './countdown.ts';
import {type Election, inMaintenance, isChosen} from './election.ts';
import {isConnected, isReadyStandby} from './fault-tolerance.ts';
import type {PrimaryHistory} from './primary-history.ts';

/** How many seconds each kind of change may take before it counts as overdue. Each value is at least twice the measured time. */
const budgets: Record<ChangeKind, number> = {
  switchover: 30,
  failover: 60,
  maintenance: 20,
  settings: 10,
  join: 60,
  drop: 60,
};

/** For this many seconds after a failover has ended, state changes of the nodes still count as part of that failover. */
const aftermathSeconds = 60;
/** Standbys that were running during a failover follow the new primary within this many seconds. */
const followingSeconds = 10;
/** Seconds for a standby to connect to the primary, and for pgaf to read both nodes again. After this time, a finding reports the problem. */
const connectingSeconds = 5;

/** An answer of a node may describe a moment this many seconds before its arrival. */
const answerSeconds = 0.5;

/** The change that is under way in a group. The states of the nodes give its kind, and the monitor's events give its start time. */
export function changeOf(
  group: Group,
  election: Election | undefined,
  history: PrimaryHistory,
  monitor: MonitorEvidence | undefined,
): ClusterChange | undefined {
  if (monitor?.current !== true) return undefined;
  return (
    electionChange(group, election, history, monitor) ??
    followChange(group, history, monitor) ??
    maintenanceChange(group) ??
    settingsChange(group) ??
    dropChange(group) ??
    joinChange(group)
  );
}

function electionChange(
  group: Group,
  election: Election | undefined,
  history: PrimaryHistory,
  monitor: MonitorEvidence,
): ClusterChange | undefined {
  if (election === undefined) return undefined;
  const outage = history.outage;
  const old = group.nodes.find(node => givesUp(node));
  const kind = electionKind(group, history);
  const sinceSeconds =
    outage === undefined ? longestState(group.nodes.filter(isMoving)) : secondsSince(outage.beganAt, monitor);
  // The monitor may wait the whole demote timeout for the old primary to stop. Every failover has to allow for that wait.
  const fenced = kind === 'failover' || group.nodes.some(node => isIn(node, ['demote_timeout', 'stop_replication']));
  const wait = fenced ? group.settings.primaryDemoteTimeout / 1000 : 0;
  // A slow change is not overdue as long as nodes still change their states.
  const idle = Math.min(...group.nodes.map(node => node.stateAge ?? 0));
  return {
    kind,
    from: outage?.oldPrimary ?? old?.name ?? null,
    to: election.candidate?.name ?? null,
    sinceSeconds,
    step: electionStep(group, election),
    overdue:
      sinceSeconds !== null && sinceSeconds > budgets[kind] + wait && idle > 10 && election.replaying === undefined,
  };
}

function electionKind(group: Group, history: PrimaryHistory): 'switchover' | 'failover' | 'maintenance' {
  if (group.nodes.some(node => node.row?.assignedState === 'prepare_maintenance')) return 'maintenance';
  const cause = history.outage?.cause;
  if (cause !== undefined) return cause === 'drop' ? 'failover' : cause;
  const steered = group.nodes.some(node => isElectionPriority(node.row?.candidatePriority));
  return steered ? 'switchover' : 'failover';
}

function electionStep(group: Group, election: Election): string {
  const {candidate, awaited, replaying} = election;
  if (replaying?.progress !== undefined) return formatProgress(replaying.name, replaying.progress);
  if (candidate === undefined) {
    if (awaited.length > 0) return `waiting for ${names(awaited)} to report`;
    return group.nodes.some(node => node.row?.reportedState === 'report_lsn')
      ? 'the monitor chooses the next primary'
      : `${group.nodes.find(node => givesUp(node))?.name ?? 'the old primary'} stops accepting writes`;
  }
  const row = candidate.row;
  const countdown = demoteTimeout(group);
  if (countdown !== undefined && row?.reportedState === 'stop_replication') return countdown.text;
  if (row?.assignedState === 'fast_forward') return `${candidate.name} fetches the WAL it misses`;
  return `${candidate.name} is being promoted`;
}

const rejoiningStates: readonly ReplicationState[] = [
  'draining',
  'demote_timeout',
  'demoted',
  'report_lsn',
  'join_secondary',
  'catchingup',
];

/** The last phase of a switchover or failover: the new primary is promoted, and the other nodes do not follow it yet. */
function followChange(group: Group, history: PrimaryHistory, monitor: MonitorEvidence): ClusterChange | undefined {
  const {primary} = group;
  const last = history.lastOutage;
  if (primary?.row === undefined || last === undefined || secondsSince(last.until, monitor) > aftermathSeconds) {
    return undefined;
  }
  const isOnItsWay = (node: GroupNode) =>
    isMoving(node) &&
    canAdvance(node) &&
    isIn(node, rejoiningStates) &&
    !inMaintenance(node) &&
    !last.settled.has(node.row?.id ?? -1);
  const isRecent = secondsSince(last.until, monitor) < followingSeconds;
  const followers = group.nodes.filter(
    node => node !== primary && (isOnItsWay(node) || (isRecent && isConnecting(group, node))),
  );
  // With two nodes, the new primary stays in wait_primary while the other node is down. The change counts as finished in that case.
  const awaited = group.nodes.some(
    node => node !== primary && isReporting(node) && !inMaintenance(node) && node.row?.assignedState !== 'dropped',
  );
  const waits = isIn(primary, ['wait_primary']) && !last.settled.has(primary.row.id);
  // Until pgaf has asked the new primary again, it has only an answer from before the promotion.
  const isUnconfirmed =
    isRecent &&
    primary.proof.writable === false &&
    (primary.postgresAge ?? 0) + answerSeconds > secondsSince(last.until, monitor);
  const settling = isUnconfirmed || (waits && (awaited || isMoving(primary)));
  if (followers.length === 0 && !settling) return undefined;
  const sinceSeconds = secondsSince(last.beganAt, monitor);
  const kind = last.cause === 'drop' ? 'failover' : last.cause;
  return {
    kind,
    from: last.oldPrimary,
    to: primary.name,
    sinceSeconds,
    step: followStep(primary, followers),
    overdue: false,
  };
}

function followStep(primary: GroupNode, followers: readonly GroupNode[]): string {
  if (followers.length > 0) return `${names(followers)} follow${followers.length === 1 ? 's' : ''} the new primary`;
  return primary.row?.assignedState === 'wait_primary'
    ? `${primary.name} waits for a standby`
    : `${primary.name} turns on synchronous replication`;
}

function maintenanceChange(group: Group): ClusterChange | undefined {
  const node = group.nodes.find(each => isMoving(each) && inMaintenance(each) && each.row?.assignedState !== 'dropped');
  if (node?.row === undefined) return undefined;
  const leaving = node.row.reportedState === 'maintenance';
  return change('maintenance', node, leaving ? `${node.name} leaves maintenance` : `${node.name} enters maintenance`);
}

function settingsChange(group: Group): ClusterChange | undefined {
  const node = group.nodes.find(each => isIn(each, ['apply_settings']));
  if (node === undefined) return undefined;
  return change('settings', node, `${node.name} applies new settings`);
}

function dropChange(group: Group): ClusterChange | undefined {
  const node = group.nodes.find(each => each.row?.assignedState === 'dropped' && isReporting(each));
  return node === undefined ? undefined : change('drop', node, `${node.name} is being dropped`);
}

function joinChange(group: Group): ClusterChange | undefined {
  const joining: readonly ReplicationState[] = [
    'init',
    'wait_standby',
    'catchingup',
    'join_secondary',
    'demoted',
    'report_lsn',
  ];
  const node = group.nodes.find(each => canAdvance(each) && isIn(each, joining));
  const settling = group.primary?.row;
  const unchecked = group.nodes.find(each => each !== group.primary && awaitsHealthCheck(each));
  if (node !== undefined) return change('join', node, `${node.name} joins: ${formatState(node)}`);
  if (settling !== undefined && group.primary !== undefined && settling.reportedState !== settling.assignedState) {
    return change('join', group.primary, `${group.primary.name}: ${formatState(group.primary)}`);
  }
  if (unchecked !== undefined) return change('join', unchecked, `${unchecked.name} joins: health not checked yet`);
  const connecting = group.nodes.find(each => isConnecting(group, each));
  if (connecting === undefined) return undefined;
  const step = isConnected(group, connecting) ? 'its PostgreSQL starts' : 'it connects to the primary';
  return change('join', connecting, `${connecting.name} joins: ${step}`);
}

/**
 * Whether a node has just become a secondary, and the primary does not list it yet or psql has not seen it running yet. The answers of the nodes can
 * be older than the monitor's.
 */
function isConnecting(group: Group, node: GroupNode): boolean {
  const isNew = (node.stateAge ?? connectingSeconds) < connectingSeconds;
  if (!isNew || group.primary?.proof.writable !== true || !isReadyStandby(node)) return false;
  return !isConnected(group, node) || node.problem?.kind === 'postgres-down';
}

/** Whether a standby has just come back and has not passed a health check yet. The monitor checks it within one health check period. */
function awaitsHealthCheck(node: GroupNode): boolean {
  const row = node.row;
  const fresh = node.rowCurrent && isReporting(node) && (node.stateAge ?? 0) < 10;
  return fresh && row?.reportedState === 'secondary' && row.assignedState === 'secondary' && row.health !== 'good';
}

function change(kind: ChangeKind, node: GroupNode, step: string): ClusterChange {
  const sinceSeconds = node.stateAge;
  return {kind, from: null, to: node.name, sinceSeconds, step, overdue: (sinceSeconds ?? 0) > budgets[kind]};
}

/** Formats a node's reported and assigned state as `secondary -> catchingup`, or as one state if both are the same. */
export function formatState(node: GroupNode): string {
  return node.row === undefined ? 'not registered' : statesOf(node.row);
}

/** Describes a change for the header: `switchover pg_node1 -> pg_node2, 2 s`. With usual names, the text takes at most 70 columns. */
export function formatChange(of: ClusterChange): string {
  const time = formatChangeTime('', of.sinceSeconds);
  switch (of.kind) {
    case 'switchover':
    case 'failover':
      return `${of.kind}${formatChangeDirection(of)}${time}`;
    case 'maintenance':
      return of.from === null
        ? `${of.step}${time}`
        : `maintenance of ${of.from}${of.to === null ? '' : ` -> ${of.to}`}${time}`;
    default:
      return `${of.step}${time}`;
  }
}

/** Formats a suffix such as `, no writes for 3 s`. The suffix is empty while the time would read 0 s. */
export function formatChangeTime(words: string, seconds: number | null): string {
  return seconds === null || seconds < 0.5 ? '' : `, ${words}${duration(seconds)}`;
}

function formatChangeDirection({from, to}: ClusterChange): string {
  if (to === null) return from === null ? '' : ` from ${from}`;
  if (from === to) return ` back to ${to}`;
  return from === null ? ` to ${to}` : ` ${from} -> ${to}`;
}

/** pg_autoctl demotes a stopped primary at once. If one still reports its old state, something prevents that, such as a read-only disk. */
function canAdvance(node: GroupNode): boolean {
  const {row, problem} = node;
  const isStuck =
    row?.assignedState === 'demoted' && canTakeWrites(row.reportedState) && problem?.kind === 'postgres-down';
  return isReporting(node) && !isStuck;
}

function isMoving(node: GroupNode): boolean {
  return node.rowCurrent && node.row !== undefined && node.row.reportedState !== node.row.assignedState;
}

function isIn(node: GroupNode, states: readonly ReplicationState[]): boolean {
  const row = node.row;
  return (
    node.rowCurrent && row !== undefined && (states.includes(row.reportedState) || states.includes(row.assignedState))
  );
}

/** Whether a node is the old primary: it still reports a primary state, or the monitor has assigned it a state of demotion. */
function givesUp(node: GroupNode): boolean {
  const row = node.row;
  if (row === undefined || isChosen(node)) return false;
  return canTakeWrites(row.reportedState) || ['draining', 'demote_timeout', 'demoted'].includes(row.assignedState);
}

function longestState(nodes: readonly GroupNode[]): number | null {
  const ages = nodes.map(node => node.stateAge).filter(age => age !== null);
  return ages.length === 0 ? null : Math.max(...ages);
}

function secondsSince(at: number, monitor: MonitorEvidence): number {
  return Math.max(0, (monitor.time - at) / 1000);
}

function names(nodes: readonly GroupNode[]): string {
  return nodes.map(node => node.name).join(', ');
}
