import {spawnSync} from 'node:child_process';
import {existsSync} from 'node:fs';
import {dirname} from 'node:path';
import {expect, test} from 'vitest';
import {closeRobotsAfterEach} from './driver/close-robots.ts';
import {isHealthy} from './driver/cluster-table.ts';
import {demoEachTest, typeLine} from './driver/open-demo.ts';
import type {Robot} from './driver/robot.ts';

closeRobotsAfterEach();
const openDemo = demoEachTest();

/** The command that the first screen of a demo shows for a second terminal. */
async function commandOf(robot: Robot): Promise<string> {
  await robot.waitFor(/in a second terminal: \S+ status/);
  const [, command = ''] = /in a second terminal: (\S+) status/.exec(robot.screen()) ?? [];
  return command;
}

function run(command: string, ...argv: string[]) {
  return spawnSync(command, argv, {encoding: 'utf8', timeout: 120_000});
}

test('a second terminal switches over the cluster of a demo: its console shows the new primary, and both have one audit log', async () => {
  const robot = openDemo('--scenario', 'healthy', '--speed', '5');
  const pgaf = await commandOf(robot);
  await robot.waitFor(isHealthy);
  expect(run(pgaf, 'status').stdout).toMatch(/HEALTHY +pg_node1 accepts writes/);
  expect(run(pgaf, 'switchover', '--dry-run').status).toBe(0);
  expect(run(pgaf, 'switchover', '--to', 'pg_node2', '--yes')).toMatchObject({status: 0});
  await robot.waitFor(/pg_node2 +primary/);
  expect(run(pgaf, 'audit').stdout).toContain('pg_node2');
  expect(run(pgaf, 'psql', 'pg_node2', '--', '-Atc', 'select 1').stderr).toContain('pgaf psql needs a real cluster');
  await typeLine(robot, 'config');
  await robot.waitFor(`${pgaf} switchover --dry-run`);
});

test.each(['ctrl-c', 'SIGTERM'] as const)('after %s its files are gone, and the command says why', async end => {
  const robot = openDemo('--scenario', 'healthy');
  const pgaf = await commandOf(robot);
  expect(existsSync(pgaf)).toBe(true);
  const file = `${dirname(pgaf)}/pgaf.yaml`;
  if (end === 'SIGTERM') robot.kill(end);
  else {
    robot.press('ctrl-c');
    await robot.waitFor(/ctrl-c again quits|Ctrl-C again to quit/i);
    robot.press('ctrl-c');
  }
  await robot.exit;
  expect(existsSync(dirname(pgaf))).toBe(false);
  const {status, stderr} = run(process.execPath, 'dist/cli.js', '--config', file, 'status');
  expect(stderr).toContain(`the simulated cluster of ${file} has ended`);
  expect(status).toBe(78);
});
