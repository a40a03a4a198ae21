import {type Assessed, assess} from '../cluster/assess.ts';
import type {Outcome} from '../cluster/problem.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {createThrottle} from '../scheduling/throttle.ts';
import {snapshotOfMonitor} from '../watch/cluster-summary.ts';
import {collect} from '../watch/collect.ts';
import type {Collector, CollectorEnvironment} from '../watch/collector.ts';
import {answerMs} from '../watch/settled.ts';

export type WatchEnvironment = Omit<CollectorEnvironment, 'readOnly' | 'once' | 'lastBackup' | 'wantsHolder'> & {
  /** Looks up the present names of containers that the configuration selects by a pattern. */
  withNames(cluster: ClusterConfiguration): Promise<Outcome<ClusterConfiguration>>;
  lastBackup?(cluster: ClusterConfiguration): Promise<{at: number} | undefined>;
};

export type ClusterWatch = {
  /** Assesses the cluster now. The service calls this once a second. */
  tick(): void;
  close(): Promise<void>;
};

/** The pause before pgaf looks again for containers whose names were unclear. */
const againMs = 60_000;

/** Watches one cluster with the watchers of the console. `see` gets nothing until every source has answered or failed once. */
export function watchCluster(
  cluster: ClusterConfiguration,
  environment: WatchEnvironment,
  see: (assessed: Assessed) => void,
): ClusterWatch {
  const {withNames, lastBackup, ...adapters} = environment;
  let collector: Collector | undefined;
  let snapshotOf: (() => Snapshot) | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isHealthy = true;
  let closed = false;

  const look = createThrottle(
    () => {
      const [snapshot, now] = [snapshotOf?.(), environment.now()];
      if (snapshot === undefined || closed) return;
      const assessment = assess(snapshot, now);
      isHealthy = assessment.verdict.level === 'healthy';
      see({snapshot, assessment, now});
    },
    {intervalMs: 200, rest: 10},
  );

  async function begin(): Promise<void> {
    const named = await withNames(cluster);
    if (closed) return;
    if (!named.ok) {
      const monitor = {error: named.problem, at: environment.now(), source: 'configuration'};
      snapshotOf = () => snapshotOfMonitor(cluster, monitor);
      timer = setTimeout(() => void begin(), againMs);
      return;
    }
    collector = collect(named.value, {
      ...adapters,
      readOnly: cluster.readOnly,
      wantsHolder: () => !isHealthy,
      ...(lastBackup && {lastBackup: () => lastBackup(cluster)}),
    });
    await collector.settled(answerMs);
    snapshotOf = collector.snapshot;
    collector.subscribe(urgent => urgent && look.request());
    look.request();
  }

  void begin();
  return {
    tick: look.request,
    async close() {
      closed = true;
      clearTimeout(timer);
      look.stop();
      await collector?.close();
    },
  };
}
