import {memoize} from '../../../scheduling/memoize.ts';
import {canTakeWrites, type ReplicationState} from '../../replication-state.ts';
import type {ClusterEvent} from '../../servers/monitor-reading.ts';

/** The last time that a node was promoted, and has written a timeline. */
type Promotion = {
  id: number;
  timeline: number;
  /** The node that had been promoted to the same timeline, and stayed so when this one was demoted. */
  rival?: string;
  /** The node has begun a new copy since. */
  isReplaced?: true;
};

/** Two nodes have written one timeline, so the data of one differs from the primary's. Neither pg_rewind nor the monitor can see that. */
export type Fork = Promotion & {rival: string};

/** pg_autoctl promotes PostgreSQL on its way to stop_replication. */
export function isPromoted(state: ReplicationState): boolean {
  return state === 'stop_replication' || canTakeWrites(state);
}

const promotionsOf = memoize((events: readonly ClusterEvent[]): ReadonlyMap<string, Promotion> => {
  const promotions = new Map<string, Promotion>();
  /** The nodes that are promoted, and that the monitor has not demoted. */
  const leading = new Map<string, Pick<ClusterEvent, 'group' | 'timeline'>>();
  const reported = new Map<string, ReplicationState>();
  for (const event of events) {
    const {nodeId: id, nodeName: name, reportedState, assignedState, group, timeline} = event;
    // A lost primary keeps its reported state, so only a new one begins a promotion.
    if (isPromoted(reportedState) && (leading.has(name) || reported.get(name) !== reportedState)) {
      const highest = Math.max(timeline, leading.get(name)?.timeline ?? 0);
      promotions.set(name, {id, timeline: highest});
      leading.set(name, {group, timeline: highest});
    }
    reported.set(name, reportedState);
    const own = promotions.get(name);
    if (own === undefined || (isPromoted(reportedState) && isPromoted(assignedState))) continue;
    if (leading.delete(name)) {
      const [rival] =
        leading.entries().find(([, other]) => other.group === group && other.timeline === own.timeline) ?? [];
      if (rival !== undefined) promotions.set(name, {...own, rival});
    } else if (reportedState === 'init' || reportedState === 'wait_standby') {
      promotions.set(name, {...own, isReplaced: true});
    }
  }
  return promotions;
});

/**
 * The fork of a node, by the monitor's events. `primary` has the timeline that its PostgreSQL reports, because pg_autoctl may report an older one after a
 * promotion.
 */
export function forkOf(
  name: string,
  events: readonly ClusterEvent[],
  primary: {name: string; timeline: number | undefined} | undefined,
): Fork | undefined {
  const own = promotionsOf(events).get(name);
  if (own === undefined || name === primary?.name) return undefined;
  const isContinued =
    own.timeline === primary?.timeline && own.timeline === promotionsOf(events).get(primary.name)?.timeline;
  const rival = own.rival ?? (isContinued ? primary.name : undefined);
  return rival === undefined ? undefined : {...own, rival};
}
