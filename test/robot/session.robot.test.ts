import {spawnSync} from 'node:child_process';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterEach, beforeEach, expect, onTestFinished, test} from 'vitest';
import {stringify} from 'yaml';
import type {World} from '../../source/simulator/model/world.ts';
import {written} from '../commands/cluster-with-file.ts';
import {withFakeShell} from '../exec/fake-shell.ts';
import {serveWorld} from '../simulator/embedded/serve-world.ts';
import {settledWorld} from '../simulator/settled-world.ts';
import {closeRobotsAfterEach} from './driver/close-robots.ts';
import {isHealthy} from './driver/cluster-table.ts';
import {consoleEnvironment, consoleProgram, openConsole, unreachableConfiguration} from './driver/console-program.ts';
import {openRobot, type Robot} from './driver/robot.ts';

// Tests how the built console hands the terminal to programs in containers, on the embedded cluster.

closeRobotsAfterEach();

let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'pgaf-robot-'));
});
afterEach(() => rmSync(home, {recursive: true, force: true}));

const shellPrompt = /\[pg_node1\] \$ *$/m;

async function openDemo(): Promise<Robot> {
  const robot = openRobot({
    command: consoleProgram.node,
    args: [consoleProgram.bundle, 'demo'],
    env: {...consoleEnvironment(home), TMPDIR: home},
    cwd: home,
    columns: 80,
    rows: 24,
  });
  await robot.waitFor(isHealthy);
  return robot;
}

/** Opens the console on a simulated cluster whose containers have a fake shell. */
async function openOnCluster(more: {readOnly?: true} = {}): Promise<{robot: Robot; world: World}> {
  const world = settledWorld(1, {startAt: Date.now()});
  const {configuration, close} = await serveWorld(world, 1, undefined, withFakeShell);
  onTestFinished(close);
  const file = join(home, 'cluster.yaml');
  writeFileSync(file, stringify({clusters: [{...written(configuration), ...more}]}));
  const robot = openConsole({configuration: file, home});
  await robot.waitFor(isHealthy);
  return {robot, world};
}

test('in the demo, s and p say that they need a real cluster', async () => {
  const robot = await openDemo();
  robot.press('s');
  await robot.waitFor(':shell needs a real cluster');
  robot.press('p');
  await robot.waitFor(':psql needs a real cluster');
});

test('a shell gets what was typed right after its key, follows the window, and gives the screen back', async () => {
  const {robot} = await openOnCluster();
  // All bytes arrive in one read. The first is a key, and the shell that it opens gets the rest.
  robot.type('secho first word\r');
  await robot.waitFor(/^first word$/m);
  expect(robot.row(0)).toBe('pg_node1 on vm1, demo, primary, shell, read-write; enter ~ . leaves');
  expect(robot.modes.leftOver()).toEqual([]);
  robot.resize(100, 30);
  // Typed input may overtake the resize message, but not once the shell has answered.
  robot.type('echo resized\r');
  await robot.waitFor(/^resized$/m);
  robot.type('size\r');
  await robot.waitFor(/^30 100$/m);
  robot.press('ctrl-z', 'ctrl-c');
  robot.type('exit 3\r');
  await robot.waitFor('the shell in pg_node1 ended with exit status 3');
  expect(isHealthy(robot.screen())).toBe(true);
  expect(robot.modes.alternateScreen()).toBe(true);
  robot.press('s');
  await robot.waitFor(shellPrompt);
  robot.type('\x04');
  await robot.waitFor('the shell in pg_node1 has ended');
  robot.press('q');
  expect((await robot.exit).code).toBe(0);
  expect(robot.modes.leftOver()).toEqual([]);
});

test('a paste of 100 kB arrives whole', async () => {
  const {robot} = await openOnCluster();
  robot.press('s');
  await robot.waitFor(shellPrompt);
  const line = `${'0123456789'.repeat(7)} äöü`;
  const lines = Math.ceil(100_000 / Buffer.byteLength(line));
  robot.type('count\r');
  await robot.waitFor(/count$/m);
  robot.paste(`${line}\n`.repeat(lines));
  robot.type('\x04');
  await robot.waitFor(new RegExp(`^${(Buffer.byteLength(line) + 1) * lines}$`, 'm'));
});

test('psql is left by the escape; any container can be named, and a wrong name is answered with the closest', async () => {
  const {robot} = await openOnCluster();
  robot.press('p');
  await robot.waitFor(shellPrompt);
  robot.press('enter', '~', '.');
  await robot.waitFor('you left psql in pg_node1; the program got SIGHUP');
  await typeLine(robot, 'shell pg_monitor');
  await robot.waitFor(/\[pg_monitor\]/);
  robot.type('exit\r');
  await robot.waitFor('the shell in pg_monitor has ended');
  await typeLine(robot, 'shell vm9');
  await robot.waitFor(/there is no node, container or host "vm9"; did you mean vm\d\?/);
  await typeLine(robot, 'exec pg_node2 -- hostname');
  await robot.waitFor(/^vm2$[\s\S]*Press any key to go back to pgaf/m);
  robot.press('space');
  await robot.waitFor('hostname in pg_node2 has ended');
  await typeLine(robot, "exec nosuch 'a b'");
  await robot.waitFor('Press any key');
  robot.press('enter');
  await robot.waitFor('nosuch in pg_node1 ended with exit status 126');
});

test('a killed container and a dead host give the screen back, with the reason', async () => {
  const {robot, world} = await openOnCluster();
  await typeLine(robot, 'shell pg_node2');
  await robot.waitFor(/\[pg_node2\]/);
  world.faults.kill('pg_node2');
  await robot.waitFor(/the shell in pg_node2 ended with exit status 137/);
  expect(robot.modes.alternateScreen()).toBe(true);
  await typeLine(robot, 'shell pg_node1');
  await robot.waitFor(shellPrompt);
  world.faults.powerOff('vm1');
  await robot.waitFor(/the shell in pg_node1 is lost: .*vm1/);
});

test('a change of the cluster during a session is reported afterwards', async () => {
  const {robot, world} = await openOnCluster();
  robot.press('j', 's');
  await robot.waitFor(/\[pg_node2\]/);
  robot.type('sleep 100\r');
  await robot.waitFor('sleep 100');
  world.faults.powerOff('vm1');
  world.advance(120_000);
  await robot.waitFor(/sleep 100\n\[pg_node2\]/);
  robot.type('exit\r');
  await robot.waitFor(/the shell in pg_node2 has ended; since then .* > /);
});

test('a change in the last moment of a session is reported as soon as it is read', async () => {
  const {robot, world} = await openOnCluster();
  robot.press('j', 's');
  await robot.waitFor(/\[pg_node2\]/);
  robot.type('sleep 100\rexit\r');
  await robot.waitFor('sleep 100');
  world.faults.powerOff('vm1');
  world.advance(120_000);
  await robot.waitFor(/the shell in pg_node2 has ended; since then .* > /);
});

test('a prompt for pg_autoctl: tab completes, the lines run, the arrow brings them back', async () => {
  const robot = await openDemo();
  robot.press('x');
  await robot.waitFor(/\[pg_node1\] pg_autoctl> *$/m);
  robot.type('sho\tstate\r');
  await robot.waitFor(/^pg_node3 \|[\s\S]*pg_autoctl> *$/m);
  robot.press('up');
  await robot.waitFor(/pg_autoctl> show state$/m);
  robot.press('ctrl-c', 'ctrl-d');
  await robot.waitFor('pg_autoctl in pg_node1 has ended');
});

test('read-only mode has no shell, and psql does not write', async () => {
  const {robot} = await openOnCluster({readOnly: true});
  robot.press('s');
  await robot.waitFor('a shell is refused: pgaf is in read-only mode');
  await typeLine(robot, 'psql --write');
  await robot.waitFor('psql --write is refused: pgaf is in read-only mode');
  robot.press('p');
  await robot.waitFor(shellPrompt);
  robot.type('exit\r');
  await robot.waitFor('psql in pg_node1 has ended');
});

async function typeLine(robot: Robot, line: string): Promise<void> {
  robot.press(':');
  await robot.waitFor(/enter run +tab /);
  robot.type(line);
  await robot.waitFor(`:${line}`);
  robot.press('enter');
}

test('shell, psql and exec have an exit status for each problem before the session', async () => {
  const configuration = unreachableConfiguration(home);
  const status = (...args: string[]) =>
    spawnSync(consoleProgram.node, [consoleProgram.bundle, '--config', configuration, ...args], {
      env: {PATH: process.env.PATH ?? '', ...consoleEnvironment(home)},
      input: '',
      encoding: 'utf8',
    });
  expect(status('exec', 'pg_node1', '--', 'true')).toMatchObject({status: 69, stderr: expect.stringContaining('vm1')});
  expect(status('psql', 'pg_node1')).toMatchObject({status: 69});
  expect(status('shell')).toMatchObject({status: 64, stderr: expect.stringContaining('type: pgaf shell NODE')});
  expect(status('exec', 'pg_node1')).toMatchObject({status: 64});
  expect(status('shell', 'pg_node1', '--', 'ls')).toMatchObject({status: 64});
  // Only the monitor knows whether a node has this name.
  expect(status('shell', 'pg_nod1')).toMatchObject({
    status: 69,
    stderr: expect.stringContaining('did you mean pg_node1?'),
  });
  expect(status('shell', 'pg_node1', '--write')).toMatchObject({status: 64});
  for (const words of [
    ['shell', 'vm1'],
    ['psql', 'vm1', '--write'],
    ['autoctl', 'vm1', '--', 'drop', 'node'],
  ]) {
    expect(status('--read-only', ...words)).toMatchObject({status: 4, stderr: expect.stringContaining('read-only')});
  }
});
