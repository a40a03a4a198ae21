import {lstat, readdir, rename, writeFile} from 'node:fs/promises';
import {join} from 'node:path';
import {errorText} from '../../outcome/outcome.ts';
import {type BackupWriter, inUsePattern, partialSuffix, writerFile} from '../backups-folder.ts';
import {clusterOf, deletable, isOfSchedule, newestTested} from '../deletion-order.ts';
import {isStillUsed} from '../in-use.ts';
import {isChecked, listBackups} from '../list-backups.ts';
import {removeFolder, whyForeign} from '../remove-folder.ts';
import type {StoredBackup} from '../stored-backup.ts';
import {testRestoreFile} from '../test-restore.ts';

type Machine = {writer: BackupWriter; runs(process: number): boolean; now(): number};

/**
 * The backups that are no longer needed now that `taken` is stored. `backups` has the newest first. Only scheduled backups of the same cluster count,
 * and only if their folders were not renamed. A backup is outdated when `keep` newer ones are checked. The newest backup that has passed a test restore always
 * stays. Extra backups do not count for `keep`, or a busy day would push out a whole week. Two of them stay.
 */
export function outdatedBackups(
  backups: readonly StoredBackup[],
  taken: StoredBackup,
  keep: number,
): readonly StoredBackup[] {
  if (!isChecked(taken)) return [];
  // A backup with a future date was taken while a clock was wrong. It must not cause the deletion of the backup that was just taken.
  const own = backups.filter(
    each =>
      isOfSchedule(each) &&
      clusterOf(each) === clusterOf(taken) &&
      each.description.startedAt <= taken.description.startedAt,
  );
  const isExtra = ({description}: StoredBackup) => description.isExtra === true;
  const after = (list: readonly StoredBackup[], oldestKept: StoredBackup | undefined) =>
    oldestKept === undefined ? [] : list.slice(list.indexOf(oldestKept) + 1);
  const extras = own.filter(isExtra);
  const outdated = new Set([
    ...after(own, own.filter(each => isChecked(each) && !isExtra(each))[Math.max(1, keep) - 1]),
    ...after(extras, extras.filter(isChecked)[1]),
  ]);
  return deletable(own).filter(each => outdated.has(each) && each !== newestTested(own));
}

/** Deletes the outdated backups in `parent`, after the one called `taken` was stored there. Resolves with one message for each of them. */
export async function deleteOld(parent: string, taken: string, keep: number, machine: Machine): Promise<string[]> {
  const whole: StoredBackup[] = [];
  for (const backup of (await listBackups(parent)).backups) if (await isIntact(backup)) whole.push(backup);
  const newest = whole.find(({name}) => name === taken);
  const lines: string[] = [];
  for (const {folder, unreadTrial} of newest === undefined ? [] : outdatedBackups(whole, newest, keep)) {
    // An unreadable record may be that of the only backup that has passed a test restore.
    const reason =
      unreadTrial === undefined
        ? await deleteBackup(folder, machine).catch(errorText)
        : `its ${testRestoreFile} cannot be read: ${unreadTrial}`;
    lines.push(reason === undefined ? `${folder} was deleted` : `${folder} is outdated, but stays: ${reason}`);
  }
  return lines;
}

/** Whether a backup's folder and files are not symbolic links, and the files have their recorded sizes. Other backups are never counted or deleted. */
export async function isIntact({folder, description}: StoredBackup): Promise<boolean> {
  // A file that cannot be examined counts as missing.
  const inspect = (path: string) => lstat(path).catch(() => undefined);
  for (const {name, bytes} of description.files) {
    const file = await inspect(join(folder, name));
    if (file?.isFile() !== true || file.size !== bytes) return false;
  }
  return (await inspect(folder))?.isDirectory() === true;
}

/**
 * Deletes a backup, or returns the reason why it has to stay. The folder is first renamed like an unfinished backup. So nobody can begin to use it, and
 * the next backup removes the rest after an interruption.
 */
export async function deleteBackup(folder: string, machine: Machine): Promise<string | undefined> {
  const reason = await reasonToStay(folder, machine);
  if (reason !== undefined) return reason;
  const renamed = folder + partialSuffix;
  await rename(folder, renamed);
  const lateReason = await reasonToStay(renamed, machine);
  if (lateReason !== undefined) {
    await rename(renamed, folder);
    return lateReason;
  }
  await writeFile(join(renamed, writerFile), `${JSON.stringify(machine.writer)}\n`, {mode: 0o600});
  await removeFolder(renamed);
  return undefined;
}

async function reasonToStay(folder: string, {writer, runs, now}: Machine): Promise<string | undefined> {
  for (const name of (await readdir(folder)).filter(each => inUsePattern.test(each)))
    if (await isStillUsed(join(folder, name), writer, runs, now()))
      return 'a test restore, a restore or an undo reads it';
  return whyForeign(folder);
}
