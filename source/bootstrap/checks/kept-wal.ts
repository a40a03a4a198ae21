import {parameterValue} from '../../postgres/setup/parameter-value.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {HostSurvey} from '../survey/host/facts.ts';

/** In MB. pg_autoctl sets the first, and the second is the default of PostgreSQL. */
const usualSizes = {wal_keep_size: 8192, max_wal_size: 1024};

export const lessWalAdvice = 'write a smaller size in the configuration: `bootstrap.parameters: {wal_keep_size: 1GB}`';

/** The size to which the WAL of every node grows. With an archive that takes hours, because each minute with a commit uses up a whole file. */
export function keptWalBytes({nodes, settings}: DesiredCluster, surveys: readonly HostSurvey[]): number {
  const servers = surveys.flatMap(({servers}) => nodes.flatMap(({container}) => servers.get(container) ?? []));
  const megabytes = Object.entries(usualSizes).map(([name, usual]) => {
    const written = settings.parameters[name] ?? servers[0]?.parameters.get(name) ?? usual;
    const value = Number(parameterValue(String(written), 'integer', 'MB'));
    return Number.isFinite(value) ? value : usual;
  });
  return megabytes.reduce((sum, each) => sum + each) * 1024 ** 2;
}

/** The part of that WAL which the nodes on a host do not have yet. */
export function walToCome(
  cluster: DesiredCluster,
  {host, servers}: HostSurvey,
  surveys: readonly HostSurvey[],
): number {
  const kept = keptWalBytes(cluster, surveys);
  return cluster.nodes
    .filter(node => node.host === host)
    .reduce((sum, {container}) => sum + Math.max(0, kept - (servers.get(container)?.walBytes ?? 0)), 0);
}
