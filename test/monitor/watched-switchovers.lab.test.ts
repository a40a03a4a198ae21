import {expect, it} from 'vitest';
import {ended, startPgaf} from '../commands/run-pgaf.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {isSettled} from '../lab/cluster.ts';
import {endedBySignal} from '../lab/ended-by-signal.ts';
import {beginElection} from '../lab/faults/begin-election.ts';
import type {Lab} from '../lab/lab.ts';
import {labOfShape} from '../lab/shared-lab.ts';
import {waitUntil} from '../lab/wait.ts';
import {openConsole, temporaryFolder} from '../robot/driver/console-program.ts';
import {closeRobots} from '../robot/driver/robot.ts';

const minutes = 60_000;
const rounds = 10;

const twoNodes = labOfShape('two');

// Watching must not delay the monitor's work for pg_autoctl.
it(
  'ten switchovers that pgaf watches take no longer than ten that nobody watches, and nothing crashes',
  async () => {
    const before = await endedBySignal(twoNodes());
    const seconds: Record<'watched' | 'unwatched', number[]> = {watched: [], unwatched: []};
    await twoNodes().fault('load', 20);
    try {
      for (let round = 0; round < rounds; round += 1) {
        seconds.unwatched.push(await withoutWrites(twoNodes()));
        seconds.watched.push(await watched(twoNodes(), () => withoutWrites(twoNodes())));
      }
    } finally {
      await twoNodes().fault('load', 0);
    }
    const [fast, slow] = [median(seconds.unwatched), median(seconds.watched)];
    console.log(`seconds without writes, median and all: unwatched ${fast} (${seconds.unwatched.join(' ')}),`);
    console.log(`watched ${slow} (${seconds.watched.join(' ')})`);
    expect(slow).toBeLessThan(fast + 1);
    expect(await endedBySignal(twoNodes())).toEqual(before);
  },
  rounds * 4 * minutes,
);

async function watched<Value>(lab: Lab, work: () => Promise<Value>): Promise<Value> {
  const {name} = await primaryOf(lab);
  const robot = openConsole({configuration: lab.configFile, home: temporaryFolder()});
  const status = startPgaf('status', '--watch', '--json', '--config', lab.configFile);
  const documents = ended(status);
  try {
    await robot.waitFor(new RegExp(`primary ${name} `), minutes);
    return await work();
  } finally {
    await closeRobots();
    status.kill('SIGINT');
    await documents;
  }
}

/** The longest time in which no row was acknowledged to the application while the primary moved, in seconds. */
async function withoutWrites(lab: Lab): Promise<number> {
  const {name} = await primaryOf(lab);
  let [known, since, longest] = [-1, performance.now(), 0];
  let isMoving = true;
  const settled = beginElection(lab)
    .then(() => lab.waitFor(rows => isSettled(rows, lab.nodes.length), 3 * minutes))
    .finally(() => {
      isMoving = false;
    });
  const look = () => {
    const acknowledged = lab.loadProgress()?.acknowledged ?? 0;
    const now = performance.now();
    if (acknowledged !== known) [known, since] = [acknowledged, now];
    longest = Math.max(longest, now - since);
    return !isMoving;
  };
  await Promise.all([settled, waitUntil('the switchover has ended', 5 * minutes, look, 20)]);
  expect((await primaryOf(lab)).name).not.toBe(name);
  return Math.round(longest / 100) / 10;
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}
