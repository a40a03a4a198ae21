import type {Problem} from '../../cluster/problem.ts';
import type {CommandIo} from './command-io.ts';
import {problemLines} from './problem-lines.ts';

const ownIo = {stderr: (text: string) => void process.stderr.write(text)};

/** Ends a command with a problem, if it has one; returns the exit status. */
export function complain(problem: Problem | undefined, status: number, io: Pick<CommandIo, 'stderr'> = ownIo): number {
  if (problem !== undefined) io.stderr(`${problemLines(problem).join('\n')}\n`);
  return status;
}

/** Ends a command with a text; returns the exit status. */
export function print(text: string): number {
  process.stdout.write(`${text}\n`);
  return 0;
}
