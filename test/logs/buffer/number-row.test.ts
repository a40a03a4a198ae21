import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {NumberRow} from '../../../source/logs/buffer/number-row.ts';

test('an array of numbers grows at both ends and drops its oldest, like a plain array', async () => {
  const change = fc.record({
    how: fc.constantFrom('append', 'prepend', 'drop'),
    count: fc.integer({min: 0, max: 3000}),
  });
  await fc.assert(
    fc.property(fc.array(change, {maxLength: 30}), changes => {
      const row = new NumberRow();
      let expected: number[] = [];
      for (const {how, count} of changes) {
        const [first = 0, last = 0] = [expected[0], expected.at(-1)];
        const before = Array.from({length: count}, (_, index) => first - count + index);
        const behind = Array.from({length: count}, (_, index) => last + 1 + index);
        if (how === 'drop') row.drop(count);
        else if (how === 'append') row.append(behind);
        else row.prepend(before);
        expected =
          how === 'drop'
            ? expected.slice(count)
            : how === 'append'
              ? [...expected, ...behind]
              : [...before, ...expected];
      }
      expect(Array.from({length: row.length}, (_, index) => row.at(index))).toEqual(expected);
      const middle = expected[expected.length >> 1];
      if (middle !== undefined) expect(row.firstAtLeast(middle)).toBe(expected.indexOf(middle));
      expect([row.at(-1), row.at(row.length)]).toEqual([undefined, undefined]);
    }),
    {seed: 8, numRuns: 50},
  );
});
