import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {spawn} from '@lydell/node-pty';
import {expect, test} from 'vitest';
import {closeRobotsAfterEach} from '../../robot/driver/close-robots.ts';
import {consoleEnvironment, consoleProgram} from '../../robot/driver/console-program.ts';
import {openRobot, type Robot} from '../../robot/driver/robot.ts';
import {clusterWithFile} from '../cluster-with-file.ts';

// Tests the confirmation on the terminal when an action runs as a command.

closeRobotsAfterEach();

type Cluster = Awaited<ReturnType<typeof clusterWithFile>>;

function open({config, folder}: Cluster, ...argv: string[]): Robot {
  return openRobot({
    command: consoleProgram.node,
    args: [consoleProgram.bundle, ...argv, '--config', config],
    env: consoleEnvironment(folder),
    cwd: folder,
    columns: 120,
    rows: 50,
  });
}

test('y confirms an action on the command line', async () => {
  const robot = open(await clusterWithFile({speed: 5}), 'maintenance', 'on', 'pg_node3');
  await robot.waitFor('Start it? [y/N]');
  robot.type('y');
  robot.press('enter');
  await robot.waitFor('done after');
  expect((await robot.exit).code).toBe(0);
});

test('in production only the name of the node confirms, and y changes nothing', async () => {
  const cluster = await clusterWithFile({speed: 5}, {environment: 'production'});
  const no = open(cluster, 'switchover');
  await no.waitFor('Type pg_node1 to start it');
  no.type('y');
  no.press('enter');
  await no.waitFor('it was not confirmed; nothing was changed');
  expect((await no.exit).code).toBe(4);
  const yes = open(cluster, 'switchover');
  await yes.waitFor('Type pg_node1 to start it');
  yes.type('pg_node1');
  yes.press('enter');
  await yes.waitFor('done after');
  expect((await yes.exit).code).toBe(0);
});

test('what was typed before the question, or pasted, confirms nothing', async () => {
  const cluster = await clusterWithFile();
  const early = open(cluster, 'maintenance', 'on', 'pg_node3');
  early.type('y\r');
  await early.waitFor('Start it? [y/N]');
  early.press('enter');
  expect((await early.exit).code).toBe(4);
  const pasted = open(cluster, 'maintenance', 'on', 'pg_node3');
  await pasted.waitFor('Start it? [y/N]');
  pasted.paste('y\n');
  await pasted.waitFor('it was not confirmed');
  expect((await pasted.exit).code).toBe(4);
  expect(pasted.modes.leftOver()).toEqual([]);
});

test('ctrl-C declines a confirmation', async () => {
  const robot = open(await clusterWithFile(), 'switchover');
  await robot.waitFor('Start it? [y/N]');
  robot.press('ctrl-c');
  await robot.waitFor('it was not confirmed; nothing was changed');
  expect((await robot.exit).code).toBe(4);
});

test('if the terminal hangs up during an action, the audit log has what is known of it', async () => {
  const cluster = await clusterWithFile();
  const terminal = spawn(
    consoleProgram.node,
    [consoleProgram.bundle, 'switchover', '--yes', '--config', cluster.config],
    {env: {...consoleEnvironment(cluster.folder), PATH: process.env.PATH ?? ''}, cwd: cluster.folder},
  );
  const ended = new Promise(resolve => terminal.onExit(resolve));
  let screen = '';
  await new Promise<void>(resolve => {
    terminal.onData(text => {
      screen += text;
      if (/primary -> draining/.test(screen)) resolve();
    });
  });
  // node-pty closes its end of the terminal, so the kernel sends SIGHUP to the processes in it.
  if ('destroy' in terminal && typeof terminal.destroy === 'function') terminal.destroy();
  // SIGHUP may arrive more than once.
  terminal.kill('SIGHUP');
  await ended;
  const lines = readFileSync(join(cluster.folder, 'state/pgaf/audit-demo.jsonl'), 'utf8').trimEnd().split('\n');
  expect(lines.map(line => JSON.parse(line).outcome)).toEqual([null, 'unknown']);
});
