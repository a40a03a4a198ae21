/** The states of a pg_auto_failover node, in the order of `pgautofailover.replication_state` (pgautofailover.sql). */
export const replicationStates = [
  'unknown',
  'init',
  'single',
  'wait_primary',
  'primary',
  'draining',
  'demote_timeout',
  'demoted',
  'catchingup',
  'secondary',
  'prepare_promotion',
  'stop_replication',
  'wait_standby',
  'maintenance',
  'join_primary',
  'apply_settings',
  'prepare_maintenance',
  'wait_maintenance',
  'report_lsn',
  'fast_forward',
  'join_secondary',
  'dropped',
] as const;

export type ReplicationState = (typeof replicationStates)[number];

/** Parses the state of a node. A state that only a newer monitor has becomes `unknown`. */
export function parseReplicationState(text: string): ReplicationState {
  return replicationStates.find(state => state === text) ?? 'unknown';
}

/** The states in which the monitor expects a node to accept writes (CanTakeWrites in node_metadata.c). */
export const writableStates: readonly ReplicationState[] = [
  'single',
  'primary',
  'wait_primary',
  'join_primary',
  'apply_settings',
];

export function canTakeWrites(state: ReplicationState): boolean {
  return writableStates.includes(state);
}

/** Formats a node's states as `secondary -> catchingup`, or as one state if the node has reached its assigned state. */
export function statesOf({reportedState, assignedState}: Record<'reportedState' | 'assignedState', string>): string {
  return reportedState === assignedState ? reportedState : `${reportedState} -> ${assignedState}`;
}
