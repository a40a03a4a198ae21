import {expect, test} from 'vitest';
import {packageChanges} from '../../../source/bootstrap/survey/image/packages.ts';
import {endOfSupport} from '../../../source/cluster/end-of-support.ts';

const before = 'PostgreSQL 15.18\nlibssl3:amd64\t3.0.17-1\nless\t590-2\nnano\t7.2-1\n';

test('an image with the same packages has nothing new', () => {
  expect(packageChanges(before, before)).toEqual({count: 0, words: 'PostgreSQL 15.18'});
});

test('the versions before and after begin with those of PostgreSQL', () => {
  expect(packageChanges(before, 'PostgreSQL 15.20\nlibssl3:amd64\t3.0.19-1\nless\t590-2\n')).toEqual({
    count: 3,
    words: 'PostgreSQL 15.18 -> 15.20; 2 changed packages: libssl3 3.0.17-1 -> 3.0.19-1, nano 7.2-1 -> none',
  });
});

test.each([
  [13, '2025-11-13'],
  [15, '2027-11-11'],
  [17, '2029-11-08'],
])('PostgreSQL %d gets its last fix on %s', (major, day) => {
  expect(endOfSupport(major).at).toBe(Date.parse(day));
});
