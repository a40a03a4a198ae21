import type {MachineReading} from '../../../cluster/readings/machine/machine-reading.ts';
import {machineMark} from '../../../docker/machine/load.ts';
import type {World} from '../world.ts';
import {memory} from './disk-reading.ts';

export const cores = 4;
const tickMs = 10;
/** The part of the CPU that a machine uses without any load. */
const restingPart = 0.02;

/** The result of the console's reading of a machine's load. */
export function machineReading(world: World, host: string): MachineReading {
  const {bootedAt = 0, busyMs = 0} = world.host(host) ?? {};
  const upMs = world.now() - bootedAt;
  const ticks = (milliseconds: number) => Math.floor((milliseconds * cores) / tickMs);
  return {
    ticks: {total: ticks(upMs), busy: ticks(Math.min(upMs, upMs * restingPart + busyMs))},
    memory: {totalBytes: memory.totalBytes, availableBytes: memory.availableBytes},
  };
}

/** The load of a machine, as the console's shell command prints it now, or would have printed it at the boot. */
export function machineText(world: World, host: string, when: 'now' | 'boot' = 'now'): string {
  const {total, busy} = when === 'now' ? machineReading(world, host).ticks : {total: 0, busy: 0};
  return `${machineMark} ${memory.totalBytes / 1024} ${memory.availableBytes / 1024} ${busy} 0 0 ${total - busy} 0 0 0 0\n`;
}
