import {readdir} from 'node:fs/promises';
import {join} from 'node:path';
import {parseLsn} from '../cluster/lsn.ts';
import type {BackupEntry, KnownBackup} from '../cluster/readings/backups/backup-readings.ts';
import {errorText, isMissing} from '../outcome/outcome.ts';
import {partialSuffix} from './backups-folder.ts';
import type {ScheduledBackup, StoredBackup} from './stored-backup.ts';

/** Backups, the newest first. `unread`: folders that cannot be read or understood, each with the reason. `silent`: the places that did not answer. */
export type BackupListing = {backups: readonly StoredBackup[]; unread: readonly string[]; silent?: readonly string[]};

export async function listBackups(parent: string): Promise<BackupListing> {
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

export function newestFirst(backups: readonly StoredBackup[]): readonly StoredBackup[] {
  return backups.toSorted((one, other) => other.description.startedAt.localeCompare(one.description.startedAt));
}

/** Whether a backup has a date in the future. A clock was wrong then, or is wrong now, so the age of its data is not known. */
export function isInFuture({description}: ScheduledBackup, now: number): boolean {
  const {startedAt, endedAt, verifiedAt} = description;
  return [startedAt, endedAt, verifiedAt].some(time => time !== null && Date.parse(time) > now);
}

export function backupsOf(cluster: string, backups: readonly StoredBackup[]): readonly StoredBackup[] {
  return backups.filter(({description}) => description.cluster === cluster);
}

/** Whether a bootstrap took the backup. Undo can start from it, but it has none of the application's data. */
export function isEmpty({description}: StoredBackup): boolean {
  return description.isFirst === true;
}

/** Whether a backup has neither failed its test restore nor a date in the future. */
export function isUsable(backup: StoredBackup, now: number): boolean {
  return backup.trial?.result !== 'failed' && !isInFuture(backup, now);
}

/** The one rule for "the newest backup" of every command and finding: the newest that is usable, and has data. */
export function newestBackup(backups: readonly StoredBackup[], now: number): StoredBackup | undefined {
  return newestFirst(backups).find(backup => isUsable(backup, now) && !isEmpty(backup));
}

/** When a backup was taken, and where it is. */
export function asKnown({description, folder}: StoredBackup): KnownBackup {
  return {at: Date.parse(description.startedAt), place: folder};
}

/** One sentence for each folder that may hold the newest backup, although pgaf cannot choose it. */
export function unusableBackupWarnings(
  backups: readonly StoredBackup[],
  unread: readonly string[],
  now: number,
): readonly string[] {
  return [
    ...unread.map(line => `pgaf cannot read ${line}`),
    ...backups
      .filter(backup => isInFuture(backup, now))
      .map(({name}) => `the backup ${name} has a date in the future: the clock was wrong then, or is wrong now`),
  ];
}

/** Whether a backup counts as good: it has passed its last test restore, or pg_verifybackup if it was never tried. */
export function isChecked({description, trial, unreadTrial}: ScheduledBackup): boolean {
  if (unreadTrial !== undefined) return false;
  return trial === undefined ? description.verifiedAt !== null : trial.result === 'passed';
}

export function entryOf(backup: StoredBackup): BackupEntry {
  const {name, description, trial} = backup;
  const at = Date.parse(trial?.triedAt ?? '');
  return {
    name,
    takenAt: Date.parse(description.startedAt),
    endedAt: Date.parse(description.endedAt),
    position: Number(parseLsn(description.wal.start) ?? 0),
    systemIdentifier: description.systemIdentifier,
    bytes: description.files.reduce((sum, {bytes}) => sum + bytes, 0),
    isChecked: isChecked(backup),
    isEmpty: isEmpty(backup),
    ...(description.scheduledAs !== undefined && {isScheduled: true}),
    ...(description.fetchedAt !== undefined && {isFetched: true}),
    ...(trial?.result === 'passed' && {testRestore: {result: 'passed', at, seconds: trial.seconds}}),
    ...(trial?.result === 'failed' && {testRestore: {result: 'failed', at, reason: trial.reason}}),
    ...(description.damagedNodes && {damaged: description.damagedNodes}),
  };
}
