import {assess} from '../../cluster/assess.ts';
import {current, problemOf} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import type {ExecContainer} from '../../exec/container-exec.ts';
import {findContainer} from '../../exec/find-container.ts';
import {bad, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {collect} from '../../watch/collect.ts';
import {askOnTerminal} from '../io/ask-on-terminal.ts';

/** Finds a container by a name from the configuration. Only a name that the configuration lacks is looked up on the monitor. */
export async function findByName(
  word: string,
  cluster: ClusterConfiguration,
  timeoutMs: number,
): Promise<Outcome<ExecContainer>> {
  const found = findContainer(word, cluster.hosts);
  return found.ok || fitsContainers(word, cluster) ? found : findOnMonitor(word, cluster, timeoutMs);
}

/** Whether the word is the name of a configured container. If several containers have that name, the monitor cannot resolve the ambiguity. */
function fitsContainers(word: string, {hosts}: ClusterConfiguration): boolean {
  return hosts.some(({node, monitor}) => node?.container === word || monitor?.container === word);
}

export async function findOnMonitor(
  word: string,
  cluster: ClusterConfiguration,
  timeoutMs: number,
): Promise<Outcome<ExecContainer>> {
  const collector = collect(cluster, {now: Date.now, random: Math.random, ask: askOnTerminal(), readOnly: true});
  try {
    await collector.settled(timeoutMs);
    const snapshot = collector.snapshot();
    const found = findContainer(word, cluster.hosts, assess(snapshot, Date.now()).nodes);
    const isCertain = fitsContainers(word, cluster) || current(snapshot.monitor) !== undefined;
    return found.ok || isCertain ? found : notAsked(word, snapshot, found.problem);
  } finally {
    await collector.close();
  }
}

/** The error for a name that is not in the configuration while the monitor is unreachable. The name may still be a registered node. */
function notAsked(word: string, {monitor, hosts}: Snapshot, {remedy}: Problem): Outcome<never> {
  const reason = problemOf(monitor) ?? problemOf(hosts.find(host => host.monitor !== undefined)?.link);
  const message = `the configuration has no "${word}", and the monitor cannot be asked: ${reason?.message ?? 'it has not answered yet'}`;
  return bad('not-connected', message, remedy === undefined ? {} : {remedy});
}
