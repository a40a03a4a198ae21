import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {isFirstScreen} from '../robot/driver/cluster-table.ts';
import {consoleEnvironment} from '../robot/driver/console-program.ts';
import {confirm} from '../robot/driver/open-demo.ts';
import {openRobot, type Robot} from '../robot/driver/robot.ts';
import {drawFilm, drawRows, drawSvg} from './draw-svg.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const columns = 120;
const rows = 35;

/**
 * The pictures of the README, by file name, and a recording (asciicast v2): the built console on the embedded cluster, driven by keys. `speed` is in
 * simulated seconds per real second, and does not apply to incidents.
 */
export async function takePictures(speed = 1): Promise<ReadonlyMap<string, string>> {
  const files = new Map<string, string>();
  const frames: string[] = [];
  let begin: number | undefined;
  const playing = inDemo(['--seed', '7', '--speed', String(speed)], play, files, (bytes, at) => {
    begin ??= at;
    frames.push(JSON.stringify([Number(((at - begin) / 1000).toFixed(3)), 'o', bytes.toString('utf8')]));
  });
  // What pgaf knows about an incident when it appears depends on the speed of the simulation.
  await Promise.all([
    playing,
    inDemo(['--seed', '7', '--scenario', 'power-cut'], (robot, take) => playPowerCut(robot, take, files), files),
    inDemo(['--seed', '7', '--scenario', 'forgotten-transaction'], playLock, files),
    inDemo(['--seed', '7', '--scenario', 'slow-statement'], playSlowdown, files),
  ]);
  const head = JSON.stringify({version: 2, width: columns, height: rows, title: 'pgaf demo'});
  files.set('demo.cast', `${[head, ...frames].join('\n')}\n`);
  return files;
}

type Take = (name: string, title: string) => void;

async function inDemo(
  options: readonly string[],
  work: (robot: Robot, take: Take) => Promise<void>,
  files: Map<string, string>,
  onBytes: (bytes: Buffer, at: number) => void = () => undefined,
): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'pgaf-pictures-'));
  const robot = openRobot({
    command: process.execPath,
    args: [`${root}dist/cli.js`, 'demo', ...options],
    env: {...consoleEnvironment(home), COLORTERM: 'truecolor', TERM: 'xterm-256color', LANG: 'C.UTF-8', TZ: 'UTC'},
    columns,
    rows,
    onBytes,
  });
  try {
    await work(robot, (name, title) => files.set(`${name}.svg`, drawSvg({columns, rows, title, cell: robot.cell})));
    robot.press('ctrl-c', 'ctrl-c');
    await robot.exit;
  } finally {
    await robot.close();
    rmSync(home, {recursive: true, force: true});
  }
}

const healthy = (screen: string) => /HEALTHY/.test(screen) && /pg_node3 +secondary +. good/.test(screen);

/** The load of the VMs needs two readings, and the story follows the table. */
const isFilled = (screen: string) => !/ \? /.test(screen) && screen.includes('follows the primary');

const formatIntroduction = /in a second terminal|Press 1 for a power cut/;

/** Leaves the first screen and returns to it. This removes its hint, which may name a temporary folder. */
async function endFirstWords(robot: Robot): Promise<void> {
  await robot.waitFor(formatIntroduction);
  robot.press('?', 'tab');
  await robot.waitFor(' LOOK');
  robot.press('esc');
  await robot.waitUntilGone(formatIntroduction);
}

async function play(robot: Robot, take: Take): Promise<void> {
  await endFirstWords(robot);
  await robot.waitFor(screen => healthy(screen) && isFilled(screen));
  take('cluster', 'The cluster at a glance');
  robot.press('j', ':');
  await robot.waitFor('WITH pg_node2');
  take('menu', 'The menu');
  robot.press('esc');
  await robot.waitUntilGone('WITH pg_node2');
  robot.press('k', 'S');
  await robot.waitFor('(anything else cancels)');
  take('switchover', 'A switchover, before it is confirmed');
  await confirm(robot, 'y');
  await robot.waitFor(/done after/);
  robot.press('esc');
  await robot.waitFor(screen => healthy(screen) && isFirstScreen(screen));
  robot.press('L');
  await robot.waitFor(/5 events/);
  robot.press('&');
  await robot.waitFor('keep the filter');
  // The line of a decision has a reason after the states.
  robot.type('/→ \\w+(?= \\w)|Transition complete/');
  robot.press('enter');
  await robot.waitUntilGone('keep the filter');
  await robot.waitFor(/Transition complete.*"secondary"/);
  take('log', 'A switchover in the logs of all containers');
}

/** A failover of the demo takes about 10 s. */
const longestFilm = 300;

/** Films the failover, a screen for each second of the console's clock. The film plays twice as fast. */
async function playPowerCut(robot: Robot, take: Take, files: Map<string, string>): Promise<void> {
  await endFirstWords(robot);
  await robot.waitFor('follows the primary');
  const screens: (readonly string[])[] = [];
  const filmUntil = async (end: RegExp) => {
    do {
      const time = robot.row(0).slice(-10);
      await robot.waitFor(() => robot.row(0).slice(-10) !== time && robot.screen().includes('q quit'));
      screens.push(drawRows({columns, rows, cell: robot.cell}));
      if (screens.length > longestFilm) throw new Error(`the console never showed ${end}:\n${robot.screen()}`);
    } while (!end.test(robot.screen()));
  };
  await filmUntil(/fails over in|writes resume in/);
  take('incident', 'The primary’s machine has lost its power');
  const still = screens.length - 1;
  await filmUntil(/failover from pg_node1 to/);
  for (let second = 0; second < 10; second += 1) await filmUntil(/./);
  const title = 'A failover after a power cut, twice as fast as it happens';
  files.set('failover.svg', drawFilm({columns, rows, title}, screens, {secondsEach: 0.5, still}));
}

async function playLock(robot: Robot, take: Take): Promise<void> {
  await robot.waitFor(':terminate pg_node1 4711');
  robot.press('a');
  await robot.waitFor(/pg_node3 \d+\/100[\s\S]*▶pg_node1 4711/);
  take('sessions', 'Who blocks whom');
}

async function playSlowdown(robot: Robot, take: Take): Promise<void> {
  await robot.waitFor('[Timeline]');
  robot.press(']', ']', ']', ']');
  await robot.waitFor(/for (?:[2-9]\d|\d{3}) s, [\s\S]*× reads/, 300_000);
  take('load', 'A statement lacks its index');
}
