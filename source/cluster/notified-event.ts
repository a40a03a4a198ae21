import type {ClusterEvent} from './snapshot.ts';

/** What the monitor's notification says of an event that pgaf has not read yet. `at` is estimated, on the monitor's clock. */
export type NotifiedEvent = Pick<
  ClusterEvent,
  'at' | 'nodeId' | 'nodeName' | 'reportedState' | 'assignedState' | 'description'
>;

/** A notification can arrive after the read that has brought its event. That event is among the newest. */
const comparedEvents = 10;

/** The notified events that are not among the events that were read. */
export function notYetRead(
  notified: readonly NotifiedEvent[],
  read: readonly ClusterEvent[],
): readonly NotifiedEvent[] {
  const newest = read.slice(-comparedEvents);
  return notified.filter(one => !newest.some(other => isSame(one, other)));
}

/** The estimate of the time is off by less than this. */
const sameMomentMs = 1000;

function isSame(one: NotifiedEvent, other: NotifiedEvent): boolean {
  return (
    Math.abs(one.at - other.at) < sameMomentMs &&
    one.nodeId === other.nodeId &&
    one.reportedState === other.reportedState &&
    one.assignedState === other.assignedState &&
    // pgaf puts words in front of what version 2.3 says.
    other.description.endsWith(one.description)
  );
}
