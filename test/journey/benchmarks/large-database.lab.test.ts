import {statfsSync} from 'node:fs';
import {beforeAll, expect} from 'vitest';
import {run} from '../../lab/command.ts';
import {giveDisks} from '../../lab/machines/own-disks.ts';
import {waitUntil} from '../../lab/wait.ts';
import {longestGap} from '../cast/application.ts';
import {scheduleBackup, untilBackedUp} from '../cast/backups.ts';
import {chapter} from '../cast/chapter.ts';
import {lab, minutes, output, pgaf} from '../cast/person.ts';
import {ask, type Roles, untilReplayed, whileHastening} from '../cast/servers.ts';

/** Three nodes, the two copies of an undo, the backups and the WAL need this many times the data, with a reserve. */
const timesTheData = 9.5;

async function growTo(gigabytes: number, {primary}: Roles): Promise<number> {
  const size = async () => Number(await ask(primary, "select pg_database_size('orders') / 1e9"));
  await ask(primary, 'create table if not exists ballast (id bigserial primary key, body text)');
  while ((await size()) < gigabytes) {
    const rows = 'select repeat(md5(random()::text), 6) || gen_random_uuid() from generate_series(1, 1000000)';
    expect(await ask(primary, `insert into ballast (body) ${rows}`)).toBe('');
    await untilReplayed(primary);
  }
  await ask(primary, 'vacuum ballast; checkpoint');
  await untilReplayed(primary);
  return size();
}

/** The age in seconds and the resident megabytes of each pgaf, except for the console. */
async function processes(): Promise<readonly {age: number; megabytes: number}[]> {
  const {stdout} = await run(['ps', '-C', 'pgaf', '-o', 'tty=,etimes=,rss=']);
  return [...stdout.matchAll(/^\? +(\d+) +(\d+)$/gm)].map(([, age, rss]) => ({
    age: Number(age),
    megabytes: Number(rss) / 1024,
  }));
}

/** Prints the time of a step, the most memory of its command and of a watcher, and the application's longest wait. */
async function measure(step: string, work: () => Promise<unknown>): Promise<void> {
  // The disks are sparse files.
  for (const {host} of lab.nodes) await lab.exec(host, ['fstrim', '/var/lib/docker']);
  const since = Date.now();
  let seconds = 0;
  const most = {command: 0, watcher: 0};
  const sample = async () => {
    for (const {age, megabytes} of await processes()) {
      const kind = age <= (Date.now() - since) / 1000 + 1 ? 'command' : 'watcher';
      most[kind] = Math.max(most[kind], Math.round(megabytes));
    }
    return seconds > 0;
  };
  const timed = work().finally(() => {
    seconds = (Date.now() - since) / 1000;
  });
  await Promise.all([timed, waitUntil(`${step} ends`, 40 * minutes, sample, 2000)]);
  expect(most.watcher).toBeGreaterThan(0);
  const gap = await longestGap(since);
  console.log(`${step}: ${seconds.toFixed(0)} s, MB of ${JSON.stringify(most)}, a write waited ${gap.seconds} s`);
}

async function play(roles: Roles): Promise<void> {
  const {primary, standby} = roles;
  const {bavail, bsize} = statfsSync(lab.directory);
  const largest = Math.min(10, (bavail * bsize) / 1e9 / timesTheData);
  await output('rm -rf .local/share/pgaf/backups');
  for (const wanted of [1, largest]) {
    const size = `${(await growTo(wanted, roles)).toFixed(1)} GB`;
    const after = await scheduleBackup();
    await measure(`${size}, backup on all VMs`, async () => {
      const {startedAt, verifiedAt} = await untilBackedUp(after, 30 * minutes);
      console.log(`${size}, verified after ${(Date.parse(verifiedAt) - Date.parse(startedAt)) / 1000} s`);
    });
    await measure(`${size}, test restore`, () => pgaf('backup try'));
    const at = new Date().toISOString();
    await ask(primary, 'delete from customer where id > 10000');
    await measure(`${size}, undo`, () => pgaf(`undo --at ${at} --database orders --table customer --yes`));
    expect(await ask(primary, 'select count(*) from customer')).toBe('50000');
    await measure(`${size}, reclone`, () => whileHastening(primary, pgaf(`reclone ${standby.name} --yes`)));
  }
  await ask(primary, 'drop table ballast');
}

// This restarts the laptop too, so it comes before the application starts.
beforeAll(() => giveDisks(lab, '64G'), 10 * minutes);

chapter('backup, test restore, undo and reclone beside a writer, with 1 GB and with the most that fits', play, {
  timeout: 80 * minutes,
});
