import {execFileSync} from 'node:child_process';
import * as fc from 'fast-check';
import {afterEach, beforeEach, describe, expect, test, vi} from 'vitest';
import {lsnAt} from '../../source/cluster/lsn.ts';
import {lossLines} from '../../source/commands/undo/undo-text.ts';
import {enteredTime} from '../../source/config/entered-time.ts';
import {dayAndTime} from '../../source/console/local-time.ts';
import {parseTime, timeOf} from '../../source/text/parse-time.ts';
import {formatTime, zonedText} from '../../source/text/time-text.ts';
import {utcText} from '../../source/text/utc-text.ts';
import {machineZone, utc} from '../../source/text/zone.ts';
import {clockTime, dayTime} from '../../source/triage/time-text.ts';

/** A Sunday, at 14:35 in Berlin. */
const now = Date.parse('2026-12-20T13:35:00Z');
const read = (text: string) => {
  const moment = parseTime(text, now, machineZone);
  return 'at' in moment ? new Date(moment.at).toISOString().replace('.000', '') : moment.mistake;
};

beforeEach(() => void vi.stubEnv('TZ', 'Europe/Berlin'));
afterEach(() => void vi.unstubAllEnvs());

test.each([
  ['2026-12-20T13:10:00Z', ['14:10', '2026-12-20 14:10', '2026-12-20T14:10', '12-20 14:10', 'today at 14:10', '25m']],
  ['2026-12-20T13:10:00Z', ['2:10 PM', '2:10p.m.', '20.12.2026 14:10', '20 Dec 14:10', 'December 20, 2026 at 2:10 PM']],
  [
    '2026-12-20T13:10:00Z',
    ['13:10Z', '14:10 (CET)', '2026-12-20 14:10 (CET)', '14:10+01', '8:10 AM EST', '14:10 GMT+1'],
  ],
  ['2026-12-20T13:10:00Z', ['18:40 Asia/Kolkata', '2026-12-20T131000Z', ' "2026-12-20  14:10" ', '2026/12/20 14:10']],
  ['2026-12-20T13:25:00Z', ['10 minutes ago', '10 min', '10m ago', '600s', '9 minutes and 60 seconds ago']],
  ['2026-12-20T12:35:00Z', ['an hour ago', '1h', '0.5h30m']],
  ['2026-12-19T13:00:00Z', ['yesterday 14:00', '14:00 yesterday', 'Yesterday, 2pm', 'Sat, 19 Dec 2026 13:00:00 GMT']],
  ['2026-12-19T21:30:00Z', ['22:30', '16:30 -05']],
  ['2026-12-19T23:00:00Z', ['2026-12-20', 'today', '12:00 AM', '2026-12-19 24:00', '2026-12-20+01:00']],
  ['2025-12-31T09:00:00Z', ['12-31 10:00']],
  ['2024-02-29T09:00:00Z', ['2024-02-29 10:00']],
  ['2026-10-25T00:30:00Z', ['2026-10-25 02:30 CEST']],
  ['2026-10-25T01:30:00Z', ['2026-10-25 02:30 CET', '2026-10-25 02:30+01']],
  [
    '2026-12-20T13:10:05.123Z',
    [
      '2026-12-20 14:10:05.123 CET [4711] LOG:  statement: drop table orders; -- at 15:00',
      '2026-12-20 13:10:05.123 UTC:10.0.0.5(4711):shop@shop:[7]:ERROR:  no',
      '2026-12-20 14:10:05.123999+01',
      '2026-12-20 13:10:05.123Z pg_node1 postgres LOG checkpoint starting',
    ],
  ],
])('in Berlin, %s is written %j', (moment, texts) => {
  expect(texts.map(read)).toEqual(texts.map(() => moment));
});

test.each([
  [
    'is not a time',
    ['', '15', '25:00', '24:30', '14:60', '13:10 PM', '12-20', '01/02/2026 10:00', '2M', '1 month ago'],
  ],
  ['is not a time', ['14:10 tomorrow', '14:10-15:10:20', '2026-12-20 14:10:05 [7] LOG:', '2026-12-20 14:10 UTC or so']],
  [
    'is on a day that does not exist',
    ['2026-02-30 10:00', '2026-02-30 10:00 PM', '2026-13-01', 'Mon 20 Dec 2026 10:00'],
  ],
  [
    'has a zone that is not clear',
    ['14:10 XYZ', '14:10 IST', '14:10 Europe/Atlantis', '14:10 +25', '2026-07-01 14:10 CET'],
  ],
  ['did not exist', ['2026-03-29 02:30']],
  ['came twice', ['2026-10-25 02:30']],
])('a time that %s is refused: %j', (mistake, texts) => {
  expect(texts.map(read)).toEqual(texts.map(() => expect.stringContaining(mistake)));
});

test('a time without a zone is in the zone that the caller names', () => {
  expect(timeOf('12-20 13:10', now, utc)).toBe(Date.parse('2026-12-20T13:10Z'));
});

test('a moment is shown in both zones and as an age', () => {
  expect(enteredTime('--at', '12:05', now)).toMatchObject({
    value: {shown: '2026-12-20 12:05:00+01 (2026-12-20 11:05:00 UTC, 2 h 30 min ago)'},
  });
  expect(formatTime(now + 600_000, now, utc)).toBe('2026-12-20 13:45:00 UTC (in 10 min)');
});

test('no text is read as an invalid time, or throws', async () => {
  const unit = fc.constantFrom(...'0129-:T +Zm./', '2026-', 'pm', 'Dec', 'ago', '99999999w', 'CET', 'Asia/');
  await fc.assert(
    fc.property(fc.string({unit}), text => {
      expect(JSON.stringify(enteredTime('--at', text, now))).not.toMatch(/NaN|null/);
    }),
    {numRuns: 2000},
  );
});

const seconds = fc.integer({min: 1.4e9, max: 2.1e9});

describe.each([
  'UTC',
  'Europe/Berlin',
  'Europe/London',
  'America/New_York',
  'America/Sao_Paulo',
  'Asia/Kolkata',
  'Asia/Shanghai',
  'Australia/Lord_Howe',
])('on a machine in %s', zone => {
  beforeEach(() => void vi.stubEnv('TZ', zone));

  test.skipIf(process.platform !== 'linux')('what GNU date prints for a moment is read as that moment', async () => {
    const moments = await fc.sample(seconds, {numRuns: 200});
    const zoned = ['%F %T %Z [7] LOG:  x', '%FT%T%:z', '%a %b %e %T %Z %Y', '%a, %d %b %Y %T %z', `%F %T ${zone}`];
    for (const format of [...zoned, '%F %T', '%B %-d, %Y %-I:%M:%S %p', '%d.%m.%Y %T', '%b %e %T', '%T']) {
      const input = moments.map(at => `@${at}\n`).join('');
      const env = {TZ: zone, LC_ALL: 'C', PATH: process.env.PATH};
      const printed = execFileSync('date', ['-f', '-', `+${format}`], {input, env, encoding: 'utf8'}).split('\n');
      const wrong = moments.flatMap((at, index) => {
        const moment = parseTime(printed[index] ?? '', (at + 3600) * 1000, machineZone);
        const isRight =
          'at' in moment ? moment.at === at * 1000 : !/%:?[zZ]/.test(format) && /twice/.test(moment.mistake);
        return isRight ? [] : [[printed[index], moment]];
      });
      expect(wrong).toEqual([]);
    }
  });

  test('a time that pgaf has printed means the same moment, also without its day', async () => {
    const lsn = lsnAt(1n);
    if (lsn === undefined) throw new Error('1 is a position');
    await fc.assert(
      fc.property(seconds, fc.integer({min: 0, max: 80_000}), (second, age) => {
        const [at, later] = [second * 1000, (second + age) * 1000];
        const commits = [{transactions: [7], at, lsn, whole: lsn, changes: [], additions: []}] as const;
        const loss = {transaction: 7, at, lsn, database: 'shop', commits, changes: [], alike: 0};
        const [, row = ''] = lossLines(
          {
            since: at,
            listedSince: at,
            tables: [],
            harmless: [],
            history: {files: [], running: [], schemaCommits: []},
            losses: [loss],
            doubt: undefined,
          },
          machineZone,
        );
        const [, day, time = ''] = row.trim().split(/ +/);
        const printed = [utcText(at), dayTime(at), zonedText(at, machineZone), formatTime(at, later, machineZone)];
        for (const text of [...printed, `${day} ${time}`, time, clockTime(at), new Date(at).toISOString()])
          expect([text, timeOf(text, later, machineZone)]).toEqual([text, at]);
        // A screen shows no zone, so the hour that came twice is refused.
        expect([at, undefined]).toContain(timeOf(dayAndTime(at), later, machineZone));
      }),
    );
  });
});
