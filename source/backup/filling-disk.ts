import {bad, type Problem} from '../cluster/problem.ts';
import type {DiskReading} from '../cluster/snapshot.ts';
import {size} from '../text/size.ts';

/** Looks at the disk of a node each time that it is called: why a backup has to end, also when there is room again afterwards. */
export function watchFilling(node: string, read: () => DiskReading | undefined): () => Problem | undefined {
  let before = read();
  let reason: Problem | undefined;
  return () => {
    const now = read();
    before ??= now;
    reason ??= fillingDisk(node, before, now);
    return reason;
  };
}

/** Of the whole disk. */
const leastFreePart = 0.1;

/**
 * Why a backup has to end: a node keeps its WAL until then, and its disk is filling up. `before`: the disk when the backup was begun. One that was nearly
 * full then is only a reason when half of the rest is gone.
 */
export function fillingDisk(
  node: string,
  before: DiskReading | undefined,
  now: DiskReading | undefined,
): Problem | undefined {
  for (const {mount, freeBytes, totalBytes} of now?.filesystems ?? []) {
    const free = before?.filesystems.find(each => each.mount === mount)?.freeBytes ?? totalBytes;
    if (freeBytes >= Math.min(totalBytes * leastFreePart, free / 2)) continue;
    return bad('cancelled', `the backup was ended because only ${size(freeBytes)} is left on the disk of ${node}`, {
      remedy: 'the node keeps its WAL during a backup: make room there, or allow a higher --rate',
    }).problem;
  }
  return undefined;
}
