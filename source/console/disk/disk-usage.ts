import {fillRate, freePart} from '../../cluster/readings/disk/disk-trend.ts';
import {databaseBytes} from '../../cluster/readings/disk/table-sizes.ts';
import {current, latest} from '../../cluster/sample.ts';
import type {Filesystem, HostSnapshot} from '../../cluster/snapshot.ts';
import type {ConsoleState} from '../store.ts';

type DiskInput = Pick<ConsoleState, 'snapshot' | 'assessment' | 'now' | 'earlierSizes'>;

/** One disk of a VM. `parts` add up to its used space. Until the tables are measured, the rest is `unmeasured`. `secondsLeft` is absent unless it grows. */
export type DiskContents = {
  host: string;
  filesystem: Filesystem;
  usedPercent: number;
  secondsLeft: number | undefined;
  parts: readonly {name: 'tables' | 'WAL' | 'backups' | 'other' | 'unmeasured'; bytes: number}[];
};

/** A forecast from an earlier record needs at least this time between the two. */
const shortestForecastMs = 3_600_000;

/** The host on which the tables are measured. All nodes have the same tables, but only the primary knows about vacuum. */
export function sizedHost({
  snapshot: {hosts},
  assessment: {nodes, verdict},
}: Pick<DiskInput, 'snapshot' | 'assessment'>): HostSnapshot | undefined {
  const primary = nodes.find(({name}) => name === verdict.primary)?.host;
  const answering = hosts.filter(({postgres}) => current(postgres) !== undefined);
  return answering.find(({name}) => name === primary) ?? answering[0];
}

export function dataDiskOf({nodeDisk, monitorDisk}: HostSnapshot): Filesystem | undefined {
  return (current(nodeDisk) ?? current(monitorDisk))?.filesystems.find(({holds}) => holds === 'data');
}

/** What fills each disk that pgaf has read now. */
export function diskUsages(state: DiskInput): readonly DiskContents[] {
  const sizes = latest(sizedHost(state)?.tableSizes)?.value;
  const backups = state.snapshot.localBackups?.list ?? [];
  return state.snapshot.hosts.flatMap(host => {
    const reading = current(host.nodeDisk) ?? current(host.monitorDisk);
    const filesystems = reading?.filesystems ?? [];
    return filesystems.map((filesystem): DiskContents => {
      const isData = filesystem.holds === 'data';
      const copies = backups.filter(({places}) => places?.includes(host.name));
      const hasTables = isData && host.node !== undefined;
      const known = [
        {name: 'tables', bytes: hasTables && sizes !== undefined ? databaseBytes(sizes) : 0},
        {name: 'WAL', bytes: !isData || filesystems.length === 1 ? (reading?.walBytes ?? 0) : 0},
        {name: 'backups', bytes: isData ? copies.reduce((sum, {bytes}) => sum + bytes, 0) : 0},
      ] as const;
      const other = filesystem.usedBytes - known.reduce((sum, {bytes}) => sum + bytes, 0);
      const rate = shortTermRate(filesystem) ?? (isData ? longTermRate(host.name, filesystem, state) : undefined);
      return {
        host: host.name,
        filesystem,
        usedPercent: Math.round(100 * (1 - freePart(filesystem))),
        secondsLeft: rate === undefined ? undefined : filesystem.freeBytes / rate,
        parts: [...known, {name: hasTables && sizes === undefined ? 'unmeasured' : 'other', bytes: Math.max(0, other)}],
      };
    });
  });
}

/** The rate of the last minutes says little about the next days: it may be a backup, or WAL that is recycled later. */
const shortTermSeconds = 6 * 3600;

function shortTermRate(filesystem: Filesystem): number | undefined {
  const rate = fillRate(filesystem);
  return rate !== undefined && filesystem.freeBytes < rate * shortTermSeconds ? rate : undefined;
}

function longTermRate(host: string, {usedBytes}: Filesystem, {earlierSizes, now}: DiskInput): number | undefined {
  const before = earlierSizes?.disks.find(([name]) => name === host)?.[1];
  const ms = now - (earlierSizes?.at ?? now);
  return before === undefined || usedBytes <= before || ms < shortestForecastMs
    ? undefined
    : (1000 * (usedBytes - before)) / ms;
}
