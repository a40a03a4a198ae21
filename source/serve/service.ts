import {auditFile} from '../audit/audit-log.ts';
import {readClusterAudit} from '../audit/cluster-audit.ts';
import type {AssessedSnapshot} from '../cluster/assess.ts';
import type {AlertingSetup} from '../cluster/snapshot.ts';
import {type ClusterConfiguration, hasNoReceiver} from '../config/configuration.ts';
import type {AlertReceiver} from '../config/receivers.ts';
import {bad, good, type Outcome, type Problem} from '../outcome/outcome.ts';
import {openRecorder} from '../recording/recorder.ts';
import {recordingFolder} from '../recording/recording-files.ts';
import {connectionSlots} from '../scheduling/slots.ts';
import {keepLastReading} from '../watch/last-reading.ts';
import {
  type AlertedCluster,
  type Alerter,
  type AlerterEnvironment,
  openAlerter,
  receiverKey,
} from './alerts/alerter.ts';
import {stageOf} from './alerts/conditions.ts';
import {type ActionLogReader, outcomeMs} from './alerts/recorded-actions.ts';
import {claimant, claimCluster} from './claim.ts';
import {identityOf, openFormerClusters, stateFileOf} from './former-clusters.ts';
import {type ClusterWatch, type WatchEnvironment, watchCluster} from './watch-cluster.ts';

/** A cluster that `pgaf serve` watches. */
export type ServedCluster = {
  /** The cluster's configuration, with its hosts resolved. */
  configuration: ClusterConfiguration;
  /** The newest snapshot and its assessment, from memory. Undefined until every source has answered or failed once. */
  present(): AssessedSnapshot | undefined;
  /** Notifies the receivers of a problem outside the verdict, such as a failed backup. `undefined` means that the topic's problem is over. */
  alarm(topic: string, problem: Problem | undefined): void;
  lend: ClusterWatch['lend'];
  correct: Alerter['correct'];
  outages: Alerter['outages'];
  report: Alerter['report'];
  silence: Alerter['silence'];
  /** Prints a line about this cluster to the log of the service. */
  log(line: string): void;
};

/** Work that runs beside the watch of each cluster. It is closed and started again when the configuration of that cluster changes. */
export type BackgroundTask = (cluster: ServedCluster) => {close(): Promise<void> | void} | undefined;

export type ServiceEnvironment = WatchEnvironment &
  Omit<AlerterEnvironment, 'kept'> & {
    /** A watcher brings the state that it has taken over. */
    kept?: AlerterEnvironment['kept'];
    stateFolder: string;
    companions: readonly BackgroundTask[];
    /** Whether a cluster that is well may be polled less often. By default, that is so if there are many. */
    mayRest?(): boolean;
  };

/** All clusters that `pgaf serve` watches. */
export type ServeService = {
  clusters(): readonly ServedCluster[];
  /**
   * Watches these clusters from now on. A cluster whose configuration is unchanged keeps its connections. Changes nothing if another `pgaf serve` watches
   * one of them. `owner` stands for the source of the list: a cluster that the same source has named earlier was removed from it.
   */
  use(clusters: readonly ClusterConfiguration[], owner?: string): Promise<Outcome<void>>;
  /** The reason why an incident might not be reported now. Undefined while watching and delivery work. */
  flaw(): string | undefined;
  close(): Promise<void>;
};

type ServiceContext = {
  served: ServedCluster;
  fingerprint: string;
  tick: ClusterWatch['tick'];
  alerting(): AlertingSetup;
  flaw(): string | undefined;
  close(): Promise<void>;
};

/** A tick is scheduled this long after the full second, because a timer can fire up to a millisecond early. */
const pastSecondMs = 2;
/** With at most this many clusters, each one is polled every second even while it is healthy. */
const fewClusters = 10;
/** The watch counts as broken if the last assessment is older than `staleMs`, or a message is undelivered for `undeliveredSeconds`. */
const staleMs = 30_000;
const undeliveredSeconds = 300;

export function startService(given: ServiceEnvironment): ServeService {
  const environment = {...given, turns: connectionSlots(), kept: given.kept ?? new Map()};
  let running: readonly ServiceContext[] = [];
  /** The function that releases the claim on each cluster. */
  const claims = new Map<string, () => void>();
  const former = openFormerClusters({
    ...environment,
    isWatchedElsewhere: async name =>
      !claims.has(name) && (await claimant(environment.stateFolder, name)) !== undefined,
  });
  const runningAs = (name: string) => running.find(({served}) => served.configuration.name === name);
  /** The first cluster that has a receiver. */
  const firstWith = (receiver: AlertReceiver) =>
    running.find(({served}) => served.configuration.notify?.map(receiverKey).includes(receiverKey(receiver)));

  // Tick just after each full second, because the sources are polled just before it.
  const nextTick = () => setTimeout(tick, 1000 - (environment.now() % 1000) + pastSecondMs);
  let timer = nextTick();
  let second = 0;
  function tick(): void {
    second += 1;
    const mayRest = environment.mayRest?.() ?? running.length > fewClusters;
    // Offset each cluster by its index, so that the clusters are not all polled in the same second.
    for (const [place, each] of running.entries()) each.tick(second + place, mayRest);
    former.tick();
    timer = nextTick();
  }

  async function claim({name}: ClusterConfiguration): Promise<Outcome<void>> {
    const found = claims.has(name)
      ? undefined
      : await claimCluster(environment.stateFolder, name, () => runningAs(name)?.alerting());
    if (found?.kind === 'held') claims.set(name, found.release);
    if (found?.kind === 'unknown') environment.log(`${name}: pgaf cannot check for a second pgaf serve: ${found.why}`);
    if (found?.kind !== 'taken') return good(undefined);
    return bad('cancelled', `another pgaf serve (process ${found.by}) already watches ${name}`, {
      remedy: 'stop that one first: two would send every alert twice',
    });
  }

  async function use(clusters: readonly ClusterConfiguration[], owner = ''): Promise<Outcome<void>> {
    const refused = (await Promise.all(clusters.map(claim))).find(({ok}) => !ok);
    if (refused === undefined) await replace(clusters, owner);
    releaseUnused();
    return refused ?? good(undefined);
  }

  function releaseUnused(): void {
    for (const [name, release] of claims) {
      if (runningAs(name) !== undefined) continue;
      release();
      claims.delete(name);
    }
  }

  async function replace(clusters: readonly ClusterConfiguration[], owner: string): Promise<void> {
    const known = new Map(running.map(each => [each.fingerprint, each]));
    const wanted = clusters.map(cluster => ({cluster, kept: known.get(JSON.stringify(cluster))}));
    await Promise.all(running.filter(each => !wanted.some(({kept}) => kept === each)).map(each => each.close()));
    await former.settle(clusters, owner);
    running = wanted.map(({cluster, kept}) => {
      const speaksFor = (receiver: AlertReceiver) => firstWith(receiver) === runningAs(cluster.name);
      return kept ?? serveCluster(cluster, {origin: {identity: identityOf(cluster), owner}, speaksFor}, environment);
    });
  }

  return {
    clusters: () => running.map(({served}) => served),
    use,
    flaw: () => (running.length === 0 ? 'no cluster is watched' : running.flatMap(each => each.flaw() ?? [])[0]),
    async close() {
      clearTimeout(timer);
      await Promise.all([former, ...running].map(each => each.close()));
      running = [];
      releaseUnused();
    },
  };
}

function serveCluster(
  configuration: ClusterConfiguration,
  subject: Pick<AlertedCluster, 'origin' | 'speaksFor'>,
  environment: ServiceEnvironment & AlerterEnvironment,
): ServiceContext {
  const {name} = configuration;
  const log = (line: string) => environment.log(`${name}: ${line}`);
  const stateFile = stateFileOf(environment.stateFolder, name);
  const readActions: ActionLogReader = async since => {
    const file = auditFile(environment.stateFolder, name);
    const entries = await readClusterAudit(configuration, file, since, watch.host, outcomeMs);
    return entries.ok ? entries.value : [];
  };
  const alerter = openAlerter({...configuration, ...subject}, stateFile, {...environment, log, readActions});
  const alerting = (): AlertingSetup => {
    const failingReceivers = alerter.failingReceivers();
    return hasNoReceiver(configuration) ? {hasNoReceiver: true} : failingReceivers.length > 0 ? {failingReceivers} : {};
  };
  const folder = recordingFolder(environment.stateFolder, name);
  const recorder = openRecorder(folder, environment.now, process.pid);
  const lastReading = keepLastReading(folder);
  let present: AssessedSnapshot | undefined;
  let seenAt = 0;
  const see = (assessed: AssessedSnapshot) => {
    const {level, summary} = assessed.assessment.verdict;
    if (level !== present?.assessment.verdict.level) log(`${level}: ${summary}`);
    [present, seenAt] = [assessed, environment.elapsed()];
    alerter.see(assessed);
    recorder.see(assessed);
    lastReading.see(assessed.snapshot);
  };
  const watch = watchCluster(configuration, environment, see, alerting);
  const served: ServedCluster = {
    configuration,
    present: () => present,
    lend: watch.lend,
    alarm: alerter.alarm,
    correct: alerter.correct,
    outages: alerter.outages,
    report: alerter.report,
    silence: alerter.silence,
    log,
  };
  const companions = environment.companions.flatMap(start => start(served) ?? []);
  return {
    served,
    fingerprint: JSON.stringify(configuration),
    tick: watch.tick,
    alerting,
    flaw() {
      if (present === undefined || environment.elapsed() - seenAt > staleMs) return `pgaf has no verdict on ${name}`;
      const isUnseen = stageOf(present) === 'unseen' && present.assessment.verdict.level === 'unknown';
      if (isUnseen && present.assessment.verdict.isCreated !== false) return `pgaf cannot see ${name}`;
      if (alerter.undeliveredSeconds() > undeliveredSeconds) return `no receiver accepts the alerts about ${name}`;
      return undefined;
    },
    async close() {
      recorder.end();
      lastReading.end();
      await Promise.all([watch.close(), ...companions.map(each => each.close())]);
      await alerter.close();
    },
  };
}
