import {cpus} from 'node:os';
import {setTimeout as sleep} from 'node:timers/promises';
import {expect, onTestFinished, test} from 'vitest';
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

/** Records the CPU time of the whole machine, so that SSH and Docker count too. The returned function gives the seconds between two times. */
function recordCpu(): (from: number, until: number) => number {
  const samples: {at: number; busyMs: number}[] = [];
  const busyMs = () => cpus().reduce((sum, {times: {user, nice, sys}}) => sum + user + nice + sys, 0);
  const timer = setInterval(() => samples.push({at: Date.now(), busyMs: busyMs()}), 100);
  onTestFinished(() => clearInterval(timer));
  const busyAt = (time: number) => samples.find(({at}) => at >= time)?.busyMs ?? busyMs();
  return (from, until) => (busyAt(until) - busyAt(from)) / 1000;
}

/** All that the laptop has sent and received. */
async function laptopMegabytes(): Promise<number> {
  return Number(await output("awk '$1 ~ /^eth/ { sum += $2 + $10 } END { print sum / 1e6 }' /proc/net/dev"));
}

test('the CPU time of a verified backup, and the traffic of an undo', {timeout: 45 * minutes}, async () => {
  await bootstrapOnce();
  await closeRobots();
  const {primary, standby} = await untilSettled();
  onTestFinished(async () => void (await ask(primary, 'drop table ballast, precious')));
  const rows = 'select id, repeat(md5(id::text), 6) || gen_random_uuid() as body from generate_series(1, 3000000) id';
  const tables = `create table ballast with (autovacuum_enabled = off) as ${rows};
    create table precious as select generate_series(1, 1000) as id; checkpoint`;
  expect(await ask(primary, tables)).toBe('');
  await untilReplayed(primary);
  console.log(await ask(primary, 'select pg_size_pretty(sum(pg_database_size(oid))) from pg_database'));

  const cpuBetween = recordCpu();
  const idleMs = 20_000;
  // The first change of the schedule may also copy a newer pgaf to the VMs.
  await scheduleBackup(new Date(Date.now() + 600 * minutes));
  const due = Math.ceil((Date.now() + 1.5 * minutes) / minutes) * minutes;
  const after = await scheduleBackup(new Date(due));
  expect(Date.now(), 'the idle time begins after `apply`').toBeLessThan(due - idleMs);
  await sleep(due - Date.now());
  // The idle cluster's share is subtracted from each figure.
  const idle = cpuBetween(due - idleMs, due) / idleMs;
  const cost = (from: number, until = Date.now()) => cpuBetween(from, until) - idle * (until - from);
  const {files, verifiedAt} = await untilBackedUp(after);
  const scheduled = cost(due, Date.parse(verifiedAt));

  const at = new Date().toISOString();
  await ask(primary, 'delete from precious');
  const before = await laptopMegabytes();
  await pgaf(`undo --at ${at} --database orders --table precious --yes`);
  const moved = (await laptopMegabytes()) - before;
  expect(await ask(primary, 'select count(*) from precious')).toBe('1000');
  console.log(`undo from a backup of ${(files[0].bytes / 1e6).toFixed(0)} MB: ${moved.toFixed(1)} MB over the laptop`);

  const costOf = async (work: () => Promise<unknown>) => {
    const from = Date.now();
    await work();
    return cost(from);
  };
  const natives = [];
  for (let round = 0; round < 3; round += 1) natives.push(await costOf(() => inNode(standby, native)));
  const median = natives.toSorted((one, other) => one - other)[1] ?? 0;
  const toLaptop = await costOf(async () => expect(await pgaf('backup measured')).toMatch(/pg_verifybackup/));
  await output('rm -r measured');
  console.log(`native programs: ${natives.map(each => each.toFixed(1)).join(', ')} s`);
  for (const [name, seconds] of Object.entries({scheduled, 'to the laptop': toLaptop}))
    console.log(`${name}: ${seconds.toFixed(1)} s, ${(seconds / median).toFixed(2)} times the median`);
});
