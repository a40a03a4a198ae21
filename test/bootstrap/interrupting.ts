import {createInterface} from 'node:readline';
import {expect} from 'vitest';
import {ended} from '../commands/run-pgaf.ts';
import type {BareLab} from './bare-lab.ts';

type Program = ReturnType<BareLab['start']>;

/** Interrupts a run at a step that has begun, unless it was interrupted there before. Returns a name for the interruption. */
type Interrupt = (title: string, program: Program, before: readonly string[]) => Promise<string | undefined>;

/** Restarts a bootstrap until it succeeds without an interruption. Returns the steps at which it was interrupted. */
export async function interruptEach(start: () => Program, interrupt: Interrupt): Promise<readonly string[]> {
  const interrupted: string[] = [];
  for (;;) {
    const program = start();
    const end = ended(program);
    let name: string | undefined;
    for await (const title of titlesOf(program)) {
      name = await interrupt(title, program, interrupted);
      if (name === undefined) continue;
      interrupted.push(name);
      break;
    }
    // Leaving the readline loop pauses the stream.
    program.stderr?.resume();
    const {exitCode, stderr} = await end;
    if (name !== undefined) continue;
    // If only the end was cut off, the next run finds everything done.
    expect([exitCode, stderr]).toEqual([0, expect.stringMatching(/3 nodes and their monitor are up|Nothing to do/)]);
    return interrupted;
  }
}

/** Yields the titles of the steps as a run prints them: `vm1: start pg_node1`. */
async function* titlesOf(program: Program): AsyncGenerator<string> {
  if (program.stderr === null) throw new Error('it says nothing');
  // The plan is printed first. The lines of executed steps begin with a time.
  for await (const line of createInterface(program.stderr)) {
    const title = /^ *\d+\.\d s {2}(\S.*)$/.exec(line)?.[1];
    if (title !== undefined && !title.startsWith('done')) yield title;
  }
}
