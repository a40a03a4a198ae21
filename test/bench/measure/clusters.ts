import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import type {Robot} from '../../robot/driver/robot.ts';
import {openManyClusters} from '../../simulator/many-clusters.ts';
import {mainThreadCpuSeconds} from '../process-usage.ts';
import type {Measure} from '../report.ts';
import {selectionMark} from '../screen-marks.ts';
import {median} from '../statistics.ts';
import {consoleSubject, whileOpen} from '../subject.ts';
import {measureKeys} from './keys.ts';

const count = 50;
/** The number of measured starts. An unmeasured start fills the cache first. */
const starts = 3;
const watchedSeconds = 20;
const presses = 60;

/** Measures the list of many simulated clusters: the time until all have answered, the idle cost, and the response to a key. */
export async function measureClusters(): Promise<Measure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-bench-clusters-'));
  const clusters = await openManyClusters(folder, count);
  const subject = consoleSubject(clusters.config);
  try {
    const times: number[] = [];
    for (let start = 0; start <= starts; start += 1) times.push(await whileOpen(subject, 120, 35, untilComplete));
    const [first = 0, ...later] = times;
    const rest = await whileOpen(subject, 120, 35, measureRest);
    return [
      {what: 'many clusters: all have answered', unit: 'ms', budget: 3000, console: median(later), note},
      {what: 'many clusters: the same at the very first start', unit: 'ms', console: first, note},
      ...rest,
    ];
  } finally {
    subject.close();
    clusters.close();
    rmSync(folder, {recursive: true, force: true});
  }
}

const note = `${count} clusters`;

async function untilComplete(robot: Robot): Promise<number> {
  return (await robot.waitFor(`${count} healthy`, 60_000)) - robot.startedAt;
}

async function measureRest(robot: Robot): Promise<Measure[]> {
  await untilComplete(robot);
  // The cost of starting up must not count as idle cost.
  await pause(10);
  const before = {cpu: mainThreadCpuSeconds(robot.pid), at: performance.now()};
  await pause(watchedSeconds);
  const idle = (mainThreadCpuSeconds(robot.pid) - before.cpu) / ((performance.now() - before.at) / 1000);
  const keys = await measureKeys(robot, ['j', 'k'], selectionMark, presses);
  return [
    {what: 'many clusters: idle CPU, of one core', unit: '%', budget: 5, console: idle * 100, note},
    {what: 'many clusters: key to paint, median', unit: 'ms', isKey: true, console: keys.median, note},
    {what: 'many clusters: key to paint, worst', unit: 'ms', console: keys.worst, note},
  ];
}

function pause(seconds: number): Promise<void> {
  return new Promise(resolve => setTimeout(resolve, seconds * 1000));
}
