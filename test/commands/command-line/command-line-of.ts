import {type CommandLine, readCommandLine} from '../../../source/commands/command-line/arguments.ts';

/** A line as pgaf reads it; throws if it cannot. */
export function commandLineOf(typed: string): CommandLine {
  const line = readCommandLine(typed.split(' ').filter(word => word !== ''));
  if (!line.ok) throw new Error(line.problem.message);
  return line.value;
}
