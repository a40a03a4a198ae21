import {spawnSync} from 'node:child_process';
import {closeSync, mkdtempSync, openSync, rmSync, statfsSync, writeSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {consoleEnvironment, consoleProgram} from '../../robot/driver/console-program.ts';
import {processTree} from '../../robot/driver/local-processes.ts';
import {openRobot, type Robot} from '../../robot/driver/robot.ts';
import {localMemory} from '../process-usage.ts';
import type {Measure} from '../report.ts';
import {measureKeys} from './keys.ts';

/** The size of a line including its newline, as the budgets assume. */
const lineBytes = 144;
/** The number of lines that contain the search word. */
const needles = 50;
const patienceMs = 600_000;

/** Measures how soon a saved log appears and how fast a search in it is. Compares with lnav if that is installed. */
export async function measureSavedLog(lines: number): Promise<Measure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-bench-log-'));
  try {
    const file = join(folder, 'saved.log');
    writeLog(file, lines);
    const lnav = await openingOf('lnav', file, folder, lines);
    const ours = await measureOurs(file, folder, lines);
    const note = `${lines} lines of ${lineBytes} bytes`;
    const beside = (value: number | undefined) =>
      value === undefined ? {note: `${note}; lnav is not installed`} : {budget: value, note: `${note}; budget: lnav`};
    return [
      {what: 'saved log: first screen', unit: 'ms', console: ours.first, ...beside(lnav?.first)},
      {what: 'saved log: last line', unit: 'ms', console: ours.last, ...beside(lnav?.last)},
      {what: 'saved log: all of it is read', unit: 'ms', console: ours.whole, note},
      {what: 'saved log: first hit of a search', unit: 'ms', budget: 50, console: ours.hit, note},
      {what: 'saved log: all hits counted', unit: 'ms', budget: 1000, console: ours.counted, note},
      {what: 'saved log: key to paint while a search runs, worst', unit: 'ms', console: ours.key, note},
      {what: 'saved log: memory, resident', unit: 'MB', budget: 300, console: ours.megabytes, note},
      await measureLong(folder, 10 * lines, ours.megabytes),
    ];
  } finally {
    rmSync(folder, {recursive: true, force: true});
  }
}

type Opening = {first: number; last: number};

async function measureOurs(file: string, home: string, lines: number) {
  const robot = openOurs(file, home);
  try {
    const {first, last} = await opening(robot, lines);
    const whole = (await robot.waitFor(screen => linesOn(screen) === lines, patienceMs)) - robot.startedAt;
    const megabytes = residentMegabytes(robot);
    robot.press('/');
    await robot.waitFor('keep the search');
    const start = performance.now();
    robot.paste('needle');
    const hit = (await robot.waitFor(/line \d{9} needle/)) - start;
    const counted = (await robot.waitFor(`  ${needles} matches`, patienceMs)) - start;
    // A regular expression that is anchored to the ends of a line is tried on every line separately.
    robot.press('ctrl-u');
    robot.paste('/^2.* needle.*x$/');
    robot.press('enter');
    const {worst} = await measureKeys(robot, ['w'], each => String(each.screen().includes('wrapped')), 20);
    return {first, last, whole, hit, counted, key: worst, megabytes};
  } finally {
    await robot.close();
  }
}

async function measureLong(home: string, lines: number, before: number): Promise<Measure> {
  const what = 'saved log, ten times as long: memory, resident';
  const {bavail, bsize} = statfsSync(home);
  // Disk space for the log and for pgaf's own copy of it.
  const needed = 3 * lines * lineBytes;
  if (bavail * bsize < needed)
    return {what, unit: 'MB', note: `left out: needs ${Math.ceil(needed / 1e9)} GB in ${home}`};
  const file = join(home, 'long.log');
  writeLog(file, lines);
  const robot = openOurs(file, home);
  try {
    await robot.waitFor(screen => linesOn(screen) === lines, patienceMs);
    const note = `${lines} lines; budget: a tenth more than the short one`;
    return {what, unit: 'MB', budget: before * 1.1, console: residentMegabytes(robot), note};
  } finally {
    await robot.close();
  }
}

/** Measures how long a program takes to open the file; undefined if it is not installed. */
async function openingOf(program: string, file: string, home: string, lines: number): Promise<Opening | undefined> {
  if (spawnSync(program, ['-V'], {env: {...process.env, HOME: home}}).error !== undefined) return undefined;
  const robot = openRobot({command: program, args: [file], env: {HOME: home}, columns: 160, rows: 50});
  try {
    return await opening(robot, lines);
  } finally {
    await robot.close();
  }
}

async function opening(robot: Robot, lines: number): Promise<Opening> {
  const first = (await robot.waitFor(/line \d{9}/, patienceMs)) - robot.startedAt;
  const last = (await robot.waitFor(`line ${numbered(lines - 1)}`, patienceMs)) - robot.startedAt;
  return {first, last};
}

function openOurs(file: string, home: string): Robot {
  return openRobot({
    ...{command: consoleProgram.node, args: [consoleProgram.bundle, 'logs', file]},
    ...{env: consoleEnvironment(home), columns: 160, rows: 50},
  });
}

function residentMegabytes(robot: Robot): number {
  return localMemory(processTree(robot.pid)).resident / 1e6;
}

/** Parses `1 000 000 lines` in the title. */
function linesOn(screen: string): number {
  return Number(/(\d[\d\s]*) lines/.exec(screen)?.[1]?.replaceAll(/\s/g, ''));
}

function writeLog(path: string, lines: number): void {
  const file = openSync(path, 'w');
  const begin = Date.UTC(2026, 0, 15);
  const every = Math.floor(lines / needles);
  let part = '';
  for (let line = 0; line < lines; line++) {
    const time = new Date(begin + line * 5).toISOString().slice(0, 23).replace('T', ' ');
    const word = line % every === 0 ? ' needle' : '';
    part += `${`${time} UTC [${1000 + (line % 40)}] LOG:  line ${numbered(line)}${word} select * from orders where id = ${line}`.padEnd(lineBytes - 1, 'x')}\n`;
    if (part.length < 1_000_000 && line < lines - 1) continue;
    writeSync(file, part);
    part = '';
  }
  closeSync(file);
}

function numbered(line: number): string {
  return String(line).padStart(9, '0');
}
