import {
  type DiskUsage,
  freeParts,
  leastBackups,
  undoReserve,
  usableBytes,
  usualCompression,
} from '../../cluster/disk-budget.ts';
import {deletable, type ExaminedBackup} from '../deletion-order.ts';
import {bytesOf, databaseBytesOf, storedBytesOf} from '../description.ts';
import type {StoredBackup} from '../stored-backup.ts';

/* Which backups of a watcher have to go before their time. `backups` has the newest first. */

/** `lackingBytes` is what is missing even without all that may go. Then none goes. */
export type DiskShortage = {doomed: readonly StoredBackup[]; lackingBytes: number};

function freeing(candidates: readonly StoredBackup[], bytes: number): DiskShortage {
  const doomed: StoredBackup[] = [];
  let lackingBytes = bytes;
  for (const backup of candidates) {
    if (lackingBytes <= 0) break;
    doomed.push(backup);
    lackingBytes -= storedBytesOf(backup.description);
  }
  return lackingBytes > 0 ? {doomed: [], lackingBytes} : {doomed, lackingBytes: 0};
}

export function deletionsForNewBackup(
  backups: readonly ExaminedBackup[],
  disk: DiskUsage,
  bytes: number,
): DiskShortage {
  return freeing(deletable(backups), bytes + usableBytes(disk) * freeParts.stored - disk.freeBytes);
}

/** If there is no disk space for all kept WAL, an undo soon after a backup still can. */
export function deletionsForUndo(backups: readonly ExaminedBackup[], disk: DiskUsage): DiskShortage {
  const data = backups[0] === undefined ? 0 : databaseBytesOf(backups[0].description);
  // The newest has just arrived, and may still pass its test restore. Without it, this watcher would copy it again and again.
  const candidates = deletable(backups, leastBackups).filter(each => each !== backups[0]);
  const withWal = (walBytes?: number) => freeing(candidates, undoReserve(disk, data, walBytes) - disk.freeBytes);
  if (withWal().lackingBytes === 0) return withWal();
  return withWal(0).lackingBytes === 0 ? {doomed: candidates, lackingBytes: 0} : withWal(0);
}

/** The likely size of the next backup. One of a much smaller database says nothing about its compression. */
export function nextBytes([newest]: readonly StoredBackup[], databaseBytes: number): number {
  const last = newest?.description;
  const isLike = last !== undefined && last.format > 1 && bytesOf(last) > databaseBytes / 2;
  return 1.1 * databaseBytes * (isLike ? storedBytesOf(last) / bytesOf(last) : usualCompression);
}
