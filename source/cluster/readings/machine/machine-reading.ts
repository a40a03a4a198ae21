import {current, type Sample} from '../../sample.ts';

/** The load of a whole VM, as its kernel counts it. */
export type MachineReading = {
  /** The clock ticks of all cores since the boot, and those in which a core was neither idle nor waiting for a disk. */
  ticks: {total: number; busy: number};
  memory: {totalBytes: number; availableBytes: number};
  /** The busy part of all cores since the reading before, from 0 to 1. Absent in a first reading. */
  busyPart?: number;
};

/** Readings that are closer together say little about the CPU. */
const shortestMs = 1000;
/** An average over a longer time does not describe the present. */
const longestMs = 60_000;

/** Adds to a reading how busy the cores were since the reading before. A reading that comes too soon after a complete one is dropped. */
export function withBusyPart(
  before: Sample<MachineReading> | undefined,
  after: {value: MachineReading; at: number; source: string},
): Sample<MachineReading> {
  const old = current(before);
  if (before === undefined || old === undefined) return after;
  const apartMs = after.at - before.at;
  if (old.busyPart !== undefined && apartMs >= 0 && apartMs < shortestMs) return before;
  const {ticks} = after.value;
  const [total, busy] = [ticks.total - old.ticks.total, ticks.busy - old.ticks.busy];
  // The counters begin at 0 after a boot, and a container may have counters of its own.
  if (total <= 0 || busy < 0 || apartMs > longestMs || before.source !== after.source) return after;
  return {...after, value: {...after.value, busyPart: Math.min(1, busy / total)}};
}
