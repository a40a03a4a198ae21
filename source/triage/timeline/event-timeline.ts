import type {AuditEntry} from '../../audit/audit-entries.ts';
import type {ClusterEvent} from '../../cluster/servers/monitor-reading.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import {type Outage, overlaps} from '../../cluster/writes/outage.ts';
import {commitTimeline} from './commit-facts.ts';
import {containerTimeline, type NamedContainerEvent} from './container-facts.ts';
import {type ExplainedFailover, reasonOf} from './failover-reason.ts';
import {type FailoverSummary, failoversOf} from './failovers.ts';
import {logTimeline, type NamedEntry} from './log-facts.ts';
import {monitorTimeline} from './monitor-facts.ts';
import {operatorTimeline} from './operator-facts.ts';
import {type NamedRestart, restartBehind, restartTimeline} from './restart-facts.ts';
import type {TimelineEvent, TimelineFact} from './timeline-event.ts';

/** The sources for the timeline of an incident. The code that reads a source converts its times to one common clock. */
export type TimelineSources = {
  /** The monitor's events, oldest first. */
  events: readonly ClusterEvent[];
  logs?: readonly NamedEntry[];
  /** Docker's events, oldest first. */
  containers?: readonly NamedContainerEvent[];
  audit?: readonly AuditEntry[];
  /** Events that were built earlier, from logs that are not kept and from waits for locks. */
  facts?: readonly TimelineFact[];
  gaps?: readonly Outage[];
  restarts?: readonly NamedRestart[];
  /** The hosts as they are now. Their nodes know the unlogged tables. */
  hosts?: readonly HostSnapshot[];
};

export type EventTimeline = {
  /** The lines of the timeline, oldest first. */
  lines: readonly TimelineEvent[];
  failovers: readonly ExplainedFailover[];
  /** The outages that are no failover, because the primary has stayed or is not known. */
  stops: readonly Outage[];
};

/** The timeline leaves out a shorter outage without a failover, because a standby only reconnected. */
const briefMs = 2000;

/** Merges the monitor's events, Docker's events, the logs and the operators' actions into one timeline. Everything before `since` is left out. */
export function eventTimelineOf(sources: TimelineSources, since = Number.NEGATIVE_INFINITY): EventTimeline {
  const {events, logs = [], containers = [], audit = [], facts: before = [], restarts = []} = sources;
  // During an outage, its cause was only a guess.
  const gaps = (sources.gaps ?? []).map(gap => ({...gap, why: restartBehind(gap, restarts) ?? gap.why}));
  const logged = logTimeline(logs);
  const failovers = failoversOf(events, {
    containers,
    recorded: gaps,
    audit,
    hosts: sources.hosts ?? [],
    logged: [...before, ...logged],
  }).filter(({until}) => until === null || until >= since);
  const notable = gaps.filter(({from, until, why}) =>
    until === null ? why !== null : until >= since && until - from >= briefMs,
  );
  const stops = notable.filter(gap => !failovers.some(each => overlaps(gap, each, -1)));
  const facts = [
    ...before,
    ...commitTimeline(notable.filter(gap => gap.isWait === true || stops.includes(gap))),
    ...operatorTimeline(audit),
    ...restartTimeline(restarts),
    ...containerTimeline(containers),
    ...logged,
    ...monitorTimeline(events),
    ...failovers.flatMap(openedAgain),
  ];
  const lines = folded(facts.filter(({at}) => at >= since).sort((one, other) => one.at - other.at));
  return {
    lines,
    stops,
    failovers: failovers.map(failover => ({
      ...failover,
      reason: restartBehind(failover, restarts) ?? reasonOf(failover, lines, audit),
    })),
  };
}

/** Every outage of a timeline, with or without a failover, oldest first. */
export function allOutages({failovers, stops}: Omit<EventTimeline, 'lines'>): readonly (Outage | FailoverSummary)[] {
  return [...failovers, ...stops].sort((one, other) => one.from - other.from);
}

/** The line for the end of a failover. The time without writes is in the failover's summary. */
function openedAgain({newPrimary, until}: FailoverSummary): readonly TimelineFact[] {
  if (newPrimary === null || until === null) return [];
  const text = `${newPrimary} accepts writes`;
  return [{at: until, source: 'monitor', about: newPrimary, text, tone: 'good', isTurn: true}];
}

/** A message that repeats within this time is folded into one line. */
const foldedMs = 600_000;

/** Folds repeated lines into one, at the time of the first. Lines are not folded across a change of the primary. */
function folded(facts: readonly TimelineFact[]): readonly TimelineEvent[] {
  const lines: TimelineEvent[] = [];
  const brief = new Map<number, number>();
  const open = new Map<string, number>();
  for (const {isTurn = false, lastsMs = 0, committedAt: _, ...line} of facts) {
    if (isTurn) open.clear();
    const key = `${line.source} ${line.text.replaceAll(/(?<![\w.]|\w-)\d+/g, '0')}`;
    const index = open.get(key) ?? -1;
    const before = lines[index];
    if (!isTurn && before !== undefined && line.at - before.until <= foldedMs) {
      lines[index] = {...before, until: line.at, times: before.times + 1};
    } else {
      open.set(key, lines.length);
      brief.set(lines.length, lastsMs);
      lines.push({...line, until: line.at, times: 1});
    }
  }
  return lines.filter(({at, until}, index) => until - at >= (brief.get(index) ?? 0));
}
