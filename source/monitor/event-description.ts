import type {ClusterEvent} from '../cluster/servers/monitor-reading.ts';

/**
 * The description of an event in the wording of 2.0 to 2.2. For a new goal state, 2.3 stores only the comment of its rule ("manual failover, >2-node
 * group -> primary drains, ..."), and names the rule in separate columns (`rule_section` of pgautofailover.event).
 */
export function eventDescription(
  event: Pick<ClusterEvent, 'nodeId' | 'nodeName' | 'reportedState' | 'assignedState'>,
  description: string,
  ruleSection: string | undefined,
): string {
  const isOld = /^(Setting goal state|New state|Node |Updating|Removing|Registering)/.test(description);
  if (ruleSection === undefined || isOld) return description;
  const {nodeId, nodeName, assignedState} = event;
  const why = ruleSection.startsWith('api_triggered') ? askedFor(event) : ownReason(event);
  return `Setting goal state of node ${nodeId} "${nodeName}" to ${assignedState}${why}: ${description}`;
}

/** The reason for a goal state that an operator has requested, such as a failover or maintenance. */
function askedFor({assignedState}: Pick<ClusterEvent, 'assignedState'>): string {
  switch (assignedState) {
    case 'draining':
    case 'prepare_promotion':
      return ' after a user-initiated failover';
    case 'prepare_maintenance':
    case 'wait_maintenance':
    case 'maintenance':
      return ' after a user-initiated start_maintenance call';
    case 'catchingup':
    case 'report_lsn':
      return ' after a user-initiated stop_maintenance call';
    default:
      return '';
  }
}

function ownReason({reportedState, assignedState}: Pick<ClusterEvent, 'reportedState' | 'assignedState'>): string {
  if (reportedState === 'secondary' && assignedState === 'catchingup') return ' after it became unhealthy';
  return reportedState === 'primary' && assignedState === 'wait_primary'
    ? ' because none of the standby nodes are healthy'
    : '';
}
