import {assess} from '../cluster/assess.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {type NodeContainer, nodePlaceOf, type ServingNode} from '../exec/node-session.ts';
import {bad, type Outcome} from '../outcome/outcome.ts';
import type {Collector} from '../watch/collector.ts';
import {type BackupSource, chooseSource} from './choose-source.ts';

type WatchedCluster = {cluster: ClusterConfiguration; collector: Pick<Collector, 'snapshot' | 'host'>};

export function nodesOf({collector}: WatchedCluster): Outcome<BackupSource> {
  const snapshot = collector.snapshot();
  return chooseSource(snapshot, assess(snapshot, Date.now()));
}

export function nodeContainerOf(
  {cluster, collector}: WatchedCluster,
  node: ServingNode,
): Promise<Outcome<NodeContainer>> {
  const docker = (host: string) => cluster.hosts.find(({name}) => name === host)?.docker ?? ['docker'];
  return nodePlaceOf(node, {host: collector.host, docker});
}

export async function primaryContainer(work: WatchedCluster): Promise<Outcome<NodeContainer>> {
  const nodes = nodesOf(work);
  if (!nodes.ok) return nodes;
  const {primary} = nodes.value;
  if (primary !== undefined) return nodeContainerOf(work, primary);
  return bad('postgres-down', 'no node accepts writes', {remedy: '`pgaf status` shows what is wrong'});
}
