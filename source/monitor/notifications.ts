import type {NotifiedEvent} from '../cluster/readings/notified-event.ts';
import {parseReplicationState} from '../cluster/replication-state.ts';

/** A notification as PostgreSQL delivers it. `processId`: the backend that has sent it. */
export type Notification = {channel: string; payload?: string | undefined; processId: number};

/**
 * The events of one formation that some notifications tell of. For each event the monitor sends its description on the channel `log`, and
 * then the node's states as JSON on the channel `state`. Any role may send a notification, so whatever has another form is left out.
 */
export function notifiedEvents(
  notifications: readonly Notification[],
  formation: string,
  at: number,
): readonly NotifiedEvent[] {
  const descriptions = new Map<number, string>();
  const events: NotifiedEvent[] = [];
  for (const {channel, payload = '', processId} of notifications) {
    if (channel === 'log') descriptions.set(processId, payload);
    const states = channel === 'state' ? parseStates(payload, formation) : undefined;
    if (states !== undefined) events.push({...states, at, description: descriptions.get(processId) ?? ''});
  }
  return events;
}

function parseStates(payload: string, wanted: string): Omit<NotifiedEvent, 'at' | 'description'> | undefined {
  const {formation, nodeId, name, reportedState, goalState} = parseObject(payload);
  if (formation !== wanted || typeof nodeId !== 'number' || typeof name !== 'string') return undefined;
  if (typeof reportedState !== 'string' || typeof goalState !== 'string') return undefined;
  return {
    nodeId,
    nodeName: name,
    reportedState: parseReplicationState(reportedState),
    assignedState: parseReplicationState(goalState),
  };
}

function parseObject(text: string): Readonly<Record<string, unknown>> {
  try {
    return {...JSON.parse(text)};
  } catch {
    // It is not from the monitor.
    return {};
  }
}
