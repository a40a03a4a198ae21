import {cpus} from 'node:os';
import {setTimeout as sleep} from 'node:timers/promises';
import {expect, test} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {closeRobots} from '../../robot/driver/robot.ts';
import {scheduleBackup, untilBackedUp} from '../cast/backups.ts';
import {bootstrapOnce} from '../cast/first-cluster.ts';
import {lab, minutes, output, pgaf} from '../cast/person.ts';
import {ask, untilReplayed, untilSettled} from '../cast/servers.ts';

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

/** All that the laptop has sent and received. */
async function laptopMegabytes(): Promise<number> {
  return Number(await output("awk '$1 ~ /^eth/ { sum += $2 + $10 } END { print sum / 1e6 }' /proc/net/dev"));
}

test('the CPU time of a verified backup, and the traffic of an undo', {timeout: 45 * minutes}, async () => {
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
    await untilReplayed(primary);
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

    await watchers('start');
    await ask(primary, 'create table precious as select generate_series(1, 1000) as id');
    await output('rm -r measured');
    const {files} = await untilBackedUp(await scheduleBackup());
    const at = new Date().toISOString();
    await ask(primary, 'delete from precious');
    const before = await laptopMegabytes();
    await pgaf(`undo --at ${at} --database orders --table precious --yes`);
    const moved = (await laptopMegabytes()) - before;
    expect(await ask(primary, 'select count(*) from precious; drop table precious')).toBe('1000');
    console.log(
      `undo from a backup of ${(files[0].bytes / 1e6).toFixed(0)} MB: ${moved.toFixed(1)} MB to and from the laptop`,
    );
  } finally {
    await ask(primary, 'drop table ballast');
    await watchers('start');
  }
});
