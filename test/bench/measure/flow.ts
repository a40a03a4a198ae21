import {setTimeout as delay} from 'node:timers/promises';
import type {Robot} from '../../robot/driver/robot.ts';
import type {ClusterUnderTest} from '../cluster-under-test.ts';
import {startLogFlood} from '../log-flood.ts';
import {whileContainerRuns} from '../own-container.ts';
import type {Measure} from '../report.ts';
import {logTitleWords, newestFloodLine, showsWholeTable} from '../screen-marks.ts';
import {consoleSubject, type Subject, whileOpen} from '../subject.ts';
import {measureKeys} from './keys.ts';

export const fastestRate = 50_000;
/** The flood counts as ended when the newest line stays the same for this time. */
const standstillMs = 15_000;

/**
 * Measures the log screen while a container writes 50,000 lines a second, or as many as Docker accepts: lost lines, key response, and memory after 30%
 * and after all of the lines. It always terminates.
 */
export function measureFlow(
  cluster: ClusterUnderTest,
  nodeNames: readonly string[],
  lines: number,
): Promise<Measure[]> {
  return whileContainerRuns(cluster, ['sleep', 'infinity'], async container => {
    const program = consoleSubject(container.configurationFile);
    try {
      return await whileOpen(program, 200, 35, async robot => {
        await robot.waitFor(showsWholeTable(nodeNames), 20_000);
        robot.press(...`:logs ${container.name}`, 'enter');
        await robot.waitFor('following');
        const longestSeconds = Math.ceil((4 * lines) / fastestRate);
        say(`the container gives up writing after ${longestSeconds} s`);
        const flood = startLogFlood(container.host, container.name, {lines, perSecond: fastestRate, longestSeconds});
        return await followFlood({program, robot, flood, lines, perSecond: fastestRate, what: 'fast logs'});
      });
    } finally {
      program.close();
    }
  });
}

type Following = {
  program: Subject;
  robot: Robot;
  flood: ReturnType<typeof startLogFlood>;
  lines: number;
  perSecond: number;
  /** The prefix of the rows in the result table. */
  what: string;
};

/** The log screen follows the log that is being written. */
export async function followFlood({program, robot, flood, lines, perSecond, what}: Following): Promise<Measure[]> {
  say(`${shown(lines)} lines take ${Math.ceil(lines / perSecond)} s or more`);
  const megabytes = async () => (await program.memory(robot)).resident / 1e6;
  const until = (count: number) => lineShows(robot, flood.after + count);
  try {
    const begin = await until(1);
    // While a log opens, everything that was written before comes at once.
    await until(2 * perSecond);
    const keys = await measureKeys(robot, ['w'], logTitleWords, 40);
    let short = Number.NaN;
    for (let tenth = 1; tenth < 10; tenth++) {
      const at = await until((tenth * lines) / 10);
      const passed = newestFloodLine(robot.screen()) - flood.after;
      const used = await megabytes();
      if (tenth === 3) short = used;
      say(`${shown(passed)} lines after ${Math.round((at - begin) / 1000)} s, ${Math.round(used)} MB`);
      if (passed < (tenth * lines) / 10) break;
    }
    const end = await until(lines);
    const long = await megabytes();
    const written = await flood.written;
    const passed = newestFloodLine(robot.screen()) - flood.after;
    // A few other lines of the container also count as seen.
    const lost = Math.max(0, written.lines - seenOn(robot.screen()));
    const note = `of ${shown(written.lines)} lines`;
    const after = (count: number) => `${what}: memory after ${shown(count)} lines`;
    return [
      {what: `${what}: lines lost`, unit: '', budget: 0, console: lost, note},
      {
        ...{what: `${what}: lines that were written`, unit: '/s'},
        ...{console: written.lines / written.seconds, note: `${shown(perSecond)}/s were written if it took them`},
      },
      {what: `${what}: lines that passed`, unit: '/s', console: (passed * 1000) / (end - begin), note},
      {what: `${what}: key to paint, median`, unit: 'ms', isKey: true, console: keys.median, note},
      {what: `${what}: key to paint, worst`, unit: 'ms', console: keys.worst, note},
      {what: after(0.3 * lines), unit: 'MB', budget: 300, console: short},
      {
        what: after(lines),
        unit: 'MB',
        budget: Math.min(300, short * 1.1),
        console: long,
        note: 'budget: a tenth more, at most 300 MB',
      },
    ];
  } finally {
    await flood.stop();
  }
}

/** Waits until this line of a flood has appeared, or no more lines come. Returns the time at which the newest line appeared. */
async function lineShows(robot: Robot, line: number): Promise<number> {
  let newest = newestFloodLine(robot.screen());
  let at = performance.now();
  while (newest < line && performance.now() - at < standstillMs) {
    await delay(50);
    const now = newestFloodLine(robot.screen());
    if (now !== newest) at = performance.now();
    newest = now;
  }
  return at;
}

function say(text: string): void {
  process.stderr.write(`flow: ${text}\n`);
}

function shown(count: number): string {
  return count.toLocaleString('en');
}

/** Parses `seen 1 234` in the title of the log. */
function seenOn(screen: string): number {
  return Number(/seen (\d[\d\s]*)/.exec(screen)?.[1]?.replaceAll(/\s/g, '') ?? Number.NaN);
}
