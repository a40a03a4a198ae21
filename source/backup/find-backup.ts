import {join, resolve} from 'node:path';
import {bad, good, type Outcome} from '../cluster/problem.ts';
import {listBackups, newestBackup} from './list-backups.ts';
import {readBackup, type StoredBackup} from './stored-backup.ts';

/**
 * Finds the backup that the user has named by its folder, by its name in the default folder, or as `latest`. `latest` skips backups that have failed
 * their trial.
 */
export async function findBackup(word: string, defaultFolder: string, cluster: string): Promise<Outcome<StoredBackup>> {
  const backups = word === 'latest' ? (await listBackups(defaultFolder)).backups : [];
  // If this cluster has no backup, the backups of other clusters count, because somebody has copied them here to restore them.
  const hasOwn = backups.some(({description}) => description.cluster === cluster);
  const latest = hasOwn ? newestBackup(backups, cluster) : backups.find(({trial}) => trial?.result !== 'failed');
  if (latest !== undefined) return good(latest);
  if (backups.length > 0)
    return bad('configuration', `every backup in ${defaultFolder} has failed its trial`, {
      remedy: 'take another one, or give the name of one that `pgaf backup list` shows',
    });
  const folder = word.includes('/') ? resolve(word) : join(defaultFolder, word);
  const found = await readBackup(folder);
  if (found === undefined)
    return bad('configuration', `there is no backup in ${folder}`, {
      remedy: '`pgaf backup list` shows the names; for another place give the folder of the backup with a /',
    });
  if (found.ok) return found;
  const {kind, message, ...more} = found.problem;
  return bad(kind, `the backup in ${folder} cannot be read: ${message}`, more);
}
