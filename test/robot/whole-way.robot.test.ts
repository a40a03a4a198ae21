import {readdirSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {closeRobotsAfterEach} from './driver/close-robots.ts';
import {isHealthy} from './driver/cluster-table.ts';
import {consoleEnvironment, consoleProgram, openConsole, temporaryFolder} from './driver/console-program.ts';
import {readDialog} from './driver/open-demo.ts';
import {openRobot} from './driver/robot.ts';
import {createAndConnect, createCluster, startBootstrap} from './whole-way.ts';

closeRobotsAfterEach();

/** The demo of three bare machines, in a window of 80 by 24; its files are in `home`. */
function openBare(home: string, ...more: readonly string[]) {
  return openRobot({
    command: consoleProgram.node,
    args: [consoleProgram.bundle, 'demo', '--scenario', 'bare', ...more],
    env: {...consoleEnvironment(home), TMPDIR: home},
    cwd: home,
  });
}

test("the console leads from three empty machines to the application's URLs, at 80x24", async () => {
  const robot = openBare(temporaryFolder(), '--speed', '10');
  const nodes = '127.0.0.11:5432,127.0.0.12:5432,127.0.0.13:5432';
  const others = 'sslmode=require&channel_binding=require&connect_timeout=3';
  expect(await createAndConnect(robot)).toEqual({
    writes: `postgresql://orders@${nodes}/orders?target_session_attrs=read-write&${others}`,
    reads: `postgresql://orders@${nodes}/orders?target_session_attrs=primary&${others}`,
  });
});

test('a bootstrap whose console is killed resumes in another one; G reaches the end of its plan', async () => {
  const home = temporaryFolder();
  const demo = openBare(home, '--speed', '3');
  await demo.waitFor('nothing is created yet');
  const folder = readdirSync(home).find(name => name.startsWith('pgaf-demo-')) ?? '';
  const configuration = join(home, folder, 'pgaf.yaml');

  const first = openConsole({configuration, home: temporaryFolder()});
  await first.waitFor('nothing is created yet: press B');
  await startBootstrap(first);
  await first.waitFor(/start pg_node1/);
  await first.close();

  const second = openConsole({configuration, home: temporaryFolder()});
  await second.waitFor(/bootstrap is unfinished; missing: .*pg_node2/);
  // A console that was open all the time notices it too.
  await demo.waitFor('bootstrap is unfinished');
  second.press('B');
  await readDialog(second);
  await second.waitFor('and press enter to start it:');
  second.press('tab');
  await second.waitFor('Bootstrap: checks, files and commands');
  expect(second.screen()).not.toContain('number-sync-standbys');
  second.press('G');
  await second.waitFor('number-sync-standbys');
  second.press('esc');
  await second.waitFor('and press enter to start it:');
  second.press('esc');
  await second.waitUntilGone('and press enter to start it:');
  await createCluster(second);
  expect(second.screen()).toMatch(/✔ done after/);
  await demo.waitFor(isHealthy);
});
