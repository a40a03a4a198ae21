import {isDeepStrictEqual} from 'node:util';
import {expect} from 'vitest';
import type {Lab} from '../../lab/lab.ts';
import {isHealthy, statesOf, tableIn} from './cluster-table.ts';
import {openConsole, temporaryFolder} from './console-program.ts';
import type {Robot} from './robot.ts';

/** Opens the console on a lab, and waits until it shows a healthy cluster. */
export async function openOnTheTable(lab: Lab): Promise<Robot> {
  const robot = openConsole({configuration: lab.configFile, home: temporaryFolder()});
  await robot.waitFor(isHealthy);
  return robot;
}

/** Waits until pg_autoctl and the console's table agree, as they do whenever nothing changes between the two readings. */
export async function untilItAgrees(lab: Lab, robot: Robot): Promise<void> {
  const both = async () => ({table: tableIn(robot.screen()), monitor: statesOf(await lab.showState())});
  await expect.poll(both, {timeout: 120_000}).toSatisfy(({table, monitor}) => isDeepStrictEqual(table, monitor));
}
