import type {ShellOptions} from '../../host-shell/options.ts';
import {hostTime} from '../../model/machines/host-clock.ts';
import type {ProgramContainer, SimulatedProcess} from '../../model/machines/program.ts';
import {outputOf} from '../../shell/output.ts';

/** The context of a simulated pg_autoctl command. */
export type AutoctlCommand = {
  place: ProgramContainer;
  options: ShellOptions;
  /** The argument after the command's name. */
  argument: string | undefined;
  signal: AbortSignal;
  formation: string;
  /** Prints data to standard output. */
  print(text: string): Promise<void>;
  /** Prints a log line to standard error: `HH:MM:SS pid LEVEL message`. */
  log(level: 'INFO' | 'WARN' | 'ERROR' | 'FATAL', message: string): Promise<void>;
};

/** pg_autoctl's exit statuses (defaults.h). */
export const exitCode = {
  ok: 0,
  badArguments: 1,
  badConfig: 2,
  badState: 3,
  monitor: 6,
  internal: 12,
} as const;

let lastPid = 100;

export function createCommand(
  process: SimulatedProcess,
  place: ProgramContainer,
  options: ShellOptions,
  argument: string | undefined,
): AutoctlCommand {
  const output = outputOf(process);
  lastPid += 1;
  const pid = lastPid;
  return {
    place,
    options,
    argument,
    signal: process.signal,
    formation: options.value('formation') ?? place.world.keeper(place.host, place.container)?.formation ?? 'default',
    print: output.out,
    log(level, message) {
      const time = new Date(hostTime(place.world, place.host)).toISOString().slice(11, 19);
      return output.error(
        message
          .split('\n')
          .map(each => `${time} ${pid} ${level.padEnd(5)} ${each}\n`)
          .join(''),
      );
    },
  };
}
