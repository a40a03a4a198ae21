import {resolve} from 'node:path';
import type {KnownBackup} from '../../application/last-backup.ts';
import {backupsFolder} from '../../backup/backups-folder.ts';
import {isChecked, listBackups, newestBackup} from '../../backup/list-backups.ts';
import type {StoredBackup} from '../../backup/stored-backup.ts';
import type {LocalBackups} from '../../cluster/readings/backup-readings.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {isNothingCreated} from '../../cluster/verdict/nothing-created.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';

/** The folder with the backups of a cluster: the given one, that of the configuration, or the default. */
export function folderOf(cluster: ClusterConfiguration, directory = cluster.backup?.folder): string {
  return directory === undefined ? backupsFolder(cluster.name, process.env) : resolve(directory);
}

/** The newest backup in the cluster's folder that has not failed its trial, and what is known about all backups there. */
export async function newestKnown(
  cluster: ClusterConfiguration,
): Promise<(KnownBackup & {local: LocalBackups}) | undefined> {
  const {backups} = await listBackups(folderOf(cluster));
  const newest = newestBackup(backups, cluster.name);
  const own = backups.filter(({description}) => description.cluster === cluster.name);
  return newest && {at: takenAt(newest), place: newest.folder, local: localBackups(own)};
}

/** Summarizes the backups on this machine. `backups` must be sorted with the newest first. */
function localBackups(backups: readonly StoredBackup[]): LocalBackups {
  const checked = backups.find(isChecked);
  const [tried] = backups.flatMap(backup => {
    const {trial} = backup;
    if (trial?.result !== 'passed') return [];
    return {takenAt: takenAt(backup), at: Date.parse(trial.triedAt), seconds: trial.seconds};
  });
  const lastTried = backups.find(({trial}) => trial !== undefined);
  return {
    ...(checked && {checkedAt: takenAt(checked)}),
    ...(tried && {tried}),
    ...(lastTried?.trial?.result === 'failed' && {failed: {name: lastTried.name, reason: lastTried.trial.reason}}),
  };
}

function takenAt({description}: StoredBackup): number {
  return Date.parse(description.startedAt);
}

/** Adds the time of the newest local backup when no host has a container of the cluster. A backup shows that the cluster is lost, not new. */
export async function withFormerBackup(cluster: ClusterConfiguration, snapshot: Snapshot): Promise<Snapshot> {
  return isNothingCreated(snapshot) ? {...snapshot, newestBackup: (await newestKnown(cluster))?.at ?? null} : snapshot;
}
