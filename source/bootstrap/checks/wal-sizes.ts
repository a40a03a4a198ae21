import {
  type DiskUsage,
  leastBackups,
  mostDatabaseBytes,
  usableBytes,
  usualWalSizes,
  walSizesFor,
} from '../../cluster/disk-budget.ts';
import {parameterValue} from '../../postgres/setup/parameter-value.ts';
import {size} from '../../text/size.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {HostSurvey} from '../survey/host/facts.ts';

export const lessWalAdvice = 'write a smaller size in the configuration: `bootstrap.parameters: {wal_keep_size: 1GB}`';

/** The share of each node in the disk of its host. */
function disksOf({nodes}: DesiredCluster, surveys: readonly HostSurvey[]): readonly DiskUsage[] {
  return surveys.flatMap(({host, usedBytes, freeBytes}) => {
    const count = nodes.filter(node => node.host === host).length;
    return count === 0 || usedBytes === undefined || freeBytes === undefined
      ? []
      : {usedBytes: usedBytes / count, freeBytes: freeBytes / count};
  });
}

/** The smallest share of a node in a disk. Undefined unless all are known, because every node gets the same limits. */
export function smallestDiskBytes(cluster: DesiredCluster, surveys: readonly HostSurvey[]): number | undefined {
  const disks = disksOf(cluster, surveys);
  const hosts = new Set(cluster.nodes.map(({host}) => host));
  return disks.length === 0 || disks.length < hosts.size ? undefined : Math.min(...disks.map(usableBytes));
}

/** The sizes that a new cluster needs for its smallest disk, where the usual ones are too large. */
export function firstWalParameters(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
): Readonly<Record<string, string>> {
  const sizes = walSizesFor(Math.min(...disksOf(cluster, surveys).map(usableBytes)), cluster.settings.hasArchive);
  const smaller = (['wal_keep_size', 'max_wal_size'] as const).filter(name => sizes[name] < usualWalSizes[name]);
  return Object.fromEntries(smaller.map(name => [name, `${sizes[name]}MB`]));
}

function isNew({nodes}: DesiredCluster, surveys: readonly HostSurvey[]): boolean {
  return !surveys.some(({containers, servers}) =>
    nodes.some(({container}) => containers.has(container) || servers.has(container)),
  );
}

function walSizesOf(cluster: DesiredCluster, surveys: readonly HostSurvey[]): typeof usualWalSizes {
  const [server] = surveys.flatMap(({servers}) => cluster.nodes.flatMap(({container}) => servers.get(container) ?? []));
  const first = isNew(cluster, surveys) ? firstWalParameters(cluster, surveys) : {};
  const megabytes = (name: keyof typeof usualWalSizes) => {
    const written =
      cluster.settings.parameters[name] ?? server?.parameters.get(name) ?? first[name] ?? usualWalSizes[name];
    const value = Number(parameterValue(String(written), 'integer', 'MB'));
    return Number.isFinite(value) ? value : usualWalSizes[name];
  };
  return {wal_keep_size: megabytes('wal_keep_size'), max_wal_size: megabytes('max_wal_size')};
}

/** The size to which the WAL of every node grows. With an archive that takes hours, because each minute with a commit uses up a whole file. */
export function keptWalBytes(cluster: DesiredCluster, surveys: readonly HostSurvey[]): number {
  return Object.values(walSizesOf(cluster, surveys)).reduce((sum, each) => sum + each) * 1024 ** 2;
}

/** How large the databases of a new cluster may grow, and up to which size the `keep` backups of its schedule fit. */
export function growthLines(cluster: DesiredCluster, surveys: readonly HostSurvey[], keep = 0): readonly string[] {
  const disks = disksOf(cluster, surveys);
  if (disks.length === 0 || !isNew(cluster, surveys)) return [];
  const most = (backups: number) =>
    size(Math.min(...disks.map(disk => mostDatabaseBytes(disk, walSizesOf(cluster, surveys), backups))));
  if (cluster.settings.watch !== true || cluster.settings.hasArchive === true)
    return [`The databases may grow to ${most(0)}, beside WAL and an undo.`];
  return [
    `The databases may grow to ${most(leastBackups)}, beside WAL, ${leastBackups} backups and an undo.`,
    ...(keep > leastBackups ? [`All ${keep} backups fit while the databases are below ${most(keep)}.`] : []),
  ];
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
