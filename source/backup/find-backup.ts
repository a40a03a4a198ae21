import {join, resolve} from 'node:path';
import {oldBackupSeconds} from '../cluster/readings/backups/backup-readings.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {duration} from '../text/duration.ts';
import {
  type BackupListing,
  backupsOf,
  isEmpty,
  listBackups,
  newestBackup,
  unusableBackupWarnings,
} from './list-backups.ts';
import {readBackup, type StoredBackup} from './stored-backup.ts';

/** The present time, and the receiver of a warning for each doubt about `latest`. `list` also knows backups elsewhere. */
type Finder = {now: number; warn(line: string): void; list?(): Promise<BackupListing>};

/** Finds the backup that the user has named by its folder, by its name in any place, or as `latest`. */
export async function findBackup(
  word: string,
  defaultFolder: string,
  cluster: string,
  {now, warn, list = () => listBackups(defaultFolder)}: Finder,
): Promise<Outcome<StoredBackup>> {
  if (word === 'latest') return latestOf(await list(), cluster, {now, warn});
  const folder = word.includes('/') ? resolve(word) : join(defaultFolder, word);
  const found = await readBackup(folder);
  if (found?.ok === true) return found;
  if (found !== undefined) {
    const {kind, message, ...more} = found.problem;
    return bad(kind, `the backup in ${folder} cannot be read: ${message}`, more);
  }
  const {backups, silent = []} = await list();
  // `pgaf teardown` and `pgaf connect` show a watcher's backup with its folder.
  const elsewhere = backups.find(backup => backup.name === word || backup.folder === word);
  if (elsewhere !== undefined) return good(elsewhere);
  for (const line of silent) warn(`warning: ${line}`);
  return bad('configuration', `there is no backup in ${folder}`, {
    remedy: '`pgaf backup list` shows the names; for another place give the directory of the backup with a /',
  });
}

export function isOld({description}: StoredBackup, now: number): boolean {
  return now - Date.parse(description.startedAt) >= oldBackupSeconds * 1000;
}

/** `latest` is never an empty backup, and says so if it is old, or if there may be a newer one. */
function latestOf(listed: BackupListing, cluster: string, {now, warn}: Finder): Outcome<StoredBackup> {
  // If this cluster has no backup, the backups of other clusters count, because somebody has copied them here to restore them.
  const own = backupsOf(cluster, listed.backups);
  const backups = own.length > 0 ? own : listed.backups;
  const latest = newestBackup(backups, now);
  const doubts = [...(listed.silent ?? []), ...unusableBackupWarnings(backups, listed.unread, now)];
  if (latest !== undefined) {
    const {name, description} = latest;
    const failed = backups
      .filter(each => each.trial?.result === 'failed' && each.description.startedAt > description.startedAt)
      .map(each => `the backup ${each.name} has failed its test restore`);
    for (const doubt of [...doubts, ...failed]) warn(`warning: ${doubt}. \`latest\` means ${name}`);
    if (isOld(latest, now))
      warn(
        `warning: \`latest\` means ${name}, which is ${duration((now - Date.parse(description.startedAt)) / 1000)} old`,
      );
    return good(latest);
  }
  const fix = 'to use another one, give a name that `pgaf backup list` shows, or a directory';
  if (doubts.length > 0)
    return bad('configuration', `pgaf cannot tell which backup is the latest: ${doubts[0]}`, {remedy: fix});
  if (!backups.every(isEmpty))
    return bad('configuration', 'every backup with data has failed its test restore', {remedy: fix});
  const [empty] = backups;
  const message =
    empty === undefined
      ? `pgaf finds no backup of ${cluster}`
      : `pgaf finds no backup with data: ${empty.name} was taken while ${cluster} was still empty`;
  return bad('configuration', message, {
    remedy: 'if you keep one elsewhere, give its directory. If the cluster runs, type `pgaf backup`',
  });
}
