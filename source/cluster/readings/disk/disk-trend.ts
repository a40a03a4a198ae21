import {latest, type Sample} from '../../sample.ts';
import type {DiskReading, Filesystem} from '../../snapshot.ts';
import {withKills} from '../containers/container-checks.ts';

/** The fill rate of a disk comes from the readings of the last `windowMs`. These readings must span at least `shortestMs`. */
const windowMs = 180_000;
const shortestMs = 15_000;

/** The least growth that counts as a trend. WAL grows in segments of 16 MiB, and one or two more mean nothing. */
const leastGrowthBytes = 33_554_432;

/** pgaf forecasts a full disk only if less than this fraction is free. Otherwise every import would raise an alarm. */
const halfFull = 0.5;

/** Adds the free space of the last minutes to each filesystem of a sample. That history starts again when somebody frees space. */
export function withTrend(
  before: Sample<DiskReading> | undefined,
  after: {value: DiskReading; at: number; source: string},
): Sample<DiskReading> {
  const old = latest(before)?.value.filesystems ?? [];
  const walGrowth = Number(after.value.walBytes) - Number(latest(before)?.value.walBytes) || 0;
  const filesystems = after.value.filesystems.map(filesystem => {
    const same = old.find(each => each.mount === filesystem.mount && each.device === filesystem.device);
    // Beside a copy of pgaf's own, only the growth of the WAL counts.
    const isApart = after.value.ownCopy === undefined || same === undefined || filesystem.holds === 'WAL';
    const copied = isApart ? 0 : same.freeBytes - filesystem.freeBytes - (old.length === 1 ? walGrowth : 0);
    const recent = (same?.trend ?? [])
      .filter(({at}) => after.at - at <= windowMs && at < after.at)
      .map(({at, freeBytes}) => ({at, freeBytes: freeBytes - copied}));
    // Recycled WAL frees a little space now and then. More than 1 % of the disk means that somebody has freed space.
    const wasFreed =
      filesystem.freeBytes - (recent.at(-1)?.freeBytes ?? filesystem.freeBytes) > filesystem.totalBytes / 100;
    return {...filesystem, trend: [...(wasFreed ? [] : recent), {at: after.at, freeBytes: filesystem.freeBytes}]};
  });
  const {memory, containerMemory: own} = after.value;
  const last = latest(before)?.value;
  const checks = {
    ...(memory === undefined ? {} : {memory: withKills(last?.memory, memory, after.at)}),
    ...(own === undefined ? {} : {containerMemory: withKills(last?.containerMemory, own, after.at)}),
  };
  return {...after, value: {...after.value, filesystems, ...checks}};
}

/** The free fraction of a filesystem, from 0 to 1. The space that is reserved for root does not count. */
export function freePart({usedBytes, freeBytes}: Pick<Filesystem, 'usedBytes' | 'freeBytes'>): number {
  const usable = usedBytes + freeBytes;
  return usable <= 0 ? 0 : freeBytes / usable;
}

/** Whether a filesystem has been read for long enough to say if it fills. */
export function hasTrend({trend = []}: Pick<Filesystem, 'trend'>): boolean {
  return (trend.at(-1)?.at ?? 0) - (trend[0]?.at ?? 0) >= shortestMs;
}

/** The rate at which a filesystem fills, in bytes per second. Undefined if it is not filling, or if the rate is not known yet. */
export function fillRate({trend = []}: Filesystem): number | undefined {
  const [first, last] = [trend[0], trend.at(-1)];
  if (first === undefined || last === undefined || !hasTrend({trend})) return undefined;
  const growth = first.freeBytes - last.freeBytes;
  return growth > leastGrowthBytes ? growth / ((last.at - first.at) / 1000) : undefined;
}

/** Seconds from the last reading until the filesystem is full, at the recent rate. Undefined if it is not filling or is over half free. */
export function secondsUntilFull(filesystem: Filesystem): number | undefined {
  const rate = fillRate(filesystem);
  return rate === undefined || freePart(filesystem) > halfFull ? undefined : filesystem.freeBytes / rate;
}

/** Whether pgaf should read the disks again soon: a filesystem has little space left, or is more than half full and filling. */
export function isFilling(reading: DiskReading): boolean {
  return reading.filesystems.some(each => freePart(each) < 0.25 || secondsUntilFull(each) !== undefined);
}
