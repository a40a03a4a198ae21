import {expect, it} from 'vitest';
import {closeRobotsAfterEach} from '../robot/driver/close-robots.ts';
import {isHealthy, showsPrimary} from '../robot/driver/cluster-table.ts';
import {openOnTheTable, untilItAgrees} from '../robot/driver/console-on-lab.ts';
import {confirm} from '../robot/driver/open-demo.ts';
import {followsAdvice} from './advice-on-any-cluster.ts';
import {isKnownToPgaf} from './any-cluster.ts';
import {primaryOf, witness} from './clients/witness.ts';
import {inNode} from './faults/stale-timeline.ts';
import {labOfShape} from './shared-lab.ts';

// A short story on the VMs and containers of Debian 13: a bootstrap, a switchover from the keyboard, and a primary that is killed.
const lab = labOfShape('three', 'trixie');

closeRobotsAfterEach();

it('the bootstrap has created a cluster of PostgreSQL 17 with pg_auto_failover 2.2', async () => {
  const versions = await inNode(lab(), lab().monitor, 'cat "$PGDATA/PG_VERSION"; pg_autoctl version');
  expect(versions).toMatch(/^17\npg_autoctl version 2\.2\b/);
});

isKnownToPgaf(lab);

it('a switchover from the keyboard moves the primary, touches no container and loses no row', async () => {
  const before = await primaryOf(lab());
  const robot = await openOnTheTable(lab());
  const testimony = await witness(lab(), async () => {
    robot.press('S');
    await confirm(robot, 'y');
    await robot.waitFor(/✔ done after/);
  });
  expect(testimony).toMatchObject({touched: [], lostRows: 0});
  const {name} = await primaryOf(lab());
  expect(name).not.toBe(before.name);
  robot.press('esc');
  await robot.waitFor(screen => showsPrimary(screen, name) && isHealthy(screen));
  await untilItAgrees(lab(), robot);
});

followsAdvice(lab, fault => fault === 'a killed primary');
