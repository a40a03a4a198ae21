import type {Assessment} from '../cluster/assessment.ts';
import type {NotifiedEvent} from '../cluster/readings/notified-event.ts';

/** The nodes with the states from the newest notifications. Only the table shows them: the verdict and the findings wait for the read. */
export function withNotifiedStates(assessment: Assessment, notified: readonly NotifiedEvent[]): Assessment {
  if (notified.length === 0) return assessment;
  const nodes = assessment.nodes.map(node => {
    const event = notified.findLast(({nodeId}) => nodeId === node.id);
    return event === undefined
      ? node
      : {...node, reportedState: event.reportedState, assignedState: event.assignedState};
  });
  return {...assessment, nodes};
}
