import {setTimeout} from 'node:timers/promises';
import {showsWholeTable} from '../screen-marks.ts';
import {median} from '../statistics.ts';
import {type Subject, whileOpen} from '../subject.ts';

/** Milliseconds from the start to the first thing on the screen and to the whole table, medians of some runs. */
type StartTimes = {firstFrame: number; firstTable: number};

/** Starts the programs again and again, in turn, because the speed of a machine drifts. Rejects when a table never comes. */
export async function measureStarts(
  subjects: readonly Subject[],
  nodeNames: readonly string[],
  runs: number,
): Promise<readonly StartTimes[]> {
  const taken: {subject: Subject; frames: number[]; tables: number[]}[] = subjects.map(subject => ({
    subject,
    frames: [],
    tables: [],
  }));
  for (let run = 0; run < runs; run += 1) {
    for (const {subject, frames, tables} of taken) {
      await whileOpen(subject, 120, 35, async robot => {
        frames.push((await robot.waitFor(/\S/)) - robot.startedAt);
        tables.push((await robot.waitFor(showsWholeTable(nodeNames), 20_000)) - robot.startedAt);
      });
      await setTimeout(aftermathMs);
    }
  }
  return taken.map(({frames, tables}) => ({firstFrame: median(frames), firstTable: median(tables)}));
}

/** The hosts are still ending the processes of the previous program, which would slow down the next start. */
const aftermathMs = 1000;
