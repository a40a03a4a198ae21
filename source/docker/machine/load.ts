import {type MachineReading, withBusyPart} from '../../cluster/readings/machine/machine-reading.ts';
import type {Sample} from '../../cluster/sample.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import {type Poller, poll} from '../../scheduling/poller.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';

/** The first word of each output line that reports the load of a machine. */
export const machineMark = 'pgaf_machine';

/** Prints the memory and the CPU ticks of the whole machine, also from inside a container. It starts no program, and needs no privileges. */
export const machineLine = `(while read -r name amount _; do case $name in (MemTotal:) total=$amount;; (MemAvailable:) break;; esac; done </proc/meminfo; read -r _ ticks </proc/stat; test "$name" = MemAvailable: && echo "${machineMark} $total $amount $ticks") 2>/dev/null; :`;

/** Reads the machine twice on the host itself, because the use of the CPU is the difference of two readings. */
export const machineScript = `${machineLine}; sleep 0.5; ${machineLine}`;

/** Parses the output of `machineLine`; undefined for any other line. */
export function parseMachine(line: string): MachineReading | undefined {
  if (!line.startsWith(machineMark) || !/^\S+(?: \d{1,16}){6,}$/.test(line)) return undefined;
  const [totalKilobytes = 0, availableKilobytes = 0, ...columns] = line.split(' ').slice(1).map(Number);
  // The columns after the eighth count the time of guests, which the first two include.
  const total = columns.slice(0, 8).reduce((sum, ticks) => sum + ticks, 0);
  const [, , , idle = 0, waiting = 0] = columns;
  return {
    ticks: {total, busy: total - idle - waiting},
    memory: {totalBytes: totalKilobytes * 1024, availableBytes: availableKilobytes * 1024},
  };
}

export type MachineWatch = {
  /** Receives a reading that the psql session of the host's node has made. */
  see(reading: MachineReading): void;
  /** Reads the machine on the host itself. Resolves when that has ended. */
  read(): Promise<void>;
  /** From now on, reads the machine every 10 s while `isNeeded` returns true and psql reports nothing. */
  poll(isNeeded: () => boolean): void;
  close(): void;
};

const pollMs = 10_000;
const deadlineMs = 4000;

/** Follows the load of a host. A failed reading is not reported, so the last sample ages: other pollers say what is wrong with the host. */
export function watchMachine(
  host: HostConnection,
  clock: AdapterClock,
  listener: (sample: Sample<MachineReading>) => void,
): MachineWatch {
  const abort = new AbortController();
  let sample: Sample<MachineReading> | undefined;
  let seenAt = Number.NEGATIVE_INFINITY;
  let poller: Poller | undefined;
  const take = (value: MachineReading, source: string) => {
    sample = withBusyPart(sample, {value, at: clock.now(), source});
    if (!abort.signal.aborted) listener(sample);
  };
  const read = async () => {
    const outcome = await host.run(['sh', '-c', machineScript], {deadlineMs, signal: abort.signal});
    const lines = outcome.ok ? outcome.value.stdout.split('\n') : [];
    for (const reading of lines.flatMap(line => parseMachine(line) ?? [])) take(reading, `/proc of ${host.name}`);
  };
  return {
    see(reading) {
      seenAt = clock.now();
      take(reading, `/proc in the container on ${host.name}`);
    },
    read,
    poll(isNeeded) {
      const readIfNeeded = async () => (clock.now() - seenAt > pollMs && isNeeded() ? read() : undefined);
      poller = poll({read: readIfNeeded, restMs: () => pollMs, deliver: () => undefined});
    },
    close() {
      abort.abort();
      poller?.close();
    },
  };
}
