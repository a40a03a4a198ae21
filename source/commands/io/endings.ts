import type {Problem} from '../../cluster/problem.ts';
import {problemLines} from './problem-lines.ts';

/** Ends a command with a problem, if it has one; returns the exit status. */
export function complain(problem: Problem | undefined, status: number): number {
  if (problem !== undefined) process.stderr.write(`${problemLines(problem).join('\n')}\n`);
  return status;
}

/** Ends a command with a text; returns the exit status. */
export function print(text: string): number {
  process.stdout.write(`${text}\n`);
  return 0;
}
