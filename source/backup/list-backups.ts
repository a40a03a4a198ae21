import {readdir} from 'node:fs/promises';
import {join} from 'node:path';
import {errorText, isMissing} from '../cluster/problem.ts';
import {partialSuffix} from './backups-folder.ts';
import type {StoredBackup} from './stored-backup.ts';

/** The backups in a folder, the newest first. `unread`: folders that cannot be read or understood, each with the reason. */
export async function listBackups(
  parent: string,
): Promise<{backups: readonly StoredBackup[]; unread: readonly string[]}> {
  let names: readonly string[];
  try {
    names = await readdir(parent);
  } catch (error) {
    return {backups: [], unread: isMissing(error) ? [] : [`${parent}: ${errorText(error)}`]};
  }
  const backups: StoredBackup[] = [];
  const unread: string[] = [];
  for (const name of names.filter(each => !each.endsWith(partialSuffix))) {
    const folder = join(parent, name);
    // Import this module only if a backup exists, because loading its schema blocks the console for 50 ms.
    const {readBackup} = await import('./stored-backup.ts');
    const found = await readBackup(folder);
    if (found?.ok === true) backups.push(found.value);
    else if (found !== undefined) unread.push(`${folder}: ${found.problem.message}`);
  }
  return {backups: newestFirst(backups), unread};
}

function newestFirst(backups: readonly StoredBackup[]): readonly StoredBackup[] {
  return backups.toSorted((one, other) => other.description.startedAt.localeCompare(one.description.startedAt));
}

/** The newest backup of a cluster that has not failed its trial; undefined if there is none. */
export function newestBackup(backups: readonly StoredBackup[], cluster: string): StoredBackup | undefined {
  return newestFirst(backups).find(
    ({description, trial}) => description.cluster === cluster && trial?.result !== 'failed',
  );
}

/** Whether a backup counts as good: it has passed its last trial, or pg_verifybackup if it was never tried. */
export function isChecked({description, trial}: StoredBackup): boolean {
  return trial === undefined ? description.verifiedAt !== null : trial.result === 'passed';
}
