import {assess} from '../cluster/assess.ts';
import type {Assessment} from '../cluster/assessment.ts';
import {isProduction} from '../cluster/environment.ts';
import {problemOf} from '../cluster/sample.ts';
import type {HostSnapshot, Snapshot} from '../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import type {OpenedCluster} from '../config/load-configuration.ts';
import {connectionSlots, Slots} from '../scheduling/slots.ts';
import {askNobody} from '../ssh/ask.ts';
import {
  type ClusterSample,
  hiddenFindings,
  type ListedCluster,
  lacksWrites,
  troublesOf,
  worstFirst,
} from './cluster-summary.ts';
import {needsAnswer} from './collect.ts';
import {type LightLook, lookOnce, type PollEnvironment, pollCluster} from './poll-cluster.ts';
import {answerMs, isSettled} from './settled.ts';

/** All clusters of a configuration, each watched lightly while no console is open on it. */
export type ClusterWatch = {
  /** The worst first. */
  clusters(): readonly ListedCluster[];
  /** Called with the name of a cluster when more than ages and countdowns has changed in it. */
  subscribe(listener: (name: string) => void): () => void;
  /** A console looks at this cluster from now on, and tells what it sees. */
  leaveTo(name: string): void;
  tell(name: string, sample: ClusterSample): void;
  /** The console is closed; this is the last that it saw. */
  takeBack(name: string, snapshot: Snapshot): void;
  retryNow(): void;
  close(): Promise<void>;
};

/** A listener for every assessment of one cluster, from the first one on. */
export type HearLook = (look: {snapshot: Snapshot; assessment: Assessment; now: number}) => void;

/** The pause after pgaf has checked all hosts of one cluster, before it checks the next cluster. */
const restMs = 10_000;
/** How many clusters have their hosts resolved at once. Each host starts an `ssh -G`. */
const resolvedAtOnce = 8;
/** The pause after such a check of a cluster. Each check logs in to every host of it. */
const peaceMs = 120_000;
/** The pause after a check of a cluster that has a problem on its hosts. */
const soonMs = 30_000;

/**
 * `hearing`: who hears of a cluster while no console is open on it. Each time a console was closed it is asked again: what a console sees of the hosts
 * and what the monitor says may differ, and that is no change.
 */
export function watchClusters(
  configured: readonly OpenedCluster[],
  adapters: Omit<PollEnvironment, 'turns' | 'resolving'>,
  hearing: (cluster: ClusterConfiguration) => HearLook | undefined = () => undefined,
): ClusterWatch {
  const environment = {...adapters, turns: connectionSlots(), resolving: new Slots(resolvedAtOnce)};
  // Nobody waits for these looks: no host key is shown for them, and no one-time code is asked for.
  const {trustHostKey, keyboardInteractive} = askNobody;
  const askLittle = {...adapters.ask, trustHostKey, keyboardInteractive};
  const sights = new Map<string, ClusterSample>();
  const looks = new Map<string, LightLook>();
  const lookedAt = new Map<string, number>();
  const listeners = new Set<(name: string) => void>();
  const over = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  let order: readonly ListedCluster[] | undefined;

  function note(name: string, sample: ClusterSample): void {
    if (over.signal.aborted) return;
    const isNews = newsOf(sights.get(name)) !== newsOf(sample);
    sights.set(name, sample);
    order = undefined;
    if (isNews) for (const listener of listeners) listener(name);
  }

  function watch(cluster: OpenedCluster): void {
    const {name} = cluster.configuration;
    const hear = hearing(cluster.configuration);
    const look = pollCluster(cluster, environment, ({snapshot, ...seen}) => {
      if (looks.get(name) !== look || over.signal.aborted) return;
      note(name, {...seen, hidden: sights.get(name)?.hidden});
      // While the monitor does not answer, the hosts are asked before anything is said.
      if (seen.problem === undefined) hear?.({snapshot, assessment: seen.assessment, now: seen.at});
    });
    looks.set(name, look);
  }

  /** The one whose hosts were looked at longest ago, if that is long enough. */
  function nextInTurn(): OpenedCluster | undefined {
    const ageOf = ({configuration: {name}}: OpenedCluster) => environment.now() - (lookedAt.get(name) ?? 0);
    // What only the hosts know is looked at again soon: it may be over.
    const peaceOf = (name: string) => (sights.get(name)?.hidden?.findings.length === 0 ? peaceMs : soonMs);
    const isSeen = (name: string) => looks.has(name) && sights.get(name)?.problem === undefined && sights.has(name);
    return configured
      .filter(each => isSeen(each.configuration.name) && ageOf(each) >= peaceOf(each.configuration.name))
      .toSorted((one, other) => ageOf(other) - ageOf(one))[0];
  }

  async function lookWhole(name: string, configuration: ClusterConfiguration): Promise<void> {
    const {snapshot, at} = await lookOnce(configuration, {...environment, ask: askLittle}, answerMs, over.signal);
    const isShutOut = snapshot.hosts.some(isShut);
    // A host that does not let pgaf in is left alone until a person opens its cluster: it might ban this machine.
    if (isShutOut) lookedAt.set(name, Number.POSITIVE_INFINITY);
    const sample = sights.get(name);
    if (sample !== undefined) note(name, {...sample, hidden: isShutOut ? undefined : hiddenFindings(snapshot, at)});
  }

  /** One cluster at a time is looked at whole: what its monitor does not know is found here. */
  async function lookInTurn(): Promise<void> {
    const next = nextInTurn();
    if (next !== undefined) {
      const {name} = next.configuration;
      lookedAt.set(name, environment.now());
      const resolved = await next.withHosts('all');
      if (resolved.ok) await lookWhole(name, resolved.value);
    }
    if (!over.signal.aborted) timer = setTimeout(() => void lookInTurn(), restMs);
  }

  for (const cluster of configured) watch(cluster);
  timer = setTimeout(() => void lookInTurn(), restMs);

  return {
    clusters() {
      order ??= worstFirst(
        configured.map(({configuration}) => ({configuration, sample: sights.get(configuration.name)})),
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
      const look = looks.get(name);
      looks.delete(name);
      void look?.close();
    },
    tell: note,
    takeBack(name, snapshot) {
      const cluster = configured.find(({configuration}) => configuration.name === name);
      if (cluster === undefined || looks.has(name) || over.signal.aborted) return;
      const at = environment.now();
      if (isSettled(snapshot)) {
        lookedAt.set(name, at);
        note(name, {assessment: assess(snapshot, at), at, hidden: hiddenFindings(snapshot, at)});
      }
      watch(cluster);
    },
    retryNow() {
      for (const look of looks.values()) look.retryNow();
    },
    async close() {
      over.abort();
      clearTimeout(timer);
      listeners.clear();
      await Promise.all([...looks.values()].map(look => look.close()));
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
    ...troublesOf(sample).map(({code, node}) => `${code} ${node}`),
  ].join('\n');
}
