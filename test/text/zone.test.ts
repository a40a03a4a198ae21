import {expect, test} from 'vitest';
import {offsetCalled, utc, zoneCalled} from '../../source/text/zone.ts';

const [january, july] = [Date.UTC(2026, 0, 15), Date.UTC(2026, 6, 15)];

test.each([
  ['CST', 'Asia/Shanghai', january, 8, false],
  ['CST', 'America/Chicago', january, -6, false],
  ['CST', 'America/Chicago', july, -6, true],
  ['CST', 'Europe/Berlin', january, -6, true],
  ['PST', 'Asia/Manila', july, 8, false],
  ['IST', 'Asia/Jerusalem', january, 2, false],
  ['IST', 'Europe/Dublin', july, 1, false],
  ['IST', 'Europe/Berlin', january, 5.5, true],
  ['IST', 'Europe/Berlin', july, 5.5, true],
  ['JST', 'Europe/Berlin', july, 9, false],
])('%s on a machine in %s at %i is %d hours ahead; a guess: %s', (name, region, at, hours, isGuess) => {
  const own = zoneCalled(region, at, utc) ?? utc;
  expect(offsetCalled(name, at, own)).toEqual({offset: hours * 3_600_000, isGuess});
  expect(zoneCalled(name, at, own) === undefined).toBe(isGuess);
});
