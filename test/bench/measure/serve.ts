import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {appendFileSync, mkdtempSync, rmSync} from 'node:fs';
import {createServer} from 'node:http';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {setTimeout as delay} from 'node:timers/promises';
import * as z from 'zod';
import {waitUntil} from '../../lab/wait.ts';
import {consoleProgram} from '../../robot/driver/console-program.ts';
import {openManyClusters} from '../../simulator/many-clusters.ts';
import {localCpuSeconds, localMemory} from '../process-usage.ts';
import type {Measure} from '../report.ts';
import {median} from '../statistics.ts';

/** Each cluster has one of these faults per day. */
const faults = [
  'poweroff vm1',
  'kill pg_node2',
  'partition vm2',
  'stop pg_monitor',
  'kill pg_node1',
  'stop pg_node3',
  'poweroff vm3',
];
/** A cluster begins to rest after 10 s. */
const warmSeconds = 15;
/** Long enough for what pgaf does only twice a minute. */
const restSeconds = 30;
/** An incident lasts this long in real time after pgaf has seen it, so that its message is sent. */
const toldSeconds = 6;
/** The simulator skips this much during each incident and after it, so that each failover ends. */
const skippedSeconds = 70;
const scrapes = 21;
const patienceMs = 180_000;

/** The built `pgaf serve` on many clusters, which another process simulates: at rest, and over a week with one incident a day in each cluster. */
export async function measureServe(count: number): Promise<Measure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-bench-serve-'));
  const clusters = await openManyClusters(folder, count);
  let messages = 0;
  const receiver = createServer((request, response) => {
    messages += 1;
    request.resume().on('end', () => response.end());
  });
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  const place = receiver.address();
  const port = typeof place === 'object' ? place?.port : undefined;
  appendFileSync(clusters.config, `notify: [{webhook: 'http://127.0.0.1:${port}/'}]\n`);
  const serve = spawn(
    consoleProgram.node,
    [consoleProgram.bundle, 'serve', '--config', clusters.config, '--listen', '0'],
    {
      env: {PATH: process.env.PATH, HOME: folder, NODE_OPTIONS: process.env.NODE_OPTIONS},
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  try {
    const {pid, stdout} = serve;
    if (pid === undefined) throw new Error('pgaf serve has not started');
    let address: string | undefined;
    createInterface(stdout).on('line', line => {
      address ??= /\/healthz at (\S+)/.exec(line)?.[1];
    });
    const origin = await waitUntil('pgaf serve listens', patienceMs, () => address);
    const untilWell = (wanted: number) =>
      waitUntil(`${wanted} clusters are well`, patienceMs, async () => (await wellClusters(origin)) === wanted, 1000);
    const everywhere = (fault: (index: number) => string) => {
      for (let index = 0; index < count; index += 1) clusters.play(`${index + 1}:${fault(index)}`);
    };
    const megabytes = () => localMemory([pid]).resident / 1e6;

    await untilWell(count);
    await delay(warmSeconds * 1000);
    const before = {cpu: localCpuSeconds([pid]), at: performance.now()};
    await delay(restSeconds * 1000);
    const cpu = (localCpuSeconds([pid]) - before.cpu) / ((performance.now() - before.at) / 1000);
    const atRest = megabytes();
    process.stderr.write(`serve: at rest, ${(cpu * 100).toFixed(1)} % of a core, ${atRest.toFixed()} MB\n`);

    const days: number[] = [];
    for (const day of faults.keys()) {
      everywhere(index => faults[(day + index) % faults.length] ?? '');
      await untilWell(0);
      await delay(toldSeconds * 1000);
      for (const line of [`step ${skippedSeconds}`, 'repair', `step ${skippedSeconds}`]) everywhere(() => line);
      await untilWell(count);
      days.push(megabytes());
      process.stderr.write(`serve: day ${day + 1} of ${faults.length}, ${days.at(-1)?.toFixed()} MB\n`);
    }
    const note = `${count} clusters`;
    const [middle, last] = [Math.max(...days.slice(2, 4)), Math.max(...days.slice(-2))];
    return [
      {what: 'serve: CPU at rest, of one core', unit: '%', budget: 10, console: cpu * 100, note},
      {what: 'serve: memory at rest', unit: 'MB', budget: 250, console: atRest, note},
      {what: 'serve: memory, days 3 and 4', unit: 'MB', budget: 250, console: middle, note},
      {
        ...{what: 'serve: memory, days 6 and 7', unit: 'MB', budget: Math.min(250, middle * 1.1), console: last},
        note: `budget: a tenth more; ${count * faults.length} incidents, ${messages} messages`,
      },
      {what: 'serve: a scrape, median', unit: 'ms', budget: 50, console: await scrapeMs(origin), note},
    ];
  } finally {
    serve.kill('SIGKILL');
    clusters.close();
    receiver.close();
    rmSync(folder, {recursive: true, force: true});
  }
}

const statusSchema = z.object({
  clusters: z.array(
    z.object({
      verdict: z.object({level: z.string()}),
      findings: z.array(z.object({code: z.string(), severity: z.string()})),
    }),
  ),
});

/** The number of healthy clusters. A node counts as unsteady for some minutes after its last incident, and those minutes are not waited for. */
async function wellClusters(origin: string): Promise<number> {
  const {clusters} = statusSchema.parse(await (await fetch(`${origin}/status`)).json());
  return clusters.filter(({verdict: {level}, findings}) => {
    const codes = findings.filter(({severity}) => severity !== 'info').map(({code}) => code);
    return (
      level === 'healthy' || (level === 'degraded' && codes.length > 0 && codes.every(code => code === 'unsteady'))
    );
  }).length;
}

async function scrapeMs(origin: string): Promise<number> {
  const times: number[] = [];
  for (let scrape = 0; scrape < scrapes; scrape += 1) {
    await delay(330);
    const startedAt = performance.now();
    const text = await (await fetch(`${origin}/metrics`)).text();
    if (!text.includes('pgaf_verdict')) throw new Error(`these are no metrics: ${text.slice(0, 200)}`);
    times.push(performance.now() - startedAt);
  }
  return median(times);
}
