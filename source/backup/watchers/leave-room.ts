import {
  type Disk,
  freeParts,
  leastBackups,
  undoReserve,
  usableBytes,
  usualCompression,
} from '../../cluster/disk-budget.ts';
import {bytesOf, databaseBytesOf, storedBytesOf} from '../description.ts';
import {isChecked} from '../list-backups.ts';
import type {StoredBackup} from '../stored-backup.ts';

/* Which backups of a watcher have to go before their time. `backups` has the newest first. */

/** A backup with what its description cannot say: that its files are incomplete, or that a wrong clock makes it look like the newest. */
export type ExaminedBackup = StoredBackup & {isDamaged?: boolean; isMisdated?: boolean};

/** `lackingBytes` is what is missing even without all that may go. Then none goes. */
export type Shortage = {doomed: readonly StoredBackup[]; lackingBytes: number};

/** The oldest go first. The newest `kept` good ones always stay. */
function freeing(backups: readonly ExaminedBackup[], bytes: number, kept: number): Shortage {
  const doomed: StoredBackup[] = [];
  let lackingBytes = bytes;
  for (const backup of spare(backups, kept)) {
    if (lackingBytes <= 0) break;
    doomed.push(backup);
    lackingBytes -= storedBytesOf(backup.description);
  }
  return lackingBytes > 0 ? {doomed: [], lackingBytes} : {doomed, lackingBytes: 0};
}

/** The backups that may go, the oldest first. */
export function spare(backups: readonly ExaminedBackup[], kept = 1): readonly StoredBackup[] {
  const best = backups.toSorted((one, other) => worthOf(other) - worthOf(one)).slice(0, kept);
  return backups.filter(each => !best.includes(each)).reverse();
}

function worthOf(backup: ExaminedBackup): number {
  if (backup.isDamaged === true) return 0;
  if (!isChecked(backup)) return backup.trial?.result === 'failed' ? 1 : 2;
  return backup.isMisdated === true ? 3 : 4;
}

export function forNewBackup(backups: readonly ExaminedBackup[], disk: Disk, bytes: number): Shortage {
  return freeing(backups, bytes + usableBytes(disk) * freeParts.stored - disk.freeBytes, 1);
}

/** If the room for all kept WAL cannot be had, an undo soon after a backup still can. */
export function forUndo(backups: readonly ExaminedBackup[], disk: Disk): Shortage {
  const data = backups[0] === undefined ? 0 : databaseBytesOf(backups[0].description);
  const withWal = (walBytes?: number) =>
    freeing(backups, undoReserve(disk, data, walBytes) - disk.freeBytes, leastBackups);
  if (withWal().lackingBytes === 0) return withWal();
  return withWal(0).lackingBytes === 0 ? {doomed: spare(backups, leastBackups), lackingBytes: 0} : withWal(0);
}

/** The likely size of the next backup. One of a much smaller database says nothing about its compression. */
export function nextBytes([newest]: readonly StoredBackup[], databaseBytes: number): number {
  const last = newest?.description;
  const isLike = last !== undefined && last.format > 1 && bytesOf(last) > databaseBytes / 2;
  return 1.1 * databaseBytes * (isLike ? storedBytesOf(last) / bytesOf(last) : usualCompression);
}
