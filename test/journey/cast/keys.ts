import {expect} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {select} from '../../robot/driver/cluster-table.ts';
import {confirm, readDialog} from '../../robot/driver/open-demo.ts';
import type {Robot} from '../../robot/driver/robot.ts';
import {backToTheTable, minutes, theConsole} from './person.ts';

/** Selects a node in the table, and presses a key. */
export async function pressOn({name}: LabServer, key: string): Promise<Robot> {
  const robot = await backToTheTable();
  robot.press('g');
  await robot.idle();
  await select(robot, name);
  robot.press(key);
  return robot;
}

/** Confirms the dialog once, and expects the action to succeed. Returns the screen. */
export async function confirmAction(meanwhile?: () => Promise<void>): Promise<string> {
  const robot = theConsole();
  await readDialog(robot);
  // The dialog shows its checks live, so the prompt appears when the previous change has ended.
  await robot.waitFor('and press enter to start it', 15_000);
  await confirm(robot, /Type (\S+) and press enter/.exec(robot.screen())?.[1] ?? '');
  await meanwhile?.();
  await robot.waitFor(/✔ done after|✖ (failed|refused)/, 10 * minutes);
  const result = robot.screen();
  expect(result).toContain('✔ done after');
  return result;
}
