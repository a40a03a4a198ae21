import {assess} from '../cluster/assess.ts';
import type {Assessment} from '../cluster/assessment.ts';
import type {Problem} from '../cluster/problem.ts';
import {current, problemOf, type Sample} from '../cluster/sample.ts';
import type {MonitorReading, Snapshot} from '../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import type {OpenedCluster} from '../config/load-configuration.ts';
import {watchMonitor} from '../monitor/monitor.ts';
import type {AdapterClock} from '../scheduling/back-off.ts';
import type {Slots} from '../scheduling/slots.ts';
import {createThrottle} from '../scheduling/throttle.ts';
import type {Ask} from '../ssh/ask.ts';
import {openHost} from '../ssh/keep-connected.ts';
import {snapshotOfMonitor} from './cluster-summary.ts';
import {collect} from './collect.ts';
import type {Collector} from './collector.ts';
import {monitorOptions} from './monitor-options.ts';
import {answerMs} from './settled.ts';

export type PollEnvironment = AdapterClock & {
  ask: Ask;
  turns: Slots;
  /** Runs what asks ssh_config, a few at a time. */
  resolving: Slots;
};

/** A cluster that is looked at from the side. */
export type LightLook = {
  /** A person asks for it now. */
  retryNow(): void;
  close(): Promise<void>;
};

/** `problem`: why the monitor cannot be asked. */
type Seen = {snapshot: Snapshot; assessment: Assessment; at: number; problem?: Problem | undefined};
type See = (seen: Seen) => void;

/** The time between two reads of a monitor that sends no notification. */
const periodMs = 5000;
/** The time between two polls of the nodes while the monitor of their cluster does not answer. */
const nodesMs = 2000;
/** After this many failed reads of the monitor, pgaf asks the nodes. A single failure may be just a lost connection. */
const patience = 2;

/**
 * Watches a cluster through its monitor alone: one connection, one read every few seconds and one at each notification. While the monitor does not
 * answer, all hosts of the cluster are connected to, because only they know whether the application can write.
 */
export function pollCluster(cluster: OpenedCluster, environment: PollEnvironment, see: See): LightLook {
  let look: LightLook | undefined;
  let closed = false;
  const begun = environment.resolving
    .run(() => cluster.withHosts('monitor'))
    .then(async resolved => {
      if (closed) return;
      if (resolved.ok) look = lookAtMonitor(cluster, resolved.value, environment, see);
      else see(failedLook(cluster, resolved.problem, environment.now()));
    });
  return {
    retryNow: () => look?.retryNow(),
    async close() {
      closed = true;
      await begun;
      await look?.close();
    },
  };
}

function failedLook({configuration}: OpenedCluster, problem: Problem, at: number): Seen {
  return {...seenByMonitor(configuration, {error: problem, at, source: 'configuration'}, at), problem};
}

/** What the monitor alone says of a cluster. It names every node; that none of them is seen by its host is no trouble here. */
function seenByMonitor(cluster: ClusterConfiguration, monitor: Sample<MonitorReading>, at: number): Seen {
  const snapshot = snapshotOfMonitor(cluster, monitor);
  return {snapshot, assessment: assess(snapshot, at), at};
}

function lookAtMonitor(
  cluster: OpenedCluster,
  configuration: ClusterConfiguration,
  environment: PollEnvironment,
  see: See,
): LightLook {
  const [monitorHost] = configuration.hosts;
  if (monitorHost === undefined) return lookAtHosts(cluster, environment, see);
  const connection = openHost(monitorHost.ssh, environment);
  const options = monitorOptions({configuration: monitorHost, connection}, [], configuration, environment);
  let hosts: LightLook | undefined;
  let failures = 0;
  let hasAnswered = false;
  const watch =
    options &&
    watchMonitor(
      options,
      ({reading}) => {
        const at = environment.now();
        if (current(reading) !== undefined) {
          failures = 0;
          hasAnswered = true;
          void hosts?.close();
          hosts = undefined;
          see(seenByMonitor(configuration, reading, at));
          return;
        }
        // Among many clusters the host has not had its turn yet.
        if (connection.link() === undefined) return;
        failures += 1;
        if (hosts !== undefined || (hasAnswered && failures < patience)) return;
        // What is known until the other hosts have answered.
        see({...seenByMonitor(configuration, reading, at), problem: problemOf(reading)});
        hosts = lookAtHosts(cluster, environment, see);
      },
      periodMs,
    );
  return {
    retryNow() {
      connection.retryNow();
      watch?.refresh();
      hosts?.retryNow();
    },
    async close() {
      await Promise.all([watch?.close(), hosts?.close()]);
      await connection.close();
    },
  };
}

function lookAtHosts(cluster: OpenedCluster, environment: PollEnvironment, see: See): LightLook {
  let collector: Collector | undefined;
  let closed = false;
  const look = createThrottle(
    () => {
      const at = environment.now();
      const snapshot = collector?.snapshot();
      if (snapshot !== undefined) see({snapshot, assessment: assess(snapshot, at), at});
    },
    {intervalMs: nodesMs, rest: 20},
  );
  const begun = environment.resolving
    .run(() => cluster.withHosts('all'))
    .then(async resolved => {
      if (closed) return;
      if (!resolved.ok) {
        see(failedLook(cluster, resolved.problem, environment.now()));
        return;
      }
      collector = collect(resolved.value, {...environment, readOnly: true});
      // Before every host has answered or failed, nothing that is missing is news.
      void collector.settled(answerMs).then(() => {
        if (closed) return;
        look.request();
        collector?.subscribe(() => look.request());
      });
    });
  return {
    retryNow: () => collector?.retryNow(true),
    async close() {
      closed = true;
      look.stop();
      await begun;
      await collector?.close();
    },
  };
}

/** A container that does not run is asked by its files, after everything else. */
const identityMs = 5000;

/** Reads all hosts of a cluster once, as `pgaf status` does. The signal ends it early. */
export async function lookOnce(
  cluster: ClusterConfiguration,
  environment: Omit<PollEnvironment, 'resolving'>,
  deadlineMs: number,
  signal: AbortSignal,
): Promise<{snapshot: Snapshot; at: number}> {
  const collector = collect(cluster, {...environment, readOnly: cluster.readOnly, once: true});
  const end = () => void collector.close();
  signal.addEventListener('abort', end);
  if (signal.aborted) end();
  try {
    const giveUpAt = performance.now() + deadlineMs;
    await collector.settled(deadlineMs);
    await collector.identified(Math.min(identityMs, Math.max(0, giveUpAt - performance.now())));
    return {snapshot: collector.snapshot(), at: environment.now()};
  } finally {
    signal.removeEventListener('abort', end);
    await collector.close();
  }
}
