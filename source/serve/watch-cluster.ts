import {type AssessedSnapshot, assess} from '../cluster/assess.ts';
import {loadOf} from '../cluster/load/node-load.ts';
import type {AlertingSetup, Snapshot} from '../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import type {Outcome} from '../outcome/outcome.ts';
import {roundSeconds} from '../scheduling/poll-schedule.ts';
import {createThrottle} from '../scheduling/throttle.ts';
import {snapshotOfMonitor} from '../watch/cluster-summary.ts';
import {collect} from '../watch/collect.ts';
import type {ClusterReadings, Collector, CollectorEnvironment} from '../watch/collector.ts';
import {answerMs} from '../watch/settled.ts';
import {stageOf} from './alerts/conditions.ts';

export type WatchEnvironment = Omit<
  CollectorEnvironment,
  'readOnly' | 'once' | 'lastBackup' | 'wantsHolder' | 'round' | 'alerting'
> & {
  /** Looks up the present names of containers that the configuration selects by a pattern. */
  withNames(cluster: ClusterConfiguration): Promise<Outcome<ClusterConfiguration>>;
  /** Another pgaf has watched the cluster until now, so a host may just have been lost. */
  isTakeover?: boolean;
  lastBackup?(cluster: ClusterConfiguration, doubt: (sentence: string) => void): Promise<{at?: number} | undefined>;
};

export type ClusterWatch = {
  /** The service calls this once a second, with a number that counts up. With `mayRest`, a cluster that is well is polled less often. */
  tick(second: number, mayRest: boolean): void;
  /** Runs a task with the readings of this watch, which go on until it has ended, even after `close`. Undefined unless the cluster is well. */
  lend<T>(task: (readings: ClusterReadings) => Promise<T>): Promise<T> | undefined;
  host: Collector['host'];
  close(): Promise<void>;
};

/** The pause before pgaf looks again for containers whose names were unclear. */
const againMs = 60_000;
/** After a takeover, the first verdict does not wait longer for sources that lie behind a lost host. */
const takeoverMs = 4000;
/** A cluster counts as idle, and is polled less often, after it has been healthy without news for this many seconds. */
const idleAfterSeconds = 10;

/** Watches one cluster with the pollers of the console. `see` gets nothing until every source has answered or failed once. */
export function watchCluster(
  cluster: ClusterConfiguration,
  environment: WatchEnvironment,
  see: (assessed: AssessedSnapshot) => void,
  alerting: () => AlertingSetup = () => ({}),
): ClusterWatch {
  const {withNames, lastBackup, isTakeover, ...adapters} = environment;
  let collector: Collector | undefined;
  let snapshotOf: (() => Snapshot) | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isWell = true;
  let isHealthy = true;
  let quietSeconds = 0;
  /** The second in which the current polling round began. Undefined while the cluster is not idle. */
  let round: number | undefined;
  let closed = false;
  let tasks = 0;

  const assessing = createThrottle(
    () => {
      if (snapshotOf === undefined || closed) return;
      const [snapshot, now] = [{...snapshotOf(), ...alerting()}, environment.now()];
      const assessment = assess(snapshot, now);
      const assessed = {snapshot, assessment, now};
      isWell = stageOf(assessed) === 'well';
      isHealthy = assessment.verdict.level === 'healthy';
      const wasResting = round !== undefined;
      if (!isWell || snapshot.hosts.some(host => loadOf(host, now)?.isSuspect)) wake();
      // An idle cluster may look unhealthy only because its readings are old. Wait for the new readings of the next second.
      if (isWell || !wasResting) see(assessed);
    },
    {intervalMs: 200, rest: 10},
  );

  function wake(): void {
    quietSeconds = 0;
    round = undefined;
  }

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
      // The nodes differ while pgaf changes them one after the other. The lock shows that this is planned, so no warning is sent.
      wantsHolder: () => !isHealthy,
      round: () => round,
      ...(lastBackup && {lastBackup: doubt => lastBackup(cluster, doubt)}),
    });
    await collector.settled(isTakeover ? takeoverMs : answerMs);
    snapshotOf = collector.snapshot;
    collector.subscribe(urgent => {
      if (!urgent) return;
      if (round === undefined || collector?.snapshot().lockedBy !== undefined) assessing.request();
      wake();
    });
    assessing.request();
  }

  async function closeIfUnused(): Promise<void> {
    if (closed && tasks === 0) await collector?.close();
  }

  void begin();
  return {
    tick(second, mayRest) {
      quietSeconds = mayRest && snapshotOf !== undefined ? quietSeconds + 1 : 0;
      const phase = second % roundSeconds;
      if (quietSeconds < idleAfterSeconds) round = undefined;
      else if (phase === 0) round = second;
      if (round === undefined || phase === roundSeconds - 1) assessing.request();
    },
    lend(task) {
      if (collector === undefined || snapshotOf === undefined || !isWell || closed) return undefined;
      tasks += 1;
      return task(collector).finally(() => {
        tasks -= 1;
        return closeIfUnused();
      });
    },
    host: name => collector?.host(name),
    async close() {
      closed = true;
      clearTimeout(timer);
      assessing.stop();
      // No tick begins another round.
      wake();
      await closeIfUnused();
    },
  };
}
