import {canTakeWrites, type ReplicationState} from '../../replication-state.ts';
import {type Group, type GroupNode, isReporting} from '../group.ts';

/** The facts that decide whether a group survives the loss of a node. Standbys of one kind are interchangeable, so they are only counted. */
export type Redundancy = {
  numberSyncStandbys: number;
  /** The number of healthy standbys in the replication quorum. Each can acknowledge commits and take part in an election. */
  quorum: number;
  /** Healthy standbys outside the quorum that may be promoted. */
  asynchronous: number;
  /** The number of standbys that acknowledge commits but cannot be promoted now. A standby in maintenance, for example, keeps streaming. */
  acknowledging: number;
  /** The number of quorum standbys that cannot report their LSN. An election would wait for each of them for ever. */
  missing: number;
  /** The number of healthy, connected standbys that may be promoted. */
  candidates: number;
  /** Whether the primary's keeper reports. Only the keeper can turn off synchronous replication when the monitor asks for that. */
  primaryReports: boolean;
  /** Whether the primary is in a state from which the monitor fails over, and the election guard would allow that. */
  failsOver: boolean;
  /** The number of registered standbys, dead or alive. The monitor promotes a lone standby without an election. */
  registered: number;
};

/**
 * How many more nodes can be lost, one after the other, while writes stay possible or return after an automatic failover. This follows the election rule
 * of pg_auto_failover 2.x: every quorum node must report, and number_sync_standbys + 1 of them must be candidates.
 */
export function toleratedFailures(redundancy: Redundancy): number {
  const {quorum, asynchronous} = redundancy;
  const losses = [afterPrimaryLoss(redundancy)];
  if (quorum > 0) losses.push(afterQuorumLoss(redundancy));
  if (asynchronous > 0)
    losses.push({...redundancy, asynchronous: asynchronous - 1, candidates: Math.max(0, redundancy.candidates - 1)});
  return Math.min(...losses.map(after => (after === undefined ? 0 : 1 + toleratedFailures(after))));
}

/** The redundancy that is left after the primary is lost and a standby has taken over. Undefined if no standby could take over. */
export function afterPrimaryLoss(redundancy: Redundancy): Redundancy | undefined {
  const {numberSyncStandbys, quorum, asynchronous, missing, candidates, failsOver, registered} = redundancy;
  if (!failsOver || missing > 0 || candidates === 0) return undefined;
  const lone = registered === 1;
  if (!lone && numberSyncStandbys > 0 && quorum < numberSyncStandbys + 1) return undefined;
  const next = {...redundancy, candidates: candidates - 1, primaryReports: true, failsOver: true};
  if (quorum > 0) return {...next, quorum: quorum - 1};
  return asynchronous > 0 ? {...next, asynchronous: asynchronous - 1} : undefined;
}

/** The redundancy that is left after a quorum standby is lost. Undefined if commits would then wait. */
export function afterQuorumLoss(redundancy: Redundancy): Redundancy | undefined {
  const {numberSyncStandbys, quorum, acknowledging, missing, primaryReports} = redundancy;
  const needed = numberSyncStandbys > 0 || primaryReports ? numberSyncStandbys : 1;
  if (quorum - 1 + acknowledging < needed) return undefined;
  return {...redundancy, quorum: quorum - 1, missing: missing + 1, candidates: Math.max(0, redundancy.candidates - 1)};
}

export function redundancyOf(group: Group): Redundancy {
  const standbys = group.nodes.filter(node => node !== group.primary && node.row?.assignedState !== 'dropped');
  const sound = standbys.filter(node => isReadyStandby(node) && node.fork === undefined);
  const connected = sound.filter(node => isConnected(group, node));
  return {
    numberSyncStandbys: group.numberSyncStandbys,
    quorum: connected.filter(node => node.row?.replicationQuorum === true).length,
    asynchronous: connected.filter(node => node.row?.replicationQuorum === false && canBePromoted(node)).length,
    acknowledging: standbys.filter(node => !isReadyStandby(node) && acknowledges(group, node)).length,
    missing: standbys.filter(node => node.row?.replicationQuorum === true && isMissingNode(node)).length,
    candidates: connected.filter(canBePromoted).length,
    primaryReports: group.primary !== undefined && isReporting(group.primary),
    failsOver: isReplaceable(group.primary?.row) && group.unheard.length === 0,
    registered: standbys.length,
  };
}

/** Whether the monitor would replace a lost primary. It does not during most changes of state (IsInPrimaryState in node_metadata.c). */
function isReplaceable(row: GroupNode['row']): boolean {
  if (row === undefined) return false;
  const settled: readonly ReplicationState[] = ['primary', 'apply_settings'];
  return row.reportedState === row.assignedState
    ? canTakeWrites(row.assignedState)
    : settled.includes(row.reportedState) && settled.includes(row.assignedState);
}

/** Whether a node is a standby that the monitor could promote now. */
export function isReadyStandby(node: GroupNode): boolean {
  const row = node.row;
  return (
    node.rowCurrent &&
    row?.reportedState === 'secondary' &&
    row.assignedState === 'secondary' &&
    row.health === 'good' &&
    row.postgresRunning &&
    isReporting(node)
  );
}

/** Whether an election would wait in vain for this quorum node. An election does not wait for a node that is being demoted or dropped. */
export function isMissingNode(node: GroupNode): boolean {
  if (['draining', 'demote_timeout', 'demoted', 'dropped'].includes(node.row?.assignedState ?? '')) return false;
  return !isReporting(node) || isStopped(node);
}

/** Whether a keeper reports that its PostgreSQL does not run, although an election would need its WAL position. */
function isStopped({row}: GroupNode): boolean {
  if (row === undefined || row.postgresRunning) return false;
  const standby: readonly ReplicationState[] = ['secondary', 'catchingup'];
  return standby.includes(row.assignedState) && [...standby, 'demoted'].includes(row.reportedState);
}

export function canBePromoted(node: GroupNode): boolean {
  return (node.row?.candidatePriority ?? 0) > 0;
}

function acknowledges(group: Group, node: GroupNode): boolean {
  return isReporting(node) && (group.synchronous?.live.some(row => row.nodeId === node.row?.id) ?? false);
}

/** A standby counts as connected unless the primary reports otherwise. If the primary is silent, the standby's own report decides. */
export function isConnected(group: Group, node: GroupNode): boolean {
  const reading = group.primary?.postgres;
  if (reading === undefined || reading.inRecovery) {
    return node.postgres?.inRecovery !== true || node.postgres.receiverStatus === 'streaming';
  }
  return reading.replication.some(row => row.nodeId === node.row?.id && row.state === 'streaming');
}
