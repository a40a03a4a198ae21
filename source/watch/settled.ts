import {containerOfRouter} from '../cluster/analysis/routers.ts';
import {mayHaveNotes} from '../cluster/readings/containers/start-script-revision.ts';
import {isTimeout} from '../cluster/readings/timing/delays.ts';
import {current, problemOf, type Sample} from '../cluster/sample.ts';
import type {HostSnapshot, Snapshot} from '../cluster/snapshot.ts';
import {untilAborted, withinMs} from '../scheduling/timer.ts';
import type {ClusterReadings, Collector} from './collector.ts';

/**
 * How long a command waits for sources that are still being read. Each source has a shorter deadline of its own, which detects a dead host. This
 * longer one is for a machine that is slow, busy or far away.
 */
export const answerMs = 15_000;

/** Whether every source has delivered its first reading, or has failed. */
export function isSettled(snapshot: Snapshot): boolean {
  const hosts = snapshot.hosts.every(host => {
    if (host.link === undefined) return false;
    if (current(host.link) === undefined) return true;
    const hasDiskAndSetup =
      (host.node === undefined || (host.nodeDisk !== undefined && host.nodeSetup !== undefined)) &&
      (host.monitor === undefined || (host.monitorDisk !== undefined && host.monitorSetup !== undefined));
    const hasRouting =
      containerOfRouter(host)?.state !== 'running' ||
      [host.routing, host.routerRefusals, host.routerTraffic].every(each => each !== undefined);
    return (
      host.containers !== undefined &&
      (host.node === undefined || host.postgres !== undefined) &&
      hasDiskAndSetup &&
      hasRouting &&
      ((host.upgrade !== undefined && host.work !== undefined) || !mayHaveNotes(host))
    );
  });
  const monitorHost = snapshot.hosts.find(host => host.monitor !== undefined);
  const monitorAway = monitorHost?.link !== undefined && 'error' in monitorHost.link;
  // If the monitor's host is unreachable, the monitor may still answer through the host of a node.
  const isAlone = snapshot.hosts.every(host => current(host.link) === undefined || host.node === undefined);
  // `not-connected` only means that the connection to the monitor's host is not up yet. It is not an answer.
  const hasSpoken = snapshot.monitor !== undefined && problemOf(snapshot.monitor)?.kind !== 'not-connected';
  const hasTried =
    (snapshot.cluster.logsIn !== true || snapshot.login !== undefined) && snapshot.closedAddresses !== null;
  return hosts && hasTried && (hasSpoken || (monitorAway && isAlone));
}

/**
 * Whether a change at startup is worth a frame at once: a first answer that the table of nodes shows, or the last one that the verdict needs.
 * Dozens of other readings arrive in the first seconds, and a frame for each would keep keys waiting.
 */
export function fillsFirstScreen(before: Snapshot, after: Snapshot): boolean {
  return !isSettled(before) && (isSettled(after) || countTableAnswers(after) !== countTableAnswers(before));
}

function countTableAnswers({monitor, hosts}: Snapshot): number {
  const answers = hosts.flatMap(({link, containers, postgres}) => [problemOf(link), containers, postgres]);
  return [monitor, current(monitor), ...answers].filter(answer => answer !== undefined).length;
}

/** Whether every existing container of a node has reported which node it is. */
export function isIdentified({hosts}: Snapshot): boolean {
  return hosts.every(hasIdentity);
}

/** The hosts that have neither failed nor said yet which containers and which node they run. */
export function unreadHosts({hosts}: Snapshot): readonly string[] {
  return hosts
    .filter(host => problemOf(host.link) === undefined && (host.containers === undefined || !hasIdentity(host)))
    .map(({name}) => name);
}

/** The unread hosts, and the connected ones whose Docker or monitor has just timed out. On a busy host, the many first readings cause that. */
export function lateHosts(snapshot: Snapshot): readonly string[] {
  const timedOut = snapshot.hosts.filter(
    ({link, containers, monitor}) =>
      current(link) !== undefined &&
      (hasTimedOut(containers) || (monitor !== undefined && hasTimedOut(snapshot.monitor))),
  );
  return [...new Set([...unreadHosts(snapshot), ...timedOut.map(({name}) => name)])];
}

/** Resolves when the snapshot `holds`, or after `answerMs`. */
export function untilSeen(
  {snapshot, subscribe}: ClusterReadings,
  holds: (snapshot: Snapshot) => boolean,
  signal?: AbortSignal,
): Promise<void> {
  const {promise, resolve} = Promise.withResolvers<void>();
  const check = () => {
    if (holds(snapshot())) resolve();
  };
  const unsubscribe = subscribe(check);
  check();
  return withinMs(signal ? untilAborted(promise, signal) : promise, answerMs).then(unsubscribe);
}

/** Reads the monitor again if its last read has failed. Resolves with its answer or its refusal; a timeout is neither. */
export function rereadMonitor(collector: ClusterReadings & Pick<Collector, 'refresh'>): Promise<void> {
  const before = collector.snapshot().monitor;
  if (current(before) !== undefined) return Promise.resolve();
  collector.refresh();
  return untilSeen(collector, ({monitor}) => monitor !== before && !hasTimedOut(monitor));
}

function hasTimedOut(sample: Sample<unknown> | undefined): boolean {
  const problem = problemOf(sample);
  return problem !== undefined && isTimeout(problem);
}

function hasIdentity({node, containers, identity}: HostSnapshot): boolean {
  return identity !== undefined || !(current(containers) ?? []).some(({name}) => name === node?.container);
}

/** Resolves when `holds` returns true after a change, when the deadline has passed, or when `over` resolves. */
export function until(
  holds: () => boolean,
  deadlineMs: number,
  listeners: Set<(urgent: boolean) => void>,
  over: Promise<void>,
): Promise<void> {
  const {promise, resolve} = Promise.withResolvers<void>();
  void over.then(resolve);
  const check = () => {
    if (holds()) resolve();
  };
  listeners.add(check);
  check();
  return withinMs(promise, deadlineMs).finally(() => listeners.delete(check));
}
