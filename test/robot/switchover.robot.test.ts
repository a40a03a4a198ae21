import {test} from 'vitest';
import {closeRobotsAfterEach} from './driver/close-robots.ts';
import {confirm, demoEachTest} from './driver/open-demo.ts';

closeRobotsAfterEach();
const openDemo = demoEachTest();

test('a switchover from the keyboard, and the promotion in the log of the new primary', async () => {
  const robot = openDemo('--speed', '5');
  await robot.waitFor(/HEALTHY[\s\S]*pg_node1 +primary[\s\S]*pg_node2 +secondary[\s\S]*pg_node3 +secondary/);
  robot.press('S');
  await confirm(robot, 'y');
  await robot.waitFor(/done after/);
  await robot.waitFor(/primary pg_node2/);
  robot.press('esc');
  await robot.waitFor(/pg_node2 +primary/);
  robot.press('j', 'l');
  await robot.waitFor('current state is now "primary"');
  // The promotion may have scrolled away by now.
  robot.type('/prepare_pro\r');
  await robot.waitFor(/INFO .*prepare_promotion/);
});
