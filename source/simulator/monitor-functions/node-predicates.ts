import {canTakeWrites, type ReplicationState} from '../../cluster/replication-state.ts';
import type {MonitorRow} from './tables.ts';

type States = Pick<MonitorRow, 'reportedstate' | 'goalstate'>;

/** Whether a node has reached its assigned state, and that is one of the given states (IsCurrentState). */
export function isCurrent(row: States | undefined, ...states: readonly ReplicationState[]): boolean {
  return row !== undefined && row.goalstate === row.reportedstate && states.includes(row.goalstate);
}

/** Whether only a primary, or a primary that is stepping down, can be in this state (StateBelongsToPrimary). */
export function belongsToPrimary(state: ReplicationState): boolean {
  return canTakeWrites(state) || state === 'draining' || state === 'demote_timeout' || state === 'prepare_maintenance';
}

/** Whether a failover can start from a primary in this state (CanInitiateFailover). */
export function canInitiateFailover(state: ReplicationState): boolean {
  return state === 'single' || state === 'primary';
}

/** Whether a node is in a stable writable state, or between `primary` and `apply_settings` (IsInPrimaryState). */
export function isInPrimaryState(row: States | undefined): boolean {
  if (row === undefined) return false;
  if (row.goalstate === row.reportedstate) return canTakeWrites(row.goalstate);
  return isPrimaryOrApplying(row.goalstate) && isPrimaryOrApplying(row.reportedstate);
}

/** Whether a node is a primary that the monitor has ordered to step down (IsBeingDemotedPrimary). */
export function isBeingDemoted(row: States | undefined): boolean {
  return (
    row !== undefined &&
    belongsToPrimary(row.reportedstate) &&
    ['draining', 'demote_timeout', 'prepare_maintenance'].includes(row.goalstate)
  );
}

/** Whether a node is a former primary that is assigned `demoted` (IsDemotedPrimary). */
export function isDemoted(row: States | undefined): boolean {
  return row?.goalstate === 'demoted' && (belongsToPrimary(row.reportedstate) || row.reportedstate === 'demoted');
}

const promotionSteps: Partial<Record<ReplicationState, readonly ReplicationState[]>> = {
  report_lsn: ['fast_forward', 'prepare_promotion'],
  fast_forward: ['fast_forward', 'prepare_promotion'],
  prepare_promotion: ['prepare_promotion', 'stop_replication', 'wait_primary'],
  stop_replication: ['stop_replication', 'wait_primary'],
};

/** Whether a node is in one of the steps of its promotion (IsBeingPromoted). */
export function isBeingPromoted(row: States): boolean {
  return promotionSteps[row.reportedstate]?.includes(row.goalstate) === true;
}

const streamingSteps: Partial<Record<ReplicationState, readonly ReplicationState[]>> = {
  prepare_promotion: ['stop_replication', 'wait_primary'],
  stop_replication: ['stop_replication', 'wait_primary'],
  wait_primary: ['wait_primary', 'primary'],
  primary: ['primary'],
};

/** Whether a promotion has come far enough for other standbys to stream from the node (CandidateNodeIsReadyToStreamWAL). */
export function isReadyToStream(row: States): boolean {
  return streamingSteps[row.reportedstate]?.includes(row.goalstate) === true;
}

/** Whether a node is being promoted, or takes part in an election (IsParticipatingInPromotion). */
export function isParticipatingInPromotion(row: States): boolean {
  const electing = (state: ReplicationState) => state === 'report_lsn' || state === 'join_secondary';
  return isBeingPromoted(row) || electing(row.reportedstate) || electing(row.goalstate);
}

/** Whether a node is assigned one of the maintenance states (IsInMaintenance). */
export function isInMaintenance(row: States): boolean {
  return ['prepare_maintenance', 'wait_maintenance', 'maintenance'].includes(row.goalstate);
}

function isPrimaryOrApplying(state: ReplicationState): boolean {
  return state === 'primary' || state === 'apply_settings';
}
