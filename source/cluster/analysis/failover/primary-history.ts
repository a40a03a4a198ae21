import {memoize} from '../../../scheduling/memoize.ts';
import {canTakeWrites, type ReplicationState} from '../../replication-state.ts';
import type {ClusterEvent} from '../../servers/monitor-reading.ts';
import {askedFor, type Outage} from '../../writes/outage.ts';

/** The history of a group's primary, according to the monitor's events. Times are milliseconds since 1970 by the monitor's clock. */
export type PrimaryHistory = {
  /** The write outage that has not ended by the newest event. */
  outage: MonitorOutage | undefined;
  /** The most recent write outage that has ended. */
  lastOutage: EndedOutage | undefined;
};

/** An outage as the monitor's events show it. The monitor notices a failure late, so only a planned outage has its true start. */
export type MonitorOutage = Outage & {
  oldPrimary: string;
  /** The time of the event that took the primary out of service. `from` is earlier if the monitor had already marked it as unhealthy. */
  beganAt: number;
  cause: 'switchover' | 'failover' | 'maintenance' | 'drop';
};

/** One that has ended. `settled` has the nodes that have reached their roles; their later changes have another cause. */
type EndedOutage = MonitorOutage & {
  until: number;
  newPrimary: string;
  settled: ReadonlySet<number>;
};

type NodeStates = {name: string; reported: ReplicationState; assigned: ReplicationState};

/** How many of the newest events are replayed. No switchover or failover produces nearly that many. */
const replayedEvents = 500;

/** The history of every group that has events. It is memoized, because the events rarely change and are read many times a second. */
export const historiesOf = memoize((events: readonly ClusterEvent[]): ReadonlyMap<number, PrimaryHistory> => {
  const groups = Map.groupBy(events.slice(-replayedEvents), event => event.group);
  return new Map([...groups].map(([group, own]) => [group, replayHistory(own, group)]));
});

export function replayHistory(events: readonly ClusterEvent[], group: number): PrimaryHistory {
  const {outage, ended} = outagesOf(events, group);
  return {outage, lastOutage: ended.at(-1)};
}

/** Replays the monitor's events, oldest first, and returns every outage of a group. Outages before the first event are not known. */
export function outagesOf(
  events: readonly ClusterEvent[],
  group: number,
): {outage: MonitorOutage | undefined; ended: readonly EndedOutage[]} {
  const states = new Map<number, NodeStates>();
  let writer: {id: number; name: string} | undefined;
  let unhealthySince: number | undefined;
  let outage: MonitorOutage | undefined;
  const ended: EndedOutage[] = [];
  let settled = new Set<number>();
  for (const event of events) {
    if (event.group !== group) continue;
    if (event.description.startsWith('Removing node')) states.delete(event.nodeId);
    else states.set(event.nodeId, {name: event.nodeName, reported: event.reportedState, assigned: event.assignedState});
    if (event.nodeId === writer?.id) unhealthySince = healthMark(event, unhealthySince);
    const next = writerOf(states, event.nodeId);
    if (next !== undefined) {
      if (outage !== undefined) {
        settled = new Set();
        ended.push({...outage, until: event.at, newPrimary: next.name, settled});
      }
      if (event.reportedState === event.assignedState && ['primary', 'secondary'].includes(event.reportedState))
        settled.add(event.nodeId);
      if (next.id !== writer?.id) unhealthySince = undefined;
      outage = undefined;
    } else if (writer !== undefined) {
      const cause = causeOf(event.description);
      const asked = askedFor(cause);
      outage = {
        from: unhealthySince ?? event.at,
        until: null,
        bound: asked === undefined ? 'least' : 'about',
        oldPrimary: writer.name,
        newPrimary: null,
        why: null,
        asked,
        beganAt: event.at,
        cause,
      };
    }
    writer = next;
  }
  return {outage, ended};
}

/** Finds the writable node, trying the node of the newest event first. A node dropped by force leaves no event and would look writable for ever. */
function writerOf(states: ReadonlyMap<number, NodeStates>, newest: number): {id: number; name: string} | undefined {
  const latest = states.get(newest);
  if (latest !== undefined && writes(latest)) return {id: newest, name: latest.name};
  for (const [id, node] of states) if (writes(node)) return {id, name: node.name};
  return undefined;
}

function writes(node: NodeStates): boolean {
  return canTakeWrites(node.reported) && canTakeWrites(node.assigned);
}

function healthMark(event: ClusterEvent, since: number | undefined): number | undefined {
  if (event.description.includes('is marked as unhealthy')) return event.at;
  return event.description.includes('is marked as healthy') ? undefined : since;
}

function causeOf(description: string): MonitorOutage['cause'] {
  if (description.includes('user-initiated failover')) return 'switchover';
  if (description.includes('start_maintenance')) return 'maintenance';
  if (/remov|dropped/i.test(description)) return 'drop';
  return 'failover';
}
