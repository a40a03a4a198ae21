import {type ReplicationState, writableStates} from '../../replication-state.ts';
import {current, latest, type Sample} from '../../sample.ts';
import type {MonitorMessage, MonitorNode} from '../../servers/monitor-reading.ts';
import type {SetupReading} from '../../setup/setup-reading.ts';
import {type Group, type GroupNode, isReporting} from '../group.ts';
import {canBePromoted, isMissingNode} from './fault-tolerance.ts';

/** An election: the monitor looks for the standby to promote. */
export type Election = {
  /** The node that the monitor has chosen to promote. Undefined before the choice. */
  candidate: GroupNode | undefined;
  /** The nodes in the replication quorum whose report the monitor is still waiting for. */
  awaited: readonly GroupNode[];
  /** An awaited node that first replays its WAL. pg_autoctl is silent until that is done. */
  replaying: GroupNode | undefined;
  /** The nodes that have to report and are silent. The monitor waits for them for ever. */
  missing: readonly GroupNode[];
  /** `candidates` counts the quorum nodes that report to the monitor. `required` is the number that the election needs. */
  candidates: number;
  required: number;
  /** Whether every node that could be promoted has candidate priority 0. */
  nobodyMayWin: boolean;
  /** Why the election cannot complete without help, as a code of docs/findings.md. Undefined if the election is not stuck. */
  stuck: 'R05' | 'R06' | 'R08' | 'R09' | 'R10' | undefined;
  /** The monitor's latest message about the election. */
  message: string | undefined;
};

const electionStates: readonly ReplicationState[] = [
  'draining',
  'demote_timeout',
  'report_lsn',
  'fast_forward',
  'prepare_promotion',
  'stop_replication',
  'join_secondary',
];
const chosenStates: readonly ReplicationState[] = ['fast_forward', 'prepare_promotion', 'stop_replication'];

/** How long a message of the monitor counts as current. The monitor repeats its messages about once a second. */
const messageSeconds = 60;

export function electionOf(group: Group, messages: readonly MonitorMessage[], now: number): Election | undefined {
  const nodes = group.nodes.filter(node => node.rowCurrent && node.row !== undefined);
  const running = nodes.some(node => isIn(node, electionStates));
  const candidate = nodes.find(node => isChosen(node));
  const settled = group.primary !== undefined && candidate === undefined;
  if (!running || settled) return undefined;
  const voters = nodes.filter(isVoter);
  const asked = candidate === undefined && nodes.some(node => isIn(node, ['report_lsn']));
  const awaited = asked ? voters.filter(node => node.row?.reportedState !== 'report_lsn') : [];
  const replaying = awaited.find(node => node.progress !== undefined);
  const missing = awaited.filter(node => !isReporting(node) && node.progress === undefined);
  const candidates = voters.filter(node => isReporting(node) && !inMaintenance(node)).length;
  const required = nodes.length > 2 ? group.numberSyncStandbys + 1 : 1;
  const able = nodes.filter(node => isReporting(node) && !inMaintenance(node) && !isFormerPrimary(node));
  const part = {candidate, awaited, replaying, missing, candidates, required, nobodyMayWin: !able.some(canBePromoted)};
  return {...part, stuck: stuckRule(part, group), message: lastMessage(messages, now)};
}

/** The reason why an election could not complete if the primary were lost now. `nodes` are the nodes that must come back first. */
export type ElectionObstacle = {kind: 'silent' | 'maintenance' | 'too-few'; nodes: readonly GroupNode[]};

/**
 * Applies the monitor's election rules for three or more nodes. Every quorum node must report its LSN, and number_sync_standbys + 1 nodes must be
 * candidates. A lone standby is promoted without an election. The election guard also needs a standby in maintenance.
 */
export function electionObstacle(group: Group): ElectionObstacle | undefined {
  const others = group.nodes.filter(node => node !== group.primary && node.rowCurrent && !isFormerPrimary(node));
  if (others.length < 2) return undefined;
  const silent = others.filter(node => isVoter(node) && isMissingNode(node));
  if (silent.length > 0) return {kind: 'silent', nodes: silent};
  if (group.unheard.length > 0) return {kind: 'maintenance', nodes: group.unheard};
  const voters = others.filter(node => isVoter(node) && isReporting(node));
  if (group.numberSyncStandbys === 0 || voters.length > group.numberSyncStandbys) return undefined;
  const away = others.filter(node => node.row?.replicationQuorum === true && inMaintenance(node));
  return {kind: away.length > 0 ? 'maintenance' : 'too-few', nodes: away};
}

/** Whether the monitor has chosen a node for promotion, and the node does not report a primary state yet. */
export function isChosen(node: GroupNode): boolean {
  const row = node.row;
  if (row === undefined || !node.rowCurrent) return false;
  return (
    chosenStates.includes(row.assignedState) ||
    (chosenStates.includes(row.reportedState) && ['wait_primary', 'primary', 'single'].includes(row.assignedState))
  );
}

/**
 * Whether the monitor has told a node to fetch WAL that no other node has, which never ends. The monitor chooses the winner by LSN, but the most
 * advanced node by timeline first, and the winner's timeline may be stale. Like the monitor, this ignores the last report of a lost primary.
 */
export function fetchesFromItself(node: MonitorNode, nodes: readonly MonitorNode[]): boolean {
  return node.reportedState === 'report_lsn' && node.assignedState === 'fast_forward' && hasMostWal(node, nodes);
}

/** The states in which the monitor has only the LSN of a node's last report as the primary. */
export const lostPrimaryStates: readonly ReplicationState[] = [...writableStates, 'draining', 'demote_timeout'];

function hasMostWal({lsn, group}: MonitorNode, nodes: readonly MonitorNode[]): boolean {
  const rivals = nodes.filter(other => other.group === group && !lostPrimaryStates.includes(other.reportedState));
  return lsn !== undefined && rivals.every(other => (other.lsn ?? 0n) <= lsn);
}

/** A candidate's timeline does not change while it waits. So if a busy host misses a reading, the last one from this wait still counts. */
export function candidateSetup(
  sample: Sample<SetupReading> | undefined,
  {stateAgeSeconds}: MonitorNode,
  now: number,
): SetupReading | undefined {
  const last = latest(sample);
  return current(sample) ?? (last !== undefined && now - last.at < stateAgeSeconds * 1000 ? last.value : undefined);
}

/**
 * Whether a node has nothing of the newest timeline, as a former primary that was never rewound. Its LSN may still be the highest. Only its files
 * show this, because pg_autoctl may report an old timeline.
 */
export function isLeftBehind(setup: SetupReading | undefined, nodes: readonly MonitorNode[]): boolean {
  const {timeline = Infinity, walTimeline = Infinity} = setup ?? {};
  return nodes.some(other => other.timeline > Math.max(timeline, walTimeline));
}

/** The candidates that have all WAL of the newest timeline, if `winner` does not count. `nodes` are those of its group. The best comes first. */
export function rightfulWinners(winner: MonitorNode, nodes: readonly MonitorNode[]): readonly MonitorNode[] {
  const others = nodes.filter(({id}) => id !== winner.id);
  return others
    .filter(({reportedState, assignedState}) => reportedState === 'report_lsn' && assignedState === 'report_lsn')
    .filter(
      node =>
        node.candidatePriority > 0 &&
        hasMostWal(node, others) &&
        others.every(({timeline}) => timeline <= node.timeline),
    )
    .toSorted((one, other) => other.candidatePriority - one.candidatePriority);
}

export function inMaintenance(node: Pick<GroupNode, 'row'>): boolean {
  return [node.row?.reportedState, node.row?.assignedState].some(
    state => state === 'maintenance' || state === 'wait_maintenance' || state === 'prepare_maintenance',
  );
}

/** Whether an election counts this node: it is in the quorum, is not in maintenance, and is not being demoted or dropped. */
function isVoter(node: GroupNode): boolean {
  return node.row?.replicationQuorum === true && !inMaintenance(node) && !isFormerPrimary(node);
}

function isFormerPrimary(node: GroupNode): boolean {
  return isIn(node, ['dropped']) || ['draining', 'demote_timeout', 'demoted'].includes(node.row?.assignedState ?? '');
}

function isIn(node: GroupNode, states: readonly ReplicationState[]): boolean {
  const row = node.row;
  return row !== undefined && (states.includes(row.reportedState) || states.includes(row.assignedState));
}

/** The monitor's rows of the nodes of a group. */
export function rowsOf({nodes}: Group): readonly MonitorNode[] {
  return nodes.flatMap(({row}) => row ?? []);
}

function stuckRule(
  election: Pick<Election, 'candidate' | 'awaited' | 'missing' | 'candidates' | 'required' | 'nobodyMayWin'>,
  group: Group,
): Election['stuck'] {
  const {candidate, awaited, missing} = election;
  if (candidate !== undefined) {
    // The monitor does not choose another candidate when the machine of the chosen one is gone.
    if (candidate.gone !== null) return 'R10';
    // It may have much WAL to fetch or to replay.
    const age = candidate.progress === undefined ? (candidate.stateAge ?? 0) : 0;
    const row = candidate.row;
    if (row?.assignedState === 'fast_forward' && (age > 60 || fetchesFromItself(row, rowsOf(group)))) return 'R09';
    const limit = row?.assignedState === 'stop_replication' ? group.settings.primaryDemoteTimeout / 1000 + 10 : 60;
    return age > limit ? 'R10' : undefined;
  }
  if (group.refusal !== undefined) return 'R08';
  if (missing.length > 0) return 'R05';
  if (isLeftAlone(election, group)) return 'R08';
  if (awaited.length > 0 || !allHaveReported(group)) return undefined;
  if (election.candidates < election.required) return 'R06';
  const reported = group.nodes.filter(node => node.row?.reportedState === 'report_lsn');
  const waited = Math.min(...reported.map(node => node.stateAge ?? 0));
  if (reported.length > 0 && (election.nobodyMayWin || waited > 10)) return 'R08';
  return undefined;
}

/** Whether the old primary is the only node left. The monitor then keeps assigning it a state that pg_autoctl cannot reach. */
function isLeftAlone({nobodyMayWin, awaited}: Pick<Election, 'nobodyMayWin' | 'awaited'>, {nodes}: Group): boolean {
  return nobodyMayWin && awaited.length === 1 && nodes.length === 1;
}

/** Whether at least one node has reported its LSN, and so has every node that the monitor has assigned report_lsn. */
function allHaveReported(group: Group): boolean {
  const states = group.nodes.map(node => node.row);
  return (
    states.some(row => row?.reportedState === 'report_lsn') &&
    !states.some(row => row?.assignedState === 'report_lsn' && row.reportedState !== 'report_lsn')
  );
}

function lastMessage(messages: readonly MonitorMessage[], now: number): string | undefined {
  return messages.findLast(message => now - message.at <= messageSeconds * 1000 && aboutElections.test(message.text))
    ?.text;
}

const aboutElections =
  /Failover still in progress|failover candidate|most advanced|needs to fetch missing WAL|failed to select one of them/i;
