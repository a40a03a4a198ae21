import type {Assessment, MachineAssessment} from '../../assessment.ts';
import {freePart} from '../../readings/disk/disk-trend.ts';
import {current, type Sample} from '../../sample.ts';
import type {HostSnapshot} from '../../snapshot.ts';
import type {Evidence} from '../evidence.ts';

/** Older readings count as unknown. pgaf reads the load every 4 to 12 s, and the disks twice a minute. */
const loadMs = 25_000;
const diskMs = 150_000;

/** The figures of a host's VM. Returns nothing if none is known. */
export function assessMachine(host: HostSnapshot, {now, nodeOn}: Evidence): readonly MachineAssessment[] {
  if (current(host.link) === undefined || typeof nodeOn(host)?.gone === 'number') return [];
  const fresh = <T>(sample: Sample<T> | undefined, withinMs: number) =>
    sample !== undefined && now - sample.at <= withinMs ? current(sample) : undefined;
  const load = fresh(host.machine, loadMs);
  const disks = [host.nodeDisk, host.monitorDisk].flatMap(disk => fresh(disk, diskMs)?.filesystems ?? []);
  if (load === undefined && disks.length === 0) return [];
  return [
    {
      host: host.name,
      cpuPercent: percent(load?.busyPart),
      memoryPercent: percent(load && 1 - load.memory.availableBytes / load.memory.totalBytes),
      diskPercent: percent(disks.length === 0 ? undefined : 1 - Math.min(...disks.map(freePart))),
    },
  ];
}

/** The figures of the VM of a host. Each is null if it is not known now. */
export function machineOf({machines}: Assessment, host: string | null): Omit<MachineAssessment, 'host'> {
  const {
    cpuPercent = null,
    memoryPercent = null,
    diskPercent = null,
  } = machines?.find(each => each.host === host) ?? {};
  return {cpuPercent, memoryPercent, diskPercent};
}

function percent(part: number | undefined): number | null {
  return part === undefined || !Number.isFinite(part) ? null : Math.round(Math.min(1, Math.max(0, part)) * 1000) / 10;
}
