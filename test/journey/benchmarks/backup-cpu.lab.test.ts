import {cpus} from 'node:os';
import {setTimeout as sleep} from 'node:timers/promises';
import {expect, test} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {closeRobots} from '../../robot/driver/robot.ts';
import {bootstrapOnce} from '../cast/first-cluster.ts';
import {lab, minutes, pgaf} from '../cast/person.ts';
import {ask, untilSettled} from '../cast/servers.ts';

const native = `cd "$(mktemp -d -p ~)" && trap 'rm -r "$PWD"' EXIT
  pg_basebackup --pgdata=. --format=tar --wal-method=fetch --checkpoint=fast --compress=zstd:1
  mkdir data && tar -xf base.tar.zst -C data && pg_verifybackup --quiet --manifest-path=backup_manifest data`;

async function inNode({host, container, port}: LabServer, script: string): Promise<void> {
  const argv = ['env', `PGPORT=${port}`, 'sh', '-ec', script];
  expect(await lab.dockerExec(host, container, argv, {timeout: 15 * minutes})).toMatchObject({exitCode: 0});
}

/** The CPU time of the whole machine, so that SSH and Docker count too. */
async function costOf(work: () => Promise<unknown>): Promise<{cpuSeconds: number; seconds: number}> {
  const busyMs = () => cpus().reduce((sum, {times: {user, nice, sys}}) => sum + user + nice + sys, 0);
  const [before, startedAt] = [busyMs(), Date.now()];
  await work();
  return {cpuSeconds: (busyMs() - before) / 1000, seconds: (Date.now() - startedAt) / 1000};
}

test('the CPU time of a verified backup, beside the native programs', {timeout: 45 * minutes}, async () => {
  await bootstrapOnce();
  await closeRobots();
  const {primary, standby} = await untilSettled();
  // Their extra backups would run beside the measurement.
  const watchers = (verb: string) =>
    Promise.all(lab.nodes.map(({host}) => lab.exec(host, ['docker', verb, 'orders_watcher'])));
  await watchers('stop');
  try {
    const rows = 'select id, repeat(md5(id::text), 6) || gen_random_uuid() as body from generate_series(1, 3000000) id';
    expect(await ask(primary, `create table ballast with (autovacuum_enabled = off) as ${rows}; checkpoint`)).toBe('');
    const end = await ask(primary, 'select pg_current_wal_lsn()');
    for (const node of lab.nodes.filter(each => each !== primary))
      await expect
        .poll(() => ask(node, `select pg_last_wal_replay_lsn() >= '${end}'; checkpoint`), {interval: 1000})
        .toBe('t');
    // The sample of the idle cluster's CPU use, which is subtracted below.
    const idle = await costOf(() => sleep(20_000));
    const cpuOf = async (work: () => Promise<unknown>) => {
      const {cpuSeconds, seconds} = await costOf(work);
      return cpuSeconds - (seconds * idle.cpuSeconds) / idle.seconds;
    };
    const size = await ask(primary, 'select pg_size_pretty(sum(pg_database_size(oid))) from pg_database');
    for (const round of [1, 2, 3]) {
      const theirs = await cpuOf(() => inNode(standby, native));
      const own = await cpuOf(async () => expect(await pgaf('backup measured')).toMatch(/pg_verifybackup/));
      console.log(
        `${size}, round ${round}: pgaf ${own.toFixed(1)} s, native ${theirs.toFixed(1)} s, ratio ${(own / theirs).toFixed(2)}`,
      );
    }
  } finally {
    await ask(primary, 'drop table ballast');
    await watchers('start');
  }
});
