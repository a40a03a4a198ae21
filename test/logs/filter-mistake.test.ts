import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {parseFilter} from '../../source/logs/filter.ts';
import {filterMistake} from '../../source/logs/filter-mistake.ts';

test.each([
  ['/a(b', 2],
  ['/a)b/', 2],
  ['/*a', 1],
  ['/a**/', 3],
  ['/[b-a]/', 4],
  ['/(?<name/', 1],
  ['/(?x)/', 3],
  ['!/x[/', 3],
  ['/a\\', 2],
])('the filter %s is invalid at character %i', (input, at) => {
  expect(filterMistake(input)?.at).toBe(at);
});

test('every invalid filter has an error position, and a valid one has none', async () => {
  const text = fc.string({unit: fc.constantFrom(...'ab()[]{}?<=*+\\/!-^,1'), maxLength: 12});
  await fc.assert(
    fc.property(text, input => {
      const mistake = filterMistake(input);
      expect(mistake === undefined).toBe(parseFilter(input).ok);
      if (mistake !== undefined) expect(input[mistake.at]).toBeDefined();
    }),
    {numRuns: 2000},
  );
});
