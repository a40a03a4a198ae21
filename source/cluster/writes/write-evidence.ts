import {historiesOf} from '../analysis/failover/primary-history.ts';
import {guardEventOf} from '../analysis/monitor/guard-events.ts';
import {parseSynchronousStandbyNames} from '../analysis/replication/synchronous.ts';
import type {AssessedSnapshot} from '../assess.ts';
import {clusterClock} from '../cluster-clock.ts';
import {lateAfterSeconds} from '../readings/timing/poll-interval.ts';
import {canTakeWrites} from '../replication-state.ts';
import type {PostgresReading} from '../servers/postgres-reading.ts';
import type {Outage} from './outage.ts';
import {acknowledges, isOpen} from './writes-stopped.ts';

// What one assessment shows about writes. Servers state ages, so all times are milliseconds of the observer's clock, on which the assessment is at `at`.

/** The newest answer of a node. */
export type LatestNodeAnswer = {
  host: string;
  at: number;
  /** Whether it acknowledges commits. Undefined if the node does not answer, or if its answer is old. */
  isWritable: boolean | undefined;
  /** It is open, but lacks a standby. */
  isWaiting?: boolean;
  /** A commit waits, and no standby was seen to acknowledge one. An isolated primary still lists its standbys. */
  hasQueue?: boolean;
  /** There is no earlier answer to compare with. */
  isFirst?: boolean;
  /** Its last start, crash recovery or promotion. `run` is the same moment by its own clock. */
  opened?: {at: number; run: number} | undefined;
  /** Since when it has had the standbys that its commits need. */
  followedAt?: number | undefined;
  /** The last commit that a standby has replayed. */
  committedAt?: number | undefined;
};

export function answersOf(
  {snapshot, assessment: {verdict, nodes}, now}: AssessedSnapshot,
  at: number,
): readonly LatestNodeAnswer[] {
  const worst = verdict.writable === true ? undefined : verdict.groups?.worst;
  const others = new Set(nodes.flatMap(({group, host}) => (worst === undefined || group === worst ? [] : [host])));
  return snapshot.hosts.flatMap(({name: host, postgres: sample}): readonly LatestNodeAnswer[] => {
    if (sample === undefined || others.has(host)) return [];
    const answeredAt = Math.round(at - (clusterClock(snapshot, now) - clusterClock(snapshot, sample.at)));
    if ('error' in sample) {
      const isDown = ['postgres-down', 'container-not-running'].includes(sample.error.kind);
      return [{host, at: answeredAt, isWritable: isDown ? false : undefined}];
    }
    const isOld = now - sample.at > lateAfterSeconds(sample) * 1000;
    const isWritable = isOld ? undefined : acknowledges(sample.value);
    const isWaiting = isWritable === false && isOpen(sample.value);
    return [{host, at: answeredAt, isWritable, isWaiting, ...factsOf(sample.value, answeredAt)}];
  });
}

function factsOf(reading: PostgresReading, at: number): Omit<LatestNodeAnswer, 'host' | 'at' | 'isWritable'> {
  const {serverTime, startedAt, openedAt: run = startedAt, replayAgeSeconds, flushedAgoSeconds} = reading;
  const own = (time: number) => Math.round(at - Math.max(0, serverTime - time));
  const required = parseSynchronousStandbyNames(reading.synchronousStandbyNames)?.required ?? 0;
  const followed = reading.replication
    .flatMap(({syncState, connectedAt}) => (syncState === 'async' ? [] : (connectedAt ?? [])))
    .sort((one, other) => one - other)[required - 1];
  return {
    hasQueue: reading.waitingForSyncRep > 0 && ![...(flushedAgoSeconds?.values() ?? [])].includes(0),
    isFirst: reading.answersEverySeconds === undefined,
    opened: serverTime - run > 0 ? {at: own(run), run} : undefined,
    followedAt: followed === undefined ? undefined : own(followed),
    committedAt: replayAgeSeconds === undefined ? undefined : Math.round(at - Math.max(0, replayAgeSeconds) * 1000),
  };
}

/** The monitor's reading with the observer's time of it, while the monitor answers. */
function monitorAt({snapshot, now}: AssessedSnapshot, at: number) {
  const {monitor} = snapshot;
  if (monitor === undefined || 'error' in monitor) return undefined;
  return {...monitor.value, at: at - (clusterClock(snapshot, now) - clusterClock(snapshot, monitor.at))};
}

/** The last report of a running primary to the monitor. */
export function lastReportAt(assessed: AssessedSnapshot, at: number): number | undefined {
  const monitor = monitorAt(assessed, at);
  const ages = (monitor?.nodes ?? [])
    .filter(row => canTakeWrites(row.reportedState) && row.postgresRunning && row.reportLacksLsn !== true)
    .map(({reportAgeSeconds}) => reportAgeSeconds);
  return monitor === undefined || ages.length === 0 ? undefined : Math.round(monitor.at - Math.min(...ages) * 1000);
}

/** When a node has first reported to the monitor, after a moment, that it commits without a standby. */
export function aloneAt(assessed: AssessedSnapshot, at: number, after: number): number | undefined {
  const monitor = monitorAt(assessed, at);
  if (monitor === undefined) return undefined;
  const shift = Math.round(monitor.at - monitor.serverTime);
  const event = assessed.snapshot.events.find(
    each =>
      each.at + shift > after &&
      ['wait_primary', 'single'].includes(each.reportedState) &&
      guardEventOf(each) === undefined,
  );
  return event && event.at + shift;
}

/** pg_autoctl restarts a returning standby within this many milliseconds of its start. */
const restartMs = 15_000;

/**
 * When a standby first ran after a moment, if it has restarted right afterwards. Its connection to the primary then shows only the second start, and the
 * monitor's health check the first.
 */
export function firstStandbyAt(assessed: AssessedSnapshot, at: number, after: number): number | undefined {
  const monitor = monitorAt(assessed, at);
  if (monitor === undefined) return undefined;
  const shift = Math.round(monitor.at - monitor.serverTime);
  const starts = new Map(
    answersOf(assessed, at).flatMap(({host, isWritable, opened}) => {
      const name = assessed.assessment.nodes.find(each => each.host === host)?.name;
      return isWritable === true || opened === undefined ? [] : [[name, opened.at - shift] as const];
    }),
  );
  const event = assessed.snapshot.events.find(each => {
    const untilStart = (starts.get(each.nodeName) ?? each.at) - each.at;
    const isBeforeStart = each.at + shift > after && untilStart > 0 && untilStart <= restartMs;
    return isBeforeStart && each.description.includes('is marked as healthy');
  });
  return event && event.at + shift;
}

/** The last outage that has ended according to the monitor's events, by the observer's clock. */
export function reportedOutage(
  assessed: AssessedSnapshot,
  at: number,
): (Outage & {beganAt: number; until: number}) | undefined {
  const monitor = monitorAt(assessed, at);
  const last = [...historiesOf(assessed.snapshot.events).values()]
    .flatMap(({lastOutage}) => lastOutage ?? [])
    .sort((one, other) => other.until - one.until)[0];
  if (last === undefined || monitor === undefined) return undefined;
  const shift = Math.round(monitor.at - monitor.serverTime);
  const {cause: _cause, settled: _settled, ...outage} = last;
  return {...outage, beganAt: last.beganAt + shift, from: last.from + shift, until: last.until + shift};
}
