import {beforeAll, expect, test} from 'vitest';
import {runPgaf} from '../commands/run-pgaf.ts';
import {movePrimary} from '../lab/faults/move-primary.ts';
import {sharedLab} from '../lab/shared-lab.ts';
import {closeRobotsAfterEach} from './driver/close-robots.ts';
import {isHealthy, select, showsPrimary, statesOf, tableIn} from './driver/cluster-table.ts';
import {openOnTheTable, untilItAgrees} from './driver/console-on-lab.ts';
import {confirm} from './driver/open-demo.ts';

// The console's main job on a real cluster with the monitor's own timeouts, on the smallest screen: what a person sees and presses.

const lab = await sharedLab();
const patience = 120_000;

closeRobotsAfterEach();
// A primary on vm3 would go down together with the monitor, and nothing would be left to report a failover.
beforeAll(() => movePrimary(lab, 'pg_node1'));

test('a switchover from the keyboard with the table and the log in view, and the promotion in the log of the new primary', async () => {
  const since = new Date().toISOString();
  const robot = await openOnTheTable(lab);
  expect(tableIn(robot.screen())).toEqual(statesOf(await lab.showState()));
  expect(robot.row(0)).toMatch(/ LAB +\S+ +HEALTHY +can write +primary pg_node1 /);

  robot.press(']');
  await robot.waitFor(/\[Log\].* pg_node1, following/);
  robot.press('S');
  await robot.waitFor('Type y and press enter to start it');
  robot.press('tab');
  await robot.waitFor('docker exec -e PGUSER= pg_monitor psql -XAtq');
  await confirm(robot, 'y');
  await robot.waitFor(screen => tableIn(screen).length === 3 && /\[Log\].*\n Switchover +running/.test(screen));
  await robot.waitFor(/^ Switchover +✔ done after/m, patience);
  await robot.waitFor(/\[Log\][\s\S]* INFO +pg_node[23] is primary/, patience);
  expect(tableIn(robot.screen())).toHaveLength(3);
  const [, promoted = ''] = /^ (pg_node[23]) is the primary on the monitor/m.exec(robot.screen()) ?? [];
  expect((await lab.showState()).find(node => node.nodename === promoted)?.current_group_state).toBe('primary');

  robot.press('esc');
  await robot.waitFor(screen => showsPrimary(screen, promoted) && isHealthy(screen), patience);
  await untilItAgrees(lab, robot);

  await select(robot, promoted);
  robot.press('l');
  await robot.waitFor(new RegExp(`^ ${promoted} +${promoted}@vm[23] +following`, 'm'));
  robot.press('/');
  await robot.waitFor('search:');
  robot.type('now "primary"');
  await robot.waitFor('search: now "primary"');
  robot.press('enter');
  await robot.waitFor(/search now "primary"[\s\S]*INFO +Transition complete: current state is now "primary"/);
  robot.press('esc');
  await robot.waitUntilGone('search now "primary"');
  robot.press('esc');
  await robot.waitFor(isHealthy);
  robot.press('q');
  expect((await robot.exit).code).toBe(0);
  expect(robot.modes.leftOver()).toEqual([]);

  const {stdout} = await runPgaf('logs', '--json', '--since', since, '--config', lab.configFile);
  const merged = stdout
    .trim()
    .split('\n')
    .map(line => JSON.parse(line))
    .map(({source, message}) => `${source}: ${message}`);
  const inOrder = [
    'pg_monitor: .*Setting goal state of node \\d+ "pg_node1".* to "?draining',
    'pg_node1: FSM transition from "primary" to "draining"',
    `pg_monitor: .*Setting goal state of node \\d+ "${promoted}".* to "?prepare_promotion`,
    `${promoted}: Transition complete: current state is now "wait_primary"`,
    'pg_node1: Transition complete: current state is now "secondary"',
  ];
  expect(merged.join('\n')).toMatch(new RegExp(inOrder.join('[^]*')));
});
