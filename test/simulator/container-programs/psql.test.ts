import {afterEach, beforeEach, describe, expect, test, vi} from 'vitest';
import {freePart} from '../../../source/cluster/readings/disk/disk-trend.ts';
import {current, problemOf, type Sample} from '../../../source/cluster/sample.ts';
import type {PostgresReading} from '../../../source/cluster/servers/postgres-reading.ts';
import {containerOwner} from '../../../source/docker/containers/owner.ts';
import {readDisk} from '../../../source/docker/data/container-disk.ts';
import {type PostgresWatch, watchPostgres} from '../../../source/postgres/postgres.ts';
import {parseAnswer} from '../../../source/postgres/reading.ts';
import {answerMark} from '../../../source/postgres/reading-query.ts';
import {nodeReading} from '../../../source/simulator/container-programs/node-reading.ts';
import {diskReading} from '../../../source/simulator/model/machines/disk-reading.ts';
import type {World} from '../../../source/simulator/model/world.ts';
import {settledWorld} from '../settled-world.ts';
import {containerHost} from './container-host.ts';
import {run, start, turns} from './run-program.ts';

const soon = {timeout: 60_000, interval: 5};
let world: World;

beforeEach(() => {
  world = settledWorld(3);
});

describe('the console on the simulated psql', () => {
  let watch: PostgresWatch | undefined;
  let samples: Sample<PostgresReading>[] = [];
  const open = (host: string, container: string) => {
    const connection = containerHost(world, host);
    watch = watchPostgres(
      {host: connection, docker: ['docker'], container, port: 5432, clock: {now: Date.now, random: () => 0}},
      sample => samples.push(sample),
    );
    return connection;
  };

  beforeEach(() => {
    samples = [];
  });
  afterEach(() => watch?.close());

  test.each([
    ['vm1', 'pg_node1'],
    ['vm2', 'pg_node2'],
  ])('reads the server of %s as it is', async (host, container) => {
    open(host, container);
    await vi.waitFor(() => expect(current(samples.at(-1))).toBeDefined(), soon);
    const view = world.postgres(host, container);
    if (!view.ok) throw new Error(view.error);
    const {port, catalog: _, sessions: _sessions, withoutIndex: _index, hangs, ...reading} = view.value;
    expect(current(samples.at(-1))).toEqual({
      ...withSilence(reading),
      ...(!reading.inRecovery && {
        work: expect.objectContaining({last: expect.objectContaining(reading.transactions ?? {})}),
      }),
      // Only a slot that nobody reads from can hold back more and more.
      slots: reading.slots.map(slot =>
        slot.active ? slot : {...slot, trend: [{at: expect.any(Number), bytes: slot.retainedBytes}]},
      ),
      commitsStalledSeconds: 0,
      flushedAgoSeconds: expect.any(Map),
      owedSeconds: expect.any(Map),
    });
    expect([hangs, port, reading.slots.length]).toEqual([false, 5432, 2]);
  });

  test('says when the server hangs, and reads again when it answers', async () => {
    open('vm2', 'pg_node2');
    await vi.waitFor(() => expect(current(samples.at(-1))).toBeDefined(), soon);
    world.faults.hang('pg_node2', true);
    await vi.waitFor(() => expect(problemOf(samples.at(-1))?.kind).toBe('timeout'), soon);
    world.faults.hang('pg_node2', false);
    // The psql that tries to connect gives up first.
    world.advance(140_000);
    watch?.refresh();
    await vi.waitFor(() => expect(current(samples.at(-1))).toBeDefined(), soon);
  });

  test('says when the server has stopped, and reads again when it is back', async () => {
    open('vm2', 'pg_node2');
    await vi.waitFor(() => expect(current(samples.at(-1))).toBeDefined(), soon);
    world.docker.stop('vm2', 'pg_node2');
    world.advance(2000);
    watch?.refresh();
    await vi.waitFor(() => expect(problemOf(samples.at(-1))?.kind).toBe('postgres-down'), soon);
    world.docker.start('vm2', 'pg_node2');
    world.advance(20_000);
    watch?.refresh();
    await vi.waitFor(() => expect(current(samples.at(-1))).toBeDefined(), soon);
  });

  test('reads how full its disk is', async () => {
    world.faults.fillDisk('vm1', 0.9);
    const disk = await readDisk(containerHost(world, 'vm1'), ['docker'], 'pg_node1');
    expect(disk).toEqual({ok: true, value: diskReading(world, 'vm1', 'pg_node1')});
    expect(disk.ok ? disk.value.filesystems.map(freePart) : []).toEqual([expect.closeTo(0.1)]);
    world.faults.fillDisk('vm1', 1);
    expect(await readDisk(containerHost(world, 'vm1'), ['docker'], 'pg_node1')).toMatchObject({
      value: {filesystems: [{freeBytes: 0}]},
    });
  });

  test('learns who owns PGDATA', async () => {
    const owner = await containerOwner(containerHost(world, 'vm1'), ['docker'], 'pg_node1');
    expect(owner).toEqual({ok: true, value: {user: undefined, pgdata: '/var/lib/postgres/pgaf'}});
  });

  test('agrees with the model in every reading of a day with faults', () => {
    world.faults.lag('pg_node3', 100, 'replay');
    world.faults.kill('pg_node1');
    for (let step = 0; step < 60; step += 1) {
      world.advance(977);
      if (step === 40) world.faults.start('pg_node1');
      for (const [host, container] of [
        ['vm1', 'pg_node1'],
        ['vm2', 'pg_node2'],
        ['vm3', 'pg_node3'],
      ] as const) {
        const view = world.postgres(host, container);
        if (!view.ok) continue;
        const {port, catalog: _, sessions: _sessions, withoutIndex: _index, hangs, ...reading} = view.value;
        expect(parseAnswer(`${answerMark} 7 ${JSON.stringify(nodeReading(view.value))}`)).toEqual({
          request: 7,
          reading: withSilence(reading),
        });
        expect([hangs, port, reading.slots.length]).toEqual([false, 5432, 2]);
      }
    }
  });
});

describe('simulated psql', () => {
  test('refuses as PostgreSQL does', async () => {
    expect(await run(world, ['psql', '-c', 'create role a'], {container: 'pg_node2'})).toEqual({
      status: 1,
      out: '',
      error: 'ERROR:  cannot execute CREATE ROLE in a read-only transaction\n',
    });
    expect(await run(world, ['psql', '-c', 'select 1'], {environment: {PGUSER: 'root'}})).toMatchObject({
      status: 2,
      error: expect.stringContaining('role "root" does not exist'),
    });
    expect(await run(world, ['psql', '-p', '5433', '-c', 'select 1'])).toMatchObject({
      status: 2,
      error: expect.stringContaining('/var/run/postgresql/.s.PGSQL.5433" failed: No such file or directory'),
    });
  });

  test('stops a script at its first error only with ON_ERROR_STOP', async () => {
    const input = 'select 1;\nnonsense;\nselect 1;\n';
    expect(await run(world, ['psql', '-At'], {input})).toMatchObject({status: 0, out: '1\n1\n'});
    expect(await run(world, ['psql', '-At', '-v', 'ON_ERROR_STOP=1'], {input})).toMatchObject({status: 3, out: '1\n'});
  });

  test('gives up on an isolated host after PGCONNECT_TIMEOUT of simulated time', async () => {
    world.faults.partition('vm2');
    const psql = start(world, ['psql', '-d', 'host=vm2', '-c', 'select 1'], {environment: {PGCONNECT_TIMEOUT: '5'}});
    world.advance(4000);
    await turns();
    expect(psql.status()).toBeUndefined();
    world.advance(2000);
    expect(await psql.ended).toBe(2);
    await turns();
    expect(psql.errors()).toContain('timeout expired');
  });
});

/** The simulated primary sends only WAL, so its standby's last message from it is the last one replayed. */
function withSilence<Reading extends {receiverStatus: string | undefined; replayAgeSeconds: number | undefined}>(
  reading: Reading,
) {
  return reading.receiverStatus === undefined
    ? reading
    : {...reading, receiverSilentSeconds: reading.replayAgeSeconds ?? 0};
}
