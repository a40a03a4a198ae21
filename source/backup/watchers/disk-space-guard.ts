import {mkdir, statfs} from 'node:fs/promises';
import {type DiskUsage, freeParts, usableBytes} from '../../cluster/disk-budget.ts';
import type {DiskShortageReport} from '../../cluster/readings/containers/watcher-reading.ts';
import {freePart} from '../../cluster/readings/disk/disk-trend.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {size} from '../../text/size.ts';
import {thisWriter} from '../backups-folder.ts';
import {deletable, type ExaminedBackup} from '../deletion-order.ts';
import {databaseBytesOf, storedBytesOf} from '../description.ts';
import {isInFuture, listBackups} from '../list-backups.ts';
import {processRuns} from '../partial-backup.ts';
import {deleteBackup, isIntact} from '../schedule/delete-old.ts';
import type {StoredBackup} from '../stored-backup.ts';
import {deletionsForNewBackup, deletionsForUndo} from './choose-deletions.ts';

/** Keeps the backups of a watcher within the budget of its disk. Each function rejects if the folder cannot be read. */
export type DiskSpaceGuard = {
  /** Call this every few seconds. After each new backup, it frees the disk space of an undo. */
  look(): Promise<void>;
  freeDiskSpace(bytesOf: (backups: readonly StoredBackup[]) => number): Promise<Outcome<void>>;
  /** Whether a backup that is being written has to stop. */
  isShort(): boolean;
  news(): DiskShortageReport | undefined;
};

type Environment = {keep: number | undefined; log(line: string): void; now(): number; disk?(): Promise<DiskUsage>};

/** Deletions are based on the lowest disk usage of this period, so that a short peak deletes no backup. */
const rememberedHours = 6;

/** A backup that was just copied may come from a VM whose clock is a little ahead. */
const clockSkewMs = 3_600_000;

export const moreDiskSpace = 'enlarge the disks, or keep the backups in an archive: `backup.archive`';

export function guardDiskSpace(
  folder: string,
  {keep = Number.POSITIVE_INFINITY, log, now, disk: readDisk = () => diskOf(folder)}: Environment,
): DiskSpaceGuard {
  const leastByHour = new Map<number, number>();
  let newest: {name: string | undefined} | undefined;
  let news: DiskShortageReport | undefined;
  let isShort = false;

  async function read(): Promise<{backups: readonly ExaminedBackup[]; disk: DiskUsage; lasting: DiskUsage}> {
    await mkdir(folder, {recursive: true, mode: 0o700});
    const backups: ExaminedBackup[] = [];
    for (const each of (await listBackups(folder)).backups)
      backups.push({...each, isDamaged: !(await isIntact(each)), isMisdated: isInFuture(each, now() + clockSkewMs)});
    const disk = await readDisk();
    // The growth of the databases is no peak.
    const data = backups[0] === undefined ? 0 : databaseBytesOf(backups[0].description);
    const others = disk.usedBytes - data - backups.reduce((sum, {description}) => sum + storedBytesOf(description), 0);
    const hour = Math.floor(now() / 3_600_000);
    for (const each of leastByHour.keys()) if (Math.abs(hour - each) > rememberedHours) leastByHour.delete(each);
    leastByHour.set(hour, Math.min(others, leastByHour.get(hour) ?? others));
    const peak = others - Math.min(...leastByHour.values());
    isShort = freePart(disk) < freeParts.temporary;
    return {backups, disk, lasting: {usedBytes: disk.usedBytes - peak, freeBytes: disk.freeBytes + peak}};
  }

  async function remove(
    doomed: readonly StoredBackup[],
    had: number,
    kind: DiskShortageReport['kind'],
    most = doomed.length,
  ): Promise<void> {
    let deleted = 0;
    for (const backup of doomed) {
      if (deleted === most) break;
      const reason = await deleteBackup(backup.folder, {writer: thisWriter(), runs: processRuns, now});
      log(
        reason === undefined
          ? `${backup.folder} was deleted, to free disk space`
          : `${backup.folder} is in the way, and stays: ${reason}`,
      );
      if (reason === undefined) deleted += 1;
    }
    if (deleted > 0 && had - deleted < keep) news = {kind, at: now(), backups: had - deleted};
  }

  return {
    async look() {
      const {backups, disk, lasting} = await read();
      if (freePart(disk) < freeParts.emergency) return remove(deletable(backups), backups.length, 'emergency', 1);
      const isNew = newest !== undefined && newest.name !== backups[0]?.name;
      newest = {name: backups[0]?.name};
      if (!isNew) return;
      const {doomed, lackingBytes} = deletionsForUndo(backups, lasting);
      if (lackingBytes > 0) news = {kind: 'no-undo', at: now(), backups: backups.length};
      await remove(doomed, backups.length, 'deleted');
    },
    async freeDiskSpace(bytesOf) {
      const {backups, disk, lasting} = await read();
      const bytes = bytesOf(backups);
      const [needed, justified] = [
        deletionsForNewBackup(backups, disk, bytes),
        deletionsForNewBackup(backups, lasting, bytes),
      ];
      // A new backup may always take the place of one old one.
      if (needed.doomed.length <= Math.max(1, justified.doomed.length))
        await remove(needed.doomed, backups.length + 1, 'deleted');
      const left = await readDisk();
      if (left.freeBytes - bytes >= usableBytes(left) * freeParts.stored) return good(undefined);
      return bad(
        'configuration',
        `a backup of ${size(bytes)} would leave less than a fifth of the disk of ${thisWriter().machine} free`,
        {remedy: moreDiskSpace},
      );
    },
    isShort: () => isShort,
    news: () => news,
  };
}

async function diskOf(folder: string): Promise<DiskUsage> {
  const {blocks, bfree, bavail, bsize} = await statfs(folder);
  return {usedBytes: (blocks - bfree) * bsize, freeBytes: bavail * bsize};
}
