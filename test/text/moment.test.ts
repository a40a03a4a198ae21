import fc from 'fast-check';
import {afterEach, beforeEach, expect, test, vi} from 'vitest';
import {momentOf} from '../../source/text/moment.ts';

const now = Date.parse('2026-01-15T03:12:47Z');
const shown = (moment: number | undefined) => moment && new Date(moment).toISOString().replace('.000', '');

// Five and a half hours ahead of UTC, so it is 08:42 there.
beforeEach(() => void vi.stubEnv('TZ', 'Asia/Kolkata'));
afterEach(() => void vi.unstubAllEnvs());

test.each([
  ['45s', '2026-01-15T03:12:02Z'],
  ['1h30m', '2026-01-15T01:42:47Z'],
  ['1.5d', '2026-01-13T15:12:47Z'],
  ['1w', '2026-01-08T03:12:47Z'],
  ['8:00', '2026-01-15T02:30:00Z'],
  ['22:30', '2026-01-14T17:00:00Z'],
  ['03:00Z', '2026-01-15T03:00:00Z'],
  ['23:00 -05', '2026-01-14T04:00:00Z'],
  ['2026-01-14', '2026-01-14T00:00:00Z'],
  ['2026-01-14+02:00', '2026-01-13T22:00:00Z'],
  ['2026-01-14 10:00', '2026-01-14T10:00:00Z'],
  [' 2026-01-14 10:00:05.250 UTC ', '2026-01-14T10:00:05.250Z'],
  ['2026-01-14T10:00:00-0330', '2026-01-14T13:30:00Z'],
  ['2026-01-14 10:00:00+02', '2026-01-14T08:00:00Z'],
  ['2026-01-14 10:00 GMT+2', '2026-01-14T08:00:00Z'],
  ['2026-01-14 10:00 EST', '2026-01-14T15:00:00Z'],
  ['2026-01-14 10:00 PM', '2026-01-14T22:00:00Z'],
  ['12-31 10:00', '2025-12-31T10:00:00Z'],
  ['2024-02-29 10:00', '2024-02-29T10:00:00Z'],
])('%j is %s', (text, moment) => {
  expect(shown(momentOf(text, now))).toBe(moment);
});

test.each([
  ['03:12', 'utc', '2026-01-15T03:12:00Z'],
  ['3:13', 'utc', '2026-01-14T03:13:00Z'],
  ['01-14 23:59:58', 'local', '2026-01-14T18:29:58Z'],
  ['2026-01-14T10:00', 'local', '2026-01-14T04:30:00Z'],
  ['2026-01-14T10:00Z', 'local', '2026-01-14T10:00:00Z'],
] as const)('%s on a screen with %s times is %s', (text, zone, moment) => {
  expect(shown(momentOf(text, now, zone))).toBe(moment);
});

test.each(['', '15', 'noon', '15m ago', '25:00', '01-15', '2026-13-01', '2026-02-30 10:00', '2026-01-14 10:00 CEST'])(
  '%j is no time',
  text => expect(momentOf(text, now)).toBeUndefined(),
);

test('every time that pgaf prints is read back, and no text is read as an invalid time', () => {
  fc.assert(
    fc.property(fc.integer({min: 0, max: 4e12}), fc.string({unit: fc.constantFrom(...'0129-:T +Zm.')}), (at, text) => {
      const printed = new Date(at).toISOString();
      for (const form of [printed, printed.replace('T', ' '), printed.slice(0, -1)])
        expect(momentOf(form, now)).toBe(at);
      expect(momentOf(text, now)).not.toBeNaN();
    }),
  );
});
