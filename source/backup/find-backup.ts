import {join, resolve} from 'node:path';
import {bad, good, type Outcome} from '../cluster/problem.ts';
import {listBackups} from './list-backups.ts';
import {readBackup, type StoredBackup} from './stored-backup.ts';

/** Finds the backup that the user has named: by its folder, by its name in the default folder, or as `latest`. */
export async function findBackup(word: string, defaultFolder: string): Promise<Outcome<StoredBackup>> {
  const [latest] = word === 'latest' ? (await listBackups(defaultFolder)).backups : [];
  if (latest !== undefined) return good(latest);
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
