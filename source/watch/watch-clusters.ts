import {assess} from '../cluster/assess.ts';
import type {Assessment} from '../cluster/assessment.ts';
import {isProduction} from '../cluster/environment.ts';
import {problemOf} from '../cluster/sample.ts';
import type {HostSnapshot, Snapshot} from '../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import type {OpenedCluster} from '../config/load-configuration.ts';
import {needsAnswer} from '../outcome/outcome.ts';
import {poll as pollInTurn} from '../scheduling/poller.ts';
import {ConcurrencyLimiter, connectionSlots} from '../scheduling/slots.ts';
import {askNobody} from '../ssh/ask.ts';
import {
  type ClusterSample,
  hiddenFindings,
  type ListedCluster,
  lacksWrites,
  problemFindingsOf,
  worstFirst,
} from './cluster-summary.ts';
import {type ClusterPoll, type PollEnvironment, pollCluster, readClusterOnce} from './poll-cluster.ts';
import {answerMs, isSettled} from './settled.ts';

/** All clusters of a configuration, each watched lightly while no console is open on it. */
export type ClustersWatch = {
  /** All clusters, the worst first. */
  clusters(): readonly ListedCluster[];
  /** Calls the listener with a cluster's name when something other than ages and countdowns has changed in that cluster. */
  subscribe(listener: (name: string) => void): () => void;
  /** Stops watching a cluster because a console has opened on it. That console reports what it sees through `report`. */
  leaveTo(name: string): void;
  report(name: string, sample: ClusterSample): void;
  /** Resumes watching a cluster after its console was closed. `snapshot` is the last one that the console saw. */
  takeBack(name: string, snapshot: Snapshot): void;
  retryNow(): void;
  close(): Promise<void>;
};

/** A listener for every assessment of one cluster, from the first one on. */
export type AssessmentListener = (assessed: {snapshot: Snapshot; assessment: Assessment; now: number}) => void;

/** The pause after pgaf has checked all hosts of one cluster, before it checks the next cluster. */
const restMs = 10_000;
/** How many clusters have their hosts resolved at once. Each host starts an `ssh -G`. */
const resolvedAtOnce = 8;
/** The pause before all hosts of the same cluster are checked again. Each check logs in to every host. */
const recheckMs = 120_000;
/** The pause after a check of a cluster that has a problem on its hosts. */
const soonMs = 30_000;

/**
 * Watches all clusters. `hearing` returns the listener for a cluster while no console is open on it. It is called again after each console, so that a
 * difference between the console's view and the monitor's view does not look like a change.
 */
export function watchClusters(
  configured: readonly OpenedCluster[],
  adapters: Omit<PollEnvironment, 'turns' | 'resolving'>,
  hearing: (cluster: ClusterConfiguration) => AssessmentListener | undefined = () => undefined,
): ClustersWatch {
  const environment = {...adapters, turns: connectionSlots(), resolving: new ConcurrencyLimiter(resolvedAtOnce)};
  // The checks of all hosts run in the background, so they never ask the user about a host key or for a one-time code.
  const {trustHostKey, keyboardInteractive} = askNobody;
  const askLittle = {...adapters.ask, trustHostKey, keyboardInteractive};
  const samples = new Map<string, ClusterSample>();
  const polls = new Map<string, ClusterPoll>();
  const checkedAt = new Map<string, number>();
  const listeners = new Set<(name: string) => void>();
  const over = new AbortController();
  let order: readonly ListedCluster[] | undefined;

  function note(name: string, sample: ClusterSample): void {
    if (over.signal.aborted) return;
    const isNews = newsOf(samples.get(name)) !== newsOf(sample);
    samples.set(name, sample);
    order = undefined;
    if (isNews) for (const listener of listeners) listener(name);
  }

  function watch(cluster: OpenedCluster): void {
    const {name} = cluster.configuration;
    const hear = hearing(cluster.configuration);
    const poll = pollCluster(cluster, environment, ({snapshot, ...seen}) => {
      if (polls.get(name) !== poll || over.signal.aborted) return;
      note(name, {...seen, hidden: samples.get(name)?.hidden});
      // While the monitor does not answer, the listener is not called until pgaf has read the hosts.
      if (seen.problem === undefined) hear?.({snapshot, assessment: seen.assessment, now: seen.at});
    });
    polls.set(name, poll);
  }

  /** The cluster whose hosts were checked longest ago, if its next check is due. */
  function nextInTurn(): OpenedCluster | undefined {
    const ageOf = ({configuration: {name}}: OpenedCluster) => environment.now() - (checkedAt.get(name) ?? 0);
    // Check a cluster sooner if its hosts had findings, because only another check can show that they are over.
    const intervalOf = (name: string) => (samples.get(name)?.hidden?.findings.length === 0 ? recheckMs : soonMs);
    const isSeen = (name: string) => polls.has(name) && samples.get(name)?.problem === undefined && samples.has(name);
    return configured
      .filter(each => isSeen(each.configuration.name) && ageOf(each) >= intervalOf(each.configuration.name))
      .toSorted((one, other) => ageOf(other) - ageOf(one))[0];
  }

  async function checkHosts(name: string, configuration: ClusterConfiguration): Promise<void> {
    const {snapshot, at} = await readClusterOnce(
      configuration,
      {...environment, ask: askLittle},
      answerMs,
      over.signal,
    );
    const isShutOut = snapshot.hosts.some(isShut);
    // If a host refuses pgaf's login, stop checking its cluster until the user opens it. Repeated attempts might get this machine banned.
    if (isShutOut) checkedAt.set(name, Number.POSITIVE_INFINITY);
    const sample = samples.get(name);
    if (sample !== undefined) note(name, {...sample, hidden: isShutOut ? undefined : hiddenFindings(snapshot, at)});
  }

  /** Checks all hosts of one cluster at a time, to find the problems that its monitor cannot see. */
  async function checkInTurn(): Promise<void> {
    const next = nextInTurn();
    if (next !== undefined) {
      const {name} = next.configuration;
      checkedAt.set(name, environment.now());
      const resolved = await next.withHosts('all');
      if (resolved.ok) await checkHosts(name, resolved.value);
    }
  }

  for (const cluster of configured) watch(cluster);
  const checks = pollInTurn({read: checkInTurn, firstMs: restMs, restMs: () => restMs, deliver: () => undefined});

  return {
    clusters() {
      order ??= worstFirst(
        configured.map(({configuration}) => ({configuration, sample: samples.get(configuration.name)})),
        environment.now(),
        isProduction,
      );
      return order;
    },
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    leaveTo(name) {
      const poll = polls.get(name);
      polls.delete(name);
      void poll?.close();
    },
    report: note,
    takeBack(name, snapshot) {
      const cluster = configured.find(({configuration}) => configuration.name === name);
      if (cluster === undefined || polls.has(name) || over.signal.aborted) return;
      const at = environment.now();
      if (isSettled(snapshot)) {
        checkedAt.set(name, at);
        note(name, {assessment: assess(snapshot, at), at, hidden: hiddenFindings(snapshot, at)});
      }
      watch(cluster);
    },
    retryNow() {
      for (const poll of polls.values()) poll.retryNow();
    },
    async close() {
      over.abort();
      checks.close();
      listeners.clear();
      await Promise.all([...polls.values()].map(poll => poll.close()));
    },
  };
}

function isShut({link}: HostSnapshot): boolean {
  const problem = problemOf(link);
  return problem !== undefined && needsAnswer.includes(problem.kind);
}

function newsOf(sample: ClusterSample | undefined): string {
  if (sample === undefined) return '';
  const {verdict} = sample.assessment;
  return [
    verdict.level,
    lacksWrites(sample),
    verdict.primary,
    ...problemFindingsOf(sample).map(({code, node}) => `${code} ${node}`),
  ].join('\n');
}
