import {spawn} from 'node:child_process';
import {availableParallelism} from 'node:os';
import {beforeAll, expect, onTestFinished, test} from 'vitest';
import {median} from '../../bench/statistics.ts';
import type {LabServer} from '../../lab/lab.ts';
import {closeRobots} from '../../robot/driver/robot.ts';
import {twoPrimaries} from '../../soak/promises/of-history.ts';
import {commits, longestGap, nextCommit, startRoutedWriter} from '../cast/application.ts';
import {bootstrapOnce, importOnce} from '../cast/first-cluster.ts';
import {lab, minutes, pgaf} from '../cast/person.ts';
import {
  ask,
  missingRows,
  power,
  type Roles,
  untilOneWatcherLeads,
  untilReplayed,
  untilSettled,
} from '../cast/servers.ts';

// The default cluster, and an application with its own router. The times are printed and not asserted, because they depend on the machine.

beforeAll(async () => {
  await bootstrapOnce();
  await closeRobots();
  await importOnce();
  await untilReplayed((await untilSettled()).primary);
  await startRoutedWriter();
}, 30 * minutes);

/** Resolves with the time of the last answer that a client in the container of a node got before its PostgreSQL stopped. */
async function lastAnswerOf({host, container}: LabServer): Promise<number> {
  const ask = String.raw`printf '%s\n' 'select extract(epoch from clock_timestamp()) * 1000 \watch 0.1' | psql -XAtq -d postgres`;
  const {stdout} = await lab.dockerExec(host, container, ['sh', '-c', ask], {timeout: 5 * minutes});
  return Number(stdout.trim().split('\n').at(-1));
}

const faults = {
  'power cut': ({primary}: Roles) => power('off', primary),
  partition: ({primary}: Roles) => lab.fault('partition', primary.host),
  switchover: () => pgaf('switchover --yes'),
};

/** Returns the seconds without writes. */
async function play(fault: keyof typeof faults): Promise<number> {
  const roles = await untilSettled();
  await untilOneWatcherLeads();
  const lastAnswer = fault === 'partition' ? lastAnswerOf(roles.primary) : undefined;
  const {at: since} = await nextCommit();
  await faults[fault](roles);
  const {seconds, until, oldPrimary, newPrimary} = await longestGap(since);
  expect([oldPrimary, newPrimary]).toEqual([roles.primary.name, roles.standby.name]);
  const margin = lastAnswer && Math.round(until - (await lastAnswer)) / 1000;
  console.log(`${fault}: ${seconds} s${margin === undefined ? '' : `, the old primary stopped ${margin} s earlier`}`);
  if (margin !== undefined) expect(margin).toBeGreaterThan(0);
  await (fault === 'power cut' ? power('on', roles.primary) : lab.fault('heal'));
  expect(await missingRows((await untilSettled()).primary, [...commits])).toBe('0');
  expect(twoPrimaries(commits)).toEqual([]);
  return seconds;
}

test.each([
  [10, 'power cut'],
  [5, 'partition'],
  [5, 'switchover'],
] as const)(
  '%i times a %s: no row is lost, and the old primary stops first',
  {timeout: 60 * minutes},
  async (times, fault) => {
    const gaps: number[] = [];
    while (gaps.length < times) gaps.push(await play(fault));
    console.log(`${fault}: median ${median(gaps).toFixed(1)} s, maximum ${Math.max(...gaps).toFixed(1)} s`);
  },
);

/** Neither the monitor nor the lease may act during this trouble. */
async function expectNoFailover(trouble: (roles: Roles) => Promise<unknown>): Promise<void> {
  const roles = await untilSettled();
  const state = () =>
    ask(
      roles.primary,
      "select pg_postmaster_start_time(), pg_is_in_recovery(), current_setting('transaction_read_only')",
    );
  const before = await state();
  await trouble(roles);
  await nextCommit();
  expect(await untilSettled()).toEqual(roles);
  expect(await state()).toBe(before);
}

test("10 pauses of the primary's VM for 5 s stop no primary", {timeout: 20 * minutes}, async () => {
  for (let round = 0; round < 10; round += 1)
    await expectNoFailover(async ({primary}) => {
      // Its kernel would go on answering, so its packets are dropped too.
      const link = lab.hosts().find(({name}) => name === primary.host)?.address;
      const rule = `INPUT -d ${link} ! -i lo -j DROP`;
      const pause = `iptables -I ${rule}; kill -STOP -1; sleep 5; kill -CONT -1; iptables -D ${rule}`;
      expect(await lab.exec(primary.host, ['sh', '-ec', pause])).toMatchObject({exitCode: 0});
      // The application still writes when the lease would have ended.
      await nextCommit('router', Date.now() + 8000);
    });
});

test('10 minutes of saturated CPU stop no primary', {timeout: 20 * minutes}, async () => {
  // Each loop ends with its standard input, so that none outlives this process.
  const loops = Array.from({length: 2 * availableParallelism()}, () =>
    spawn('sh', ['-c', 'while :; do :; done & read -r _; kill $!'], {stdio: ['pipe', 'ignore', 'ignore']}),
  );
  onTestFinished(() => {
    for (const loop of loops) loop.stdin.end();
  });
  await expectNoFailover(async () => {
    for (let minute = 0; minute < 10; minute += 1) await nextCommit('router', Date.now() + minutes);
  });
});
