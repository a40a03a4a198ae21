import type {Assessed} from '../cluster/assess.ts';
import type {Problem} from '../cluster/problem.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {connectionSlots} from '../scheduling/slots.ts';
import {openRecorder} from '../triage/recording/recorder.ts';
import {recordingFolder} from '../triage/recording/recording-files.ts';
import {keepLastReading} from '../watch/last-reading.ts';
import {type WatchEnvironment, watchCluster} from './watch-cluster.ts';

/** A cluster that `pgaf serve` watches. */
export type ServedCluster = {
  /** With its hosts resolved. */
  configuration: ClusterConfiguration;
  /** The newest snapshot and its assessment, from memory. Undefined until every source has answered or failed once. */
  present(): Assessed | undefined;
  /** Tells the receivers about a problem outside the verdict, such as a failed backup. `undefined` says that this topic is well again. */
  alarm(topic: string, problem: Problem | undefined): void;
  /** Prints a line about this cluster to the log of the service. */
  log(line: string): void;
};

/** Work that runs beside the watch of each cluster. It is closed and started again when the configuration of that cluster changes. */
export type Companion = (cluster: ServedCluster) => {close(): Promise<void> | void} | undefined;

export type ServiceEnvironment = WatchEnvironment & {
  stateFolder: string;
  companions: readonly Companion[];
  log(line: string): void;
};

/** All clusters that `pgaf serve` watches. */
export type Service = {
  clusters(): readonly ServedCluster[];
  /** Watches these clusters from now on. A cluster whose configuration is unchanged keeps its connections. */
  use(clusters: readonly ClusterConfiguration[]): Promise<void>;
  close(): Promise<void>;
};

type Running = {served: ServedCluster; fingerprint: string; tick(): void; close(): Promise<void>};

/** A timer can end up to a millisecond early. */
const pastSecondMs = 2;

export function startService(given: ServiceEnvironment): Service {
  const environment = {...given, turns: connectionSlots()};
  let running: readonly Running[] = [];

  // The sources are polled just before each full second.
  const nextTick = () => setTimeout(tick, 1000 - (environment.now() % 1000) + pastSecondMs);
  let timer = nextTick();
  function tick(): void {
    for (const each of running) each.tick();
    timer = nextTick();
  }

  async function use(clusters: readonly ClusterConfiguration[]): Promise<void> {
    const known = new Map(running.map(each => [each.fingerprint, each]));
    const wanted = clusters.map(cluster => ({cluster, kept: known.get(JSON.stringify(cluster))}));
    await Promise.all(running.filter(each => !wanted.some(({kept}) => kept === each)).map(each => each.close()));
    running = wanted.map(({cluster, kept}) => kept ?? serveCluster(cluster, environment));
  }

  return {
    clusters: () => running.map(({served}) => served),
    use,
    close() {
      clearTimeout(timer);
      return use([]);
    },
  };
}

function serveCluster(configuration: ClusterConfiguration, environment: ServiceEnvironment): Running {
  const log = (line: string) => environment.log(`${configuration.name}: ${line}`);
  const folder = recordingFolder(environment.stateFolder, configuration.name);
  const recorder = openRecorder(folder, environment.now, process.pid);
  const lastReading = keepLastReading(folder);
  let present: Assessed | undefined;
  const watch = watchCluster(configuration, environment, assessed => {
    const {level, summary} = assessed.assessment.verdict;
    if (level !== present?.assessment.verdict.level) log(`${level}: ${summary}`);
    present = assessed;
    recorder.see(assessed);
    lastReading.see(assessed.snapshot);
  });
  const served: ServedCluster = {
    configuration,
    present: () => present,
    alarm: (topic, problem) => problem && log(`${topic}: ${problem.message}`),
    log,
  };
  const companions = environment.companions.flatMap(start => start(served) ?? []);
  return {
    served,
    fingerprint: JSON.stringify(configuration),
    tick: watch.tick,
    async close() {
      recorder.end();
      lastReading.end();
      await Promise.all([watch.close(), ...companions.map(each => each.close())]);
    },
  };
}
