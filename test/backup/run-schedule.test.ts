import {afterEach, beforeEach, expect, onTestFinished, test, vi} from 'vitest';
import {runSchedule, type ScheduleTasks} from '../../source/backup/schedule/run-schedule.ts';
import type {StoredBackup} from '../../source/backup/stored-backup.ts';
import {cronMistake, cronTimes, isTimeZone} from '../../source/config/cron.ts';
import {bad, good} from '../../source/outcome/outcome.ts';
import {description, failedTestRestore, passedTestRestore} from './description.ts';

const [minute, hour] = [60_000, 3_600_000];
beforeEach(() => void vi.useFakeTimers({now: Date.parse('2026-01-15T12:00Z')}));
afterEach(() => void vi.useRealTimers());

const clock = () => new Date().toISOString().slice(8, 16);

function backupAt(time: number, isVerified = true): StoredBackup {
  const at = new Date(time).toISOString();
  const times = {startedAt: at, endedAt: at, verifiedAt: isVerified ? at : null};
  return {name: at.slice(8, 16), folder: '', description: {...description, ...times}};
}

/** A schedule for every night at 02:30. `done` lists its work, and `told` every change of an alarm. */
function start(stored: StoredBackup[], change: (usual: ScheduleTasks) => Partial<ScheduleTasks> = () => ({})) {
  const [done, told]: [string[], string[]] = [[], []];
  const alarms = new Map<string, string | undefined>();
  const closing = new AbortController();
  const usual: ScheduleTasks = {
    ...{nextBackup: cronTimes('30 2 * * *', 'UTC'), nextTestRestore: undefined, signal: closing.signal},
    list: async () => stored,
    async take(isExtra) {
      done.push(`${clock()} ${isExtra ? 'extra' : 'take'}`);
      const taken = backupAt(Date.now());
      stored.unshift(taken);
      return good(taken);
    },
    async tryOut(backup) {
      done.push(`${clock()} try`);
      backup.trial = {...passedTestRestore, triedAt: new Date().toISOString()};
      return good(undefined);
    },
    deleteOld: async () => void done.push('delete'),
    alarm(topic, problem) {
      if (alarms.get(topic) !== problem?.message) told.push(`${clock()} ${problem?.message ?? `${topic} works`}`);
      alarms.set(topic, problem?.message);
    },
    log: () => undefined,
    now: Date.now,
    sleep: (milliseconds, signal) =>
      new Promise(resolve => {
        const end = () => {
          clearTimeout(timer);
          signal.removeEventListener('abort', end);
          resolve();
        };
        const timer = setTimeout(end, milliseconds);
        signal.addEventListener('abort', end);
      }),
  };
  void runSchedule({...usual, ...change(usual)});
  onTestFinished(() => closing.abort());
  return {done, told};
}

const lastNight = () => backupAt(Date.parse('2026-01-15T02:30Z'));

test('the schedule takes a backup every night, without an alert', async () => {
  const {done, told} = start([lastNight()]);
  await vi.advanceTimersByTimeAsync(48 * hour);
  expect([done, told]).toEqual([['16T02:30 take', 'delete', '17T02:30 take', 'delete'], []]);
});

test('a cluster without a backup gets one at once, and its test restore comes before any deletion', async () => {
  const {done, told} = start([], () => ({nextTestRestore: cronTimes('0 4 * * sat', 'UTC')}));
  await vi.advanceTimersByTimeAsync(48 * hour);
  expect(done.join()).toBe(
    '15T12:00 take,15T12:00 try,delete,16T02:30 take,delete,17T02:30 take,delete,17T04:00 try,delete',
  );
  expect(told).toEqual([]);
});

test('a backup is taken early when undo is about to end, but only once an hour', async () => {
  const {done, told} = start([lastNight()], () => ({isUndoEnding: () => true}));
  await vi.advanceTimersByTimeAsync(2.5 * hour);
  expect([done.filter(each => each !== 'delete').map(each => each.replace(/:\d\d/, '')), told]).toEqual([
    ['15T12 extra', '15T13 extra', '15T14 extra'],
    [],
  ]);
});

test('a schedule that begins three nights after the last backup takes one, and has missed none', async () => {
  const {done, told} = start([backupAt(Date.parse('2026-01-12T02:30Z'))]);
  await vi.advanceTimersByTimeAsync(hour);
  expect([done, told]).toEqual([['15T12:00 take', 'delete'], []]);
});

test('three nights on a suspended machine give one alert and one backup', async () => {
  const {done, told} = start([lastNight()]);
  await vi.advanceTimersByTimeAsync(0);
  vi.setSystemTime(Date.parse('2026-01-18T12:00Z'));
  await vi.advanceTimersByTimeAsync(hour);
  expect(done).toEqual(['18T12:01 take', 'delete']);
  expect(told).toEqual([
    '18T12:01 the backup that was due at 2026-01-16 02:30 UTC was missed',
    '18T12:01 backup works',
  ]);
});

test('a backup from the future does not put off the next one', async () => {
  const {done} = start([backupAt(Date.parse('2036-01-01')), lastNight()]);
  await vi.advanceTimersByTimeAsync(24 * hour);
  expect(done).toEqual(['16T02:30 take', 'delete']);
});

test('a failing backup raises one alert a day, is retried with back-off, and deletes nothing', async () => {
  const attempts: string[] = [];
  const {done, told} = start([lastNight()], ({take}) => ({
    take: async isExtra => (attempts.push(clock()) < 10 ? bad('internal', 'the disk is full') : take(isExtra)),
  }));
  await vi.advanceTimersByTimeAsync(48 * hour);
  expect(attempts.join(' ')).toBe(
    '16T02:30 16T02:30 16T02:35 16T03:05 16T05:05 16T11:05 16T17:05 16T23:05 17T02:30 17T08:30',
  );
  expect(done).toEqual(['17T08:30 take', 'delete']);
  expect(told).toEqual([
    '16T02:30 the backup failed on 2026-01-16: the disk is full',
    '17T02:30 the backup failed on 2026-01-17: the disk is full',
    '17T08:30 backup works',
  ]);
});

test.each([
  [1, 0],
  [2, 2],
])('a backup that switchovers interrupt %d times is retried, with %d alerts', async (failures, messages) => {
  let attempts = 0;
  const {done, told} = start([], ({take}) => ({
    take: async isExtra =>
      ++attempts <= failures ? {...bad('closed', 'the primary changed'), isChanging: true} : take(isExtra),
  }));
  await vi.advanceTimersByTimeAsync(hour);
  expect([done.length, told.length]).toEqual([2, messages]);
});

test('a failed test restore raises an alert, and the next backup is tested at once', async () => {
  const {done, told} = start([{...lastNight(), trial: failedTestRestore}]);
  await vi.advanceTimersByTimeAsync(24 * hour);
  expect(done).toEqual(['16T02:30 take', '16T02:30 try', 'delete']);
  expect(told).toEqual([
    '15T12:00 the backup 15T02:30 has failed its test restore: base.tar has changed',
    '16T02:30 trial works',
  ]);
});

test('a backup that could not be verified is tested until that works, and is not taken again', async () => {
  const {done, told} = start([backupAt(Date.now() - minute, false)], ({tryOut}) => ({
    tryOut: async backup => (clock() < '15T12:20' ? bad('command-failed', 'vm2 has no room') : tryOut(backup)),
  }));
  await vi.advanceTimersByTimeAsync(2 * hour);
  expect(done).toEqual(['15T12:35 try', 'delete']);
  expect(told).toEqual([
    '15T12:00 the newest backup could not be tested on 2026-01-15: vm2 has no room',
    '15T12:35 trial works',
  ]);
});

test('nothing is deleted while a test restore is due and cannot run', async () => {
  const diskSpaceAt = Date.now() + 48 * hour;
  const {done} = start([lastNight()], usual => ({
    nextTestRestore: cronTimes('0 4 * * sat', 'UTC'),
    tryOut: async backup =>
      Date.now() > diskSpaceAt ? usual.tryOut(backup) : bad('command-failed', 'no host has room'),
  }));
  await vi.advanceTimersByTimeAsync(48 * hour);
  expect(done).toEqual(['16T02:30 take', '17T02:30 take']);
  await vi.advanceTimersByTimeAsync(7 * hour);
  expect(done.slice(2)).toEqual([expect.stringMatching(/ try$/), 'delete']);
});

test('a test restore from the future does not put off the next one', async () => {
  const tried = {...lastNight(), trial: {...passedTestRestore, triedAt: '2027-01-01T00:00:00.000Z'}};
  const {done} = start([tried], () => ({nextTestRestore: cronTimes('0 4 * * sat', 'UTC')}));
  await vi.advanceTimersByTimeAsync(hour);
  expect(done).toEqual(['15T12:00 try', 'delete']);
});

test('a backup that hangs until the next one is due raises an alert', async () => {
  const {told} = start([lastNight()], () => ({take: () => new Promise(() => undefined)}));
  await vi.advanceTimersByTimeAsync(48 * hour);
  expect(told).toEqual(['17T02:45 a backup was missed: the backup that began at 2026-01-16 02:30 UTC still runs']);
});

test('a folder that cannot be listed does not cause one backup after another', async () => {
  const {done} = start([], () => ({list: async () => []}));
  await vi.advanceTimersByTimeAsync(24 * hour);
  expect(done).toEqual(['15T12:00 take', '16T02:30 take']);
});

test.each([
  ['the night without 02:30', '2026-03-28T12:00Z', ['2026-03-29T01:00', '2026-03-30T00:30']],
  ['the night that has 02:30 twice', '2026-10-24T12:00Z', ['2026-10-25T00:30', '2026-10-26T01:30']],
])('a schedule in a time zone runs once in %s', (_what, from, expected) => {
  const next = cronTimes('30 2 * * *', 'Europe/Berlin');
  const first = next(Date.parse(from));
  expect([first, next(first)].map(time => new Date(time).toISOString().slice(0, 16))).toEqual(expected);
});

test.each([
  ['30 2 * * *', undefined],
  ['@weekly', undefined],
  ['nightly', 'it needs five fields'],
  ['02:30', 'it needs five fields'],
  ['* * * * * *', 'it needs five fields'],
  ['0 25 * * *', 'Invalid value for hour: 25'],
  ['0 0 30 2 *', 'this day never comes'],
])('the invalid schedule %s is refused: %s', (line, mistake) => {
  expect(cronMistake(line)).toBe(mistake);
});

test('an unknown time zone is refused', () => {
  expect(['UTC', 'Asia/Kolkata', 'Europe/Bonn'].map(isTimeZone)).toEqual([true, true, false]);
});

test('a backup from before a restore is followed by a new one at once', async () => {
  const restoredAt = Date.now() - minute;
  const {done, told} = start([lastNight()], () => ({dataSince: () => restoredAt}));
  await vi.advanceTimersByTimeAsync(hour);
  expect([done, told]).toEqual([['15T12:00 take', 'delete'], []]);
});

test.each([
  ['is followed by one from another node', {}, ['15T12:00 take', '15T12:00 try', 'delete']],
  ['is not repeated if it was the second node', {damagedNodes: [{node: 'pg_node3', at: 0, reason: ''}]}, []],
])('a copy of damaged data is reported, and %s', async (_what, more, expected) => {
  const last = lastNight();
  const testRestore = {
    result: 'failed',
    triedAt: last.description.endedAt,
    reason: 'damage',
    isOfSource: true,
  } as const;
  const {done, told} = start([{...last, description: {...last.description, ...more}, trial: testRestore}]);
  await vi.advanceTimersByTimeAsync(hour);
  expect([done, told[0]]).toEqual([expected, expect.stringContaining('has failed its test restore: damage')]);
});

test('an undo without WAL is reported once on a busy day, and not for a moment', async () => {
  const began = Date.now();
  const isLost = (minutes: number) => minutes < 2 || (minutes > 30 && minutes < 180 && minutes % 60 > 30);
  const {told} = start([lastNight()], () => ({lacksUndo: () => isLost((Date.now() - began) / minute)}));
  await vi.advanceTimersByTimeAsync(6 * hour);
  expect(told).toEqual([expect.stringMatching(/^15T12:36 undo has only the tables/), '15T17:00 undo works']);
});

test('a request ends the pause after a failed backup', async () => {
  const repairedAt = Date.now() + hour;
  const isRepaired = () => Date.now() > repairedAt;
  const {done, told} = start([], usual => ({
    take: async isExtra => (isRepaired() ? usual.take(isExtra) : bad('command-failed', 'the disk is full')),
    isRequested: async () => isRepaired() && done.length === 0,
  }));
  await vi.advanceTimersByTimeAsync(hour + 10_000);
  expect([done, told.at(-1)]).toEqual([['15T13:00 take', 'delete'], '15T13:00 backup works']);
});

test('a requested backup that fails is not reported as working', async () => {
  let requests = 1;
  const {told} = start([lastNight()], () => ({
    take: async () => bad('command-failed', 'the disk is full'),
    isRequested: async () => requests-- > 0,
  }));
  await vi.advanceTimersByTimeAsync(hour);
  expect(told.join()).toContain('the disk is full');
  expect(told.join()).not.toContain('backup works');
});
