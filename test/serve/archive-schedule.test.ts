import {expect, test, vi} from 'vitest';
import {bad, good} from '../../source/outcome/outcome.ts';
import {archiveStore} from '../../source/serve/archive-schedule.ts';
import {clusterOf} from '../bootstrap/fixtures.ts';

const minute = 60_000;

/** The store of an archive with one backup, which no node can read for some minutes. */
function storeAfter(minutes: number) {
  let now = 0;
  const connected = vi
    .fn()
    .mockImplementation(async () =>
      now < minutes * minute ? bad('postgres-down', 'no PostgreSQL answers') : good({backups: [{label: 'old', at: 0}]}),
    );
  const sleep = async (milliseconds: number) => {
    now += milliseconds;
  };
  const times = {log: () => undefined, now: () => now, sleep, signal: new AbortController().signal};
  return {...archiveStore(clusterOf({}), connected, times), sleep};
}

test('an archive that cannot be read during a failover does not count as empty', async () => {
  expect(await storeAfter(3).list()).toMatchObject([{name: 'old'}]);
});

test('an archive that stays unreadable lets the schedule try a backup, until it can be read', async () => {
  const {list, sleep} = storeAfter(20);
  expect(await list()).toEqual([]);
  await sleep(10 * minute);
  expect(await list()).toMatchObject([{name: 'old'}]);
});
