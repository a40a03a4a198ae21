import {homedir, hostname} from 'node:os';
import {isAbsolute, join} from 'node:path';

/** The default folder for a cluster's backups: `$XDG_DATA_HOME/pgaf/backups/CLUSTER`, usually under ~/.local/share. */
export function backupsFolder(cluster: string, environment: Readonly<Record<string, string | undefined>>): string {
  const given = environment.XDG_DATA_HOME;
  // The XDG specification says to ignore a relative path.
  const data = given !== undefined && isAbsolute(given) ? given : join(homedir(), '.local', 'share');
  return join(data, 'pgaf', 'backups', cluster.replaceAll('/', '_'));
}

/** The name of a backup's folder, which is the start time of the backup: `2026-12-20T104120Z`. */
export function backupName(at: Date): string {
  return at.toISOString().replace(/\.\d+/, '').replaceAll(':', '');
}

/** The suffix of a backup's folder while the backup runs. It is removed when the backup is complete. */
export const partialSuffix = '.partial';

/** The file in an unfinished backup that names the machine and process that write it. */
export const writerFile = 'writer.json';

export type BackupWriter = {machine: string; process: number};

export function thisWriter(): BackupWriter {
  return {machine: hostname(), process: process.pid};
}

/** The name of a file that keeps a backup from being deleted while a process tries or restores it. */
export const inUsePattern = /^in-use-[0-9a-f]+\.json$/;

/** The file with this suffix beside a watcher's folder of backups has the time at which a timer last had the newest one. */
export const fetchedSuffix = '.fetched';
