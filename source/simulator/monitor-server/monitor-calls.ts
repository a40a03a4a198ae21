import type {MonitorCall} from '../monitor-functions/answer.ts';

/** The call of a monitor function that changes something, from its arguments in the order of pgautofailover.sql; undefined for an unknown function. */
export function monitorCall(
  call: string,
  [first = '', second = '', third = '']: readonly string[],
): MonitorCall | undefined {
  switch (call) {
    case 'perform_failover':
      return {call, formation: first, group: Number(second)};
    case 'perform_promotion':
      return {call, formation: first, node: second};
    case 'start_maintenance':
    case 'stop_maintenance':
      return {call, nodeId: Number(first)};
    case 'set_node_candidate_priority':
      return {call, formation: first, node: second, priority: Number(third)};
    case 'set_node_replication_quorum':
      return {call, formation: first, node: second, quorum: third === 'true'};
    case 'set_formation_number_sync_standbys':
      return {call, formation: first, standbys: Number(second)};
    case 'remove_node':
      return {call, nodeId: Number(first), force: second === 'true'};
    default:
      return undefined;
  }
}
