import {join} from 'node:path';
import {afterEach, expect, onTestFinished, test} from 'vitest';
import {ended, startPgafAt} from '../commands/run-pgaf.ts';
import {movePrimary} from '../lab/faults/move-primary.ts';
import {sharedLab} from '../lab/shared-lab.ts';
import {startApplication} from '../lab/truth/application.ts';
import {waitUntil} from '../lab/wait.ts';
import {closeRobotsAfterEach} from '../robot/driver/close-robots.ts';
import {openConsole, temporaryFolder} from '../robot/driver/console-program.ts';

const lab = await sharedLab();
const patienceMs = 180_000;

closeRobotsAfterEach();
afterEach(() => lab.restore());

/** The report on a machine with this home: its first sentence, and the seconds without writes. */
async function report(home: string) {
  const {stdout} = await ended(startPgafAt(home, 'report', '--config', lab.configFile));
  const [, bound, seconds] = /could not write for (at least |at most )?([\d.]+) s/.exec(stdout) ?? [];
  return {text: stdout, bound, seconds: Number(seconds)};
}

test("after a power cut, the report has the application's time without writes, with and without a console", async () => {
  await lab.restore();
  await movePrimary(lab, 'pg_node1');
  const home = temporaryFolder();
  const robot = openConsole({configuration: lab.configFile, home, env: {XDG_STATE_HOME: join(home, '.local/state')}});
  const application = startApplication(lab.name);
  onTestFinished(() => application.end());
  const {acknowledged} = application;
  await robot.waitFor(/HEALTHY/, patienceMs);
  await waitUntil('rows are written', patienceMs, () => acknowledged.length > 20);

  await lab.fault('poweroff', 'vm1');
  const before = acknowledged.length;
  await waitUntil('rows are written again', patienceMs, () => acknowledged.length > before + 20);
  await robot.waitFor(/DEGRADED/, patienceMs);
  const seen = Math.max(...acknowledged.slice(1).map((at, index) => at - (acknowledged[index] ?? at))) / 1000;

  const [recorded, other] = await Promise.all([report(home), report(temporaryFolder())]);
  expect(recorded.text).toContain('the primary pg_node1 failed');
  expect([recorded.bound, other.bound]).toEqual([undefined, 'at most ']);
  for (const {seconds, text} of [recorded, other]) expect(Math.abs(seconds - seen), text).toBeLessThanOrEqual(3);
}, 600_000);
