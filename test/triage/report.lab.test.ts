import {join} from 'node:path';
import {afterEach, expect, onTestFinished, test} from 'vitest';
import * as z from 'zod';
import {ended, startPgafAt} from '../commands/run-pgaf.ts';
import {movePrimary} from '../lab/faults/move-primary.ts';
import {sharedLab} from '../lab/shared-lab.ts';
import {startApplication} from '../lab/truth/application.ts';
import {waitUntil} from '../lab/wait.ts';
import {closeRobotsAfterEach} from '../robot/driver/close-robots.ts';
import {openConsole, temporaryFolder} from '../robot/driver/console-program.ts';

const lab = await sharedLab();
const patienceMs = 180_000;
const actionResult = z.object({withoutWritesSeconds: z.number(), endedAt: z.string()});

closeRobotsAfterEach();
afterEach(() => lab.restore());

/** The report on a machine with this home: its first sentence, and the seconds without writes. */
async function report(home: string, ...options: readonly string[]) {
  const {stdout} = await ended(startPgafAt(home, 'report', ...options, '--config', lab.configFile));
  const [, bound, seconds] = /could not write for (at least |at most )?([\d.]+) s/.exec(stdout) ?? [];
  return {text: stdout, bound, seconds: Number(seconds)};
}

/** The longest time between two acknowledged rows, in seconds. */
function longestGap(acknowledged: readonly number[]): number {
  return Math.max(...acknowledged.slice(1).map((at, index) => at - (acknowledged[index] ?? at))) / 1000;
}

/** The application writes every 200 ms, and needs a new connection after an outage. Its gap is longer than the outage by up to this many seconds. */
const writerSeconds = 0.4;

function expectClose(seconds: number, seen: number, text: string): void {
  console.log(`without writes: ${seconds} s, for the application ${seen} s`);
  expect(seconds, text).toBeLessThanOrEqual(seen + 1);
  expect(seconds, text).toBeGreaterThanOrEqual(seen - writerSeconds - 1);
}

test("a switchover has one figure, which is within a second of the application's longest gap", async () => {
  await lab.restore();
  const home = temporaryFolder();
  const application = startApplication(lab.name);
  onTestFinished(() => application.end());
  const {acknowledged} = application;
  await waitUntil('rows are written', patienceMs, () => acknowledged.length > 20);
  const first = acknowledged.length - 1;

  const action = await ended(startPgafAt(home, 'switchover', '--yes', '--json', '--config', lab.configFile));
  expect(action.exitCode, action.stderr).toBe(0);
  const before = acknowledged.length;
  await waitUntil('rows are written again', patienceMs, () => acknowledged.length > before + 10);
  const {withoutWritesSeconds: seconds, endedAt} = actionResult.parse(JSON.parse(action.stdout));
  expectClose(seconds, longestGap(acknowledged.slice(first)), action.stderr);

  const {text, seconds: reported} = await report(home, '--at', endedAt);
  expect(text).toContain('a switchover from');
  expect(Math.abs(reported - seconds), text).toBeLessThanOrEqual(seconds < 9.95 ? 0.051 : 0.5);
}, 600_000);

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
  const seen = longestGap(acknowledged);

  const [recorded, other] = await Promise.all([report(home), report(temporaryFolder())]);
  expect(recorded.text).toContain('the primary pg_node1 failed');
  expect([recorded.bound, other.bound]).toEqual([undefined, 'at most ']);
  // The report has whole seconds here.
  expect(Math.abs(recorded.seconds - seen), recorded.text).toBeLessThanOrEqual(1 + writerSeconds + 0.5);
  expect(Math.abs(other.seconds - seen), other.text).toBeLessThanOrEqual(3);
}, 600_000);
