import {type GuardEvent, guardEventOf} from '../../cluster/analysis/monitor/guard-events.ts';
import type {ReplicationState} from '../../cluster/replication-state.ts';
import type {ClusterEvent} from '../../cluster/servers/monitor-reading.ts';
import type {TimelineFact} from './timeline-event.ts';

/** Turns the monitor's events into sentences. Steps that mean nothing to a reader are left out, because one switchover has 25 events. */
export function monitorTimeline(events: readonly ClusterEvent[]): readonly TimelineFact[] {
  const facts: TimelineFact[] = [];
  const unreached = new Set<number>();
  const reported = new Map<number, ReplicationState>();
  let ofGuard: string | undefined;
  for (const event of events) {
    // The guard repeats a lasting refusal after every other event.
    if (event.description === ofGuard) continue;
    if (guardEventOf(event) !== undefined) ofGuard = event.description;
    else if (event.reportedState === 'primary' && event.description.startsWith('New state')) ofGuard = undefined;
    const words = describeEvent(event, reported.get(event.nodeId), unreached);
    reported.set(event.nodeId, event.reportedState);
    if (words !== undefined) facts.push({at: event.at, source: 'monitor', about: event.nodeName, ...words});
  }
  return facts;
}

type EventDescription = Pick<TimelineFact, 'text' | 'tone' | 'isTurn'>;

function describeEvent(
  event: ClusterEvent,
  before: ReplicationState | undefined,
  unreached: Set<number>,
): EventDescription | undefined {
  const {description, nodeName: name} = event;
  const guard = guardEventOf(event);
  if (guard !== undefined) return describeGuard(guard, event);
  const mark = /is marked as (un)?healthy/.exec(description);
  if (mark !== null) return describeHealth(event, mark[1] !== undefined, unreached);
  if (description.startsWith('New state is reported')) return describeReport(event, before);
  if (description.startsWith('Removing node')) return plain(`${name} was removed from the cluster`);
  return description.startsWith('Setting goal state') ? describeGoal(event) : undefined;
}

function describeGuard({verb, words, awaitsNode}: GuardEvent, event: ClusterEvent): EventDescription | undefined {
  switch (verb) {
    case 'refuses':
      return {text: `the election guard allows ${words}`, tone: awaitsNode ? 'bad' : 'plain'};
    case 'corrects': {
      // The monitor has no event of its own for this goal state.
      const isChosen = event.assignedState === 'prepare_promotion' || event.assignedState === 'fast_forward';
      const outcome = isChosen ? words.replace(/ gets the goal state \w+/, ' is chosen as the new primary') : words;
      return plain(`the election guard corrects the monitor: ${outcome}`);
    }
    case 'is overruled':
      return bad(`the election guard is overruled: commits that only ${event.nodeName} has may be lost`);
    case 'ends the wait':
      return plain(`the lease of ${event.nodeName} has ended, so the new primary need not wait for it`);
    // Every ordinary election has this event.
    case 'confirms':
      return undefined;
  }
}

/** In these states PostgreSQL is down on purpose, and the monitor cannot connect to it. */
const stoppedStates: readonly ReplicationState[] = [
  ...(['init', 'wait_standby', 'join_secondary', 'draining', 'demote_timeout', 'demoted'] as const),
  ...(['prepare_maintenance', 'maintenance', 'dropped'] as const),
];

function describeHealth(
  {nodeId, nodeName, reportedState, assignedState}: ClusterEvent,
  isUnhealthy: boolean,
  unreached: Set<number>,
): EventDescription | undefined {
  if (!isUnhealthy) return unreached.delete(nodeId) ? good(`the monitor reaches ${nodeName} again`) : undefined;
  if (stoppedStates.includes(reportedState) || stoppedStates.includes(assignedState)) return undefined;
  unreached.add(nodeId);
  return bad(`the monitor cannot connect to ${nodeName}`);
}

function describeReport(
  {nodeName: name, reportedState}: ClusterEvent,
  before: ReplicationState | undefined,
): EventDescription | undefined {
  switch (reportedState) {
    case 'secondary':
      return good(`${name} follows the primary`);
    case 'single':
      return plain(`${name} is the only node of the cluster`);
    case 'wait_standby':
      return plain(`${name} joins the cluster`);
    case 'wait_primary':
      return before === 'primary' ? bad(`no standby acknowledges the commits on ${name} any more`) : undefined;
    case 'primary':
      return before === 'wait_primary' ? good(`a standby acknowledges the commits on ${name}`) : undefined;
    default:
      return undefined;
  }
}

/** The line that announces a failover. It is a consequence, so the search for the cause skips it. */
export function failoverText(primary: string | null): string {
  return `failover: the monitor gives up ${primary} as the primary`;
}

function describeGoal({nodeName: name, assignedState, description}: ClusterEvent): EventDescription | undefined {
  const isAsked = description.includes('user-initiated');
  const isLost = description.includes('none of the standby nodes');
  switch (assignedState) {
    case 'draining':
      return isAsked ? turn(`switchover: ${name} stops accepting writes`, 'plain') : turn(failoverText(name), 'bad');
    case 'prepare_maintenance':
      return turn(`maintenance of ${name} begins: another node becomes the primary`, 'plain');
    case 'prepare_promotion':
      return plain(`${name} is chosen as the new primary`);
    case 'fast_forward':
      return plain(`${name} is chosen as the new primary, and first fetches the WAL that it lacks`);
    case 'stop_replication':
      return plain(`${name} waits until the old primary has certainly stopped`);
    case 'maintenance':
    case 'wait_maintenance':
      return isAsked ? plain(`maintenance of ${name} begins`) : undefined;
    case 'catchingup':
    case 'report_lsn':
      if (isAsked) return plain(`maintenance of ${name} ends`);
      return description.includes('after it became unhealthy')
        ? bad(`${name} is unhealthy, so it cannot take over`)
        : undefined;
    case 'wait_primary':
      return isLost ? bad(`no standby is healthy: ${name} accepts writes without one`) : undefined;
    case 'primary':
      return isLost ? bad(`no standby is healthy: commits on ${name} wait`) : undefined;
    case 'apply_settings':
      return plain(formatSetting(description));
    case 'dropped':
      return plain(`${name} is being removed from the cluster`);
    default:
      return undefined;
  }
}

function formatSetting(description: string): string {
  const [, count] = /after updating number_sync_standbys to (\d+)/.exec(description) ?? [];
  if (count !== undefined) return `number_sync_standbys is set to ${count}`;
  const [, name, setting, value] =
    /after updating node \d+ "([^"]*)" \([^)]*\) (candidate priority|replication quorum) to (\w+)/.exec(description) ??
    [];
  return name === undefined ? 'the primary applies a new setting' : `the ${setting} of ${name} is set to ${value}`;
}

function plain(text: string): EventDescription {
  return {text, tone: 'plain'};
}

function good(text: string): EventDescription {
  return {text, tone: 'good'};
}

function bad(text: string): EventDescription {
  return {text, tone: 'bad'};
}

function turn(text: string, tone: EventDescription['tone']): EventDescription {
  return {text, tone, isTurn: true};
}
