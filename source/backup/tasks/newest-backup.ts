import {resolve} from 'node:path';
import {summarizeBackups} from '../../cluster/readings/backups/backup-list.ts';
import type {KnownBackup, LocalBackups} from '../../cluster/readings/backups/backup-readings.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {isNothingCreated} from '../../cluster/verdict/nothing-created.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {backupsFolder} from '../backups-folder.ts';
import {
  asKnown,
  backupsOf,
  entryOf,
  isInFuture,
  listBackups,
  newestBackup,
  unusableBackupWarnings,
} from '../list-backups.ts';

/** The folder with the backups of a cluster: the given one, that of the configuration, or the default. */
export function folderOf(cluster: ClusterConfiguration, directory = cluster.backup?.folder): string {
  return directory === undefined ? backupsFolder(cluster.name, process.env) : resolve(directory);
}

/**
 * The newest backup in the cluster's folder, and what is known about all backups there. With only empty or failed ones, it has no `at`. `doubt` hears of each folder that cannot be read or has
 * a date in the future.
 */
export async function newestKnown(
  cluster: ClusterConfiguration,
  doubt?: (sentence: string) => void,
): Promise<(Partial<KnownBackup> & {local: LocalBackups}) | undefined> {
  const {backups, unread} = await listBackups(folderOf(cluster));
  const now = Date.now();
  const own = backupsOf(cluster.name, backups);
  for (const sentence of unusableBackupWarnings(own, unread, now)) doubt?.(sentence);
  const newest = newestBackup(own, now);
  const local = summarizeBackups(own.filter(backup => !isInFuture(backup, now)).map(entryOf));
  return own.some(backup => !isInFuture(backup, now)) ? {...(newest && asKnown(newest)), local} : undefined;
}

/** Adds the local backups when no host has a container of the cluster. A backup shows that the cluster is lost, not new. */
export async function withFormerBackup(cluster: ClusterConfiguration, snapshot: Snapshot): Promise<Snapshot> {
  if (!isNothingCreated(snapshot)) return snapshot;
  const known = await newestKnown(cluster);
  return {...snapshot, newestBackup: known?.at ?? null, localBackups: known?.local};
}
