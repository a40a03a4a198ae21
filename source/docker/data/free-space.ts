import {freePart} from '../../cluster/readings/disk/disk-trend.ts';
import type {DiskReading, Filesystem} from '../../cluster/snapshot.ts';

/** The first word of each output line that reports free disk space. */
const spaceMark = 'pgaf_space';

/**
 * Prints the free space of the filesystems with PGDATA (`data`) and its WAL. The command reads no file and starts only `stat`, so that it can run every
 * few seconds.
 */
export const spaceLine = `stat -f -c '${spaceMark} %S %b %f %a %n' "$data" "$data/pg_wal/" 2>/dev/null; :`;

/** The present size and free space of a filesystem that PostgreSQL uses. */
export type FreeSpace = Pick<Filesystem, 'holds' | 'totalBytes' | 'usedBytes' | 'freeBytes'>;

/** Parses a line about free space; undefined for any other line. */
export function parseSpace(line: string): FreeSpace | undefined {
  const match = new RegExp(`^${spaceMark} (\\d+) (\\d+) (\\d+) (\\d+) (/.*)$`).exec(line);
  if (match === null) return undefined;
  const [block = 0, total = 0, unused = 0, free = 0] = match.slice(1, 5).map(Number);
  return {
    holds: match[5]?.endsWith('/pg_wal/') === true ? 'WAL' : 'data',
    totalBytes: total * block,
    usedBytes: (total - unused) * block,
    freeBytes: free * block,
  };
}

/** The disk is read again at once when its free space changes by more than this fraction of its size. */
const noteworthyPart = 0.02;

/** Whether a disk is much fuller or much emptier than at the last reading of it. */
export function hasMoved({filesystems}: DiskReading, space: FreeSpace): boolean {
  // WAL without its own disk is on the data disk.
  const seen = filesystems.find(({holds}) => holds === space.holds) ?? filesystems[0];
  return seen !== undefined && Math.abs(freePart(seen) - freePart(space)) > noteworthyPart;
}
