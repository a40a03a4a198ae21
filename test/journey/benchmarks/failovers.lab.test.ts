import {beforeAll, expect, test} from 'vitest';
import {median} from '../../bench/statistics.ts';
import type {LabServer} from '../../lab/lab.ts';
import {closeRobots} from '../../robot/driver/robot.ts';
import {twoPrimaries} from '../../soak/promises/of-history.ts';
import {commits, longestGap, nextCommit, startRoutedWriter} from '../cast/application.ts';
import {bootstrapOnce, importOnce} from '../cast/first-cluster.ts';
import {lab, minutes, pgaf} from '../cast/person.ts';
import {missingRows, power, type Roles, untilOneWatcherLeads, untilReplayed, untilSettled} from '../cast/servers.ts';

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
