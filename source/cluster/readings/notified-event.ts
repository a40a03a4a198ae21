import type {ClusterEvent} from '../snapshot.ts';

/** What the monitor's notification says of an event that pgaf has not read yet. `at` is estimated, on the monitor's clock. */
export type NotifiedEvent = Pick<
  ClusterEvent,
  'at' | 'nodeId' | 'nodeName' | 'reportedState' | 'assignedState' | 'description'
>;

/** A notification can arrive after the read that has brought its event. That event is among the newest. */
const comparedEvents = 10;

/** The notified events after the last one that was read. One that only repeats a recent event waits for its read. */
export function notYetRead(
  notified: readonly NotifiedEvent[],
  read: readonly ClusterEvent[],
): readonly NotifiedEvent[] {
  const newest = read.slice(-comparedEvents);
  return notified.slice(notified.findLastIndex(one => newest.some(other => isSame(one, other))) + 1);
}

function isSame(one: NotifiedEvent, other: NotifiedEvent): boolean {
  return (
    one.nodeId === other.nodeId &&
    one.reportedState === other.reportedState &&
    one.assignedState === other.assignedState &&
    // pgaf puts words in front of what version 2.3 says.
    other.description.endsWith(one.description)
  );
}
