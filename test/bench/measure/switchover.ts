import {setTimeout as sleep} from 'node:timers/promises';
import {ended, spawnPgaf} from '../../commands/run-pgaf.ts';
import {primaryOf} from '../../lab/clients/witness.ts';
import {movePrimary} from '../../lab/faults/move-primary.ts';
import type {Lab} from '../../lab/lab.ts';
import {pooledLab} from '../../router/pooled-lab.ts';
import type {Measure} from '../report.ts';
import {median, worst} from '../statistics.ts';

type Pooled = ReturnType<typeof pooledLab>;
type Writers = Awaited<ReturnType<Pooled['load']>>;

const parts = {waits, 'dirty-buffers': dirtyBuffers, faults};
export const switchoverParts: readonly string[] = Object.keys(parts);

/** Adds routers with pools to the lab, and measures what their clients notice. */
export async function measureSwitchover(
  lab: Lab,
  wanted: readonly string[],
  begin: (name: string, part: () => Promise<Measure[]>) => Promise<Measure[]>,
): Promise<Measure[]> {
  const pooled = pooledLab(lab);
  await pooled.add();
  const measures: Measure[] = [];
  for (const [name, part] of Object.entries(parts))
    if (wanted.includes(name)) measures.push(...(await begin(name, () => part(pooled, lab))));
  return measures;
}

async function whileWriting<T>(started: Promise<Writers>, use: (writers: Writers) => Promise<T>): Promise<T> {
  const writers = await started;
  return use(writers).finally(writers.stop);
}

/** The longest time in which a driver has committed nothing, in milliseconds. */
async function gapOf(writers: Writers, change: () => Promise<unknown>): Promise<number> {
  await writers.untilAllWrite();
  writers.takeLongest();
  await change();
  await writers.untilAllWrite();
  return writers.takeLongest();
}

function waits(pooled: Pooled): Promise<Measure[]> {
  return whileWriting(pooled.load(), async writers => {
    const gaps: number[] = [];
    for (let round = 0; round < 20; round++) gaps.push(await gapOf(writers, () => pooled.act('switchover')));
    const note = `${writers.committed.length} rows`;
    return [
      {what: '20 switchovers: errors', unit: '', budget: 0, console: writers.errors.length, note},
      {what: '20 switchovers: longest wait, median', unit: 'ms', budget: 3000, console: median(gaps)},
      {
        what: '20 switchovers: longest wait, worst',
        unit: 'ms',
        budget: 5000,
        console: worst(gaps),
        note: gaps.join(' '),
      },
    ];
  });
}

/** One row in each of 131,072 pages changes, and nothing writes those pages before the switchover. */
async function dirtyBuffers(pooled: Pooled, lab: Lab): Promise<Measure[]> {
  const parameters = {
    shared_buffers: '1280MB',
    max_wal_size: '8GB',
    checkpoint_timeout: '1h',
    bgwriter_lru_maxpages: 0,
  };
  await pooled.bootstrap({...pooled.settings, router: {pool: {size: 10}}, parameters}, '--rolling');
  await pooled.asSuperuser(`create table dirty (n int, pad char(500)) with (fillfactor = 10, autovacuum_enabled = off);
    insert into dirty select generate_series(1, 131072), ''`);
  const byHand = async () => {
    const {host, container} = lab.monitor;
    await lab.dockerExec(host, container, ['pg_autoctl', 'perform', 'switchover'], {timeout: 300_000});
  };
  const gaps: [number[], number[]] = [[], []];
  await whileWriting(pooled.load(), async writers => {
    for (let round = 0; round < 3; round++)
      for (const [index, change] of [() => pooled.act('switchover'), byHand].entries()) {
        await lab.restore();
        // A scan of a large table passes through a small ring of buffers.
        await pooled.asSuperuser(
          "create extension if not exists pg_prewarm; select pg_prewarm('dirty'); update dirty set n = n + 1",
        );
        await sleep(3000);
        gaps[index]?.push(await gapOf(writers, change));
      }
  });
  await pooled.asSuperuser('drop table dirty');
  const [ours = 0, theirs = 0] = gaps.map(median);
  return [
    {
      what: '1 GB of dirty buffers: time without writes',
      unit: 'ms',
      budget: theirs / 2,
      console: ours,
      watch: theirs,
      note: 'beside pg_autoctl perform switchover',
    },
  ];
}

async function faults(pooled: Pooled, lab: Lab): Promise<Measure[]> {
  const fromFirst = async () => {
    await lab.restore();
    if ((await primaryOf(lab)).host !== 'vm1') await movePrimary(lab, 'pg_node1');
    await pooled.untilRoutersKnow('pg_node1');
  };
  const inPause = async (fault: (kill: () => void) => Promise<unknown>) => {
    await fromFirst();
    return whileWriting(pooled.load(['vm1', 'vm3']), writers =>
      gapOf(writers, async () => {
        const program = spawnPgaf(lab.directory, '--config', pooled.file, 'switchover', '--yes');
        const over = ended(program);
        await pooled.inRouter('vm1', 'until [ -s /tmp/change ]; do sleep 0.02; done');
        await fault(() => program.kill('SIGKILL'));
        await over;
      }),
    );
  };
  const killed = await inPause(async kill => kill());
  const off = await inPause(() => lab.fault('poweroff', 'vm2'));
  await fromFirst();
  const [pool = 0, plain = 0] = await whileWriting(pooled.load(['vm2']), one =>
    whileWriting(pooled.load(['vm2'], 5000), async other => {
      const cut = lab.fault('poweroff', 'vm1').then(() => sleep(3000));
      return Promise.all([one, other].map(writers => gapOf(writers, () => cut)));
    }),
  );
  await lab.restore();
  return [
    {what: 'pgaf is killed in the pause: time without writes', unit: 'ms', budget: 20_000, console: killed},
    {what: 'a VM is off in the pause: time without writes', unit: 'ms', budget: 20_000, console: off},
    {
      what: 'a power cut: time without writes',
      unit: 'ms',
      budget: plain + 2000,
      console: pool,
      note: 'budget: the plain port and 2 s',
    },
  ];
}
