import type {KnownBackup} from '../../application/last-backup.ts';
import {backupsFolder} from '../../backup/backups-folder.ts';
import {listBackups, newestBackup} from '../../backup/list-backups.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {isNothingCreated} from '../../cluster/verdict/nothing-created.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';

/** The newest backup in the default folder. */
export async function newestKnown({name}: ClusterConfiguration): Promise<KnownBackup | undefined> {
  const {backups} = await listBackups(backupsFolder(name, process.env));
  const newest = newestBackup(backups, name);
  return newest && {at: Date.parse(newest.description.startedAt), place: newest.folder};
}

/** Adds the time of the newest local backup when no host has a container of the cluster. A backup shows that the cluster is lost, not new. */
export async function withFormerBackup(cluster: ClusterConfiguration, snapshot: Snapshot): Promise<Snapshot> {
  return isNothingCreated(snapshot) ? {...snapshot, newestBackup: (await newestKnown(cluster))?.at ?? null} : snapshot;
}
