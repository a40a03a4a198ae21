import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {EntryRing} from '../../../source/logs/buffer/entry-ring.ts';
import {LogView} from '../../../source/logs/buffer/log-view.ts';
import {anEntry} from '../an-entry.ts';

test('an unfiltered view has every log entry except the copies of events, in order', async () => {
  await fc.assert(
    fc.property(fc.integer({min: 1, max: 700}), fc.uniqueArray(fc.nat(699)), (count, chosen) => {
      const ring = new EntryRing(1024 * 1024);
      const view = new LogView(ring);
      for (let index = 0; index < count; index++) ring.push(anEntry(index), 0, false);
      // The copies can be found in any order.
      const copies = chosen.filter(copy => copy > 0 && copy < count);
      for (const copy of copies) ring.copies.add(copy, 0);
      const left = Array.from({length: count}, (_, index) => index).filter(index => !copies.includes(index));
      expect(view.window(0, count).map(({order}) => order)).toEqual(left);
      expect(left.map(sequence => view.positionOf(sequence))).toEqual(left.map((_, position) => position));
      expect(view.find(-1, 1, ({order}) => copies.includes(order))).toBeUndefined();
      expect(view.find(view.count, -1, ({order}) => order % 2 === 0)).toBe(
        left.findLastIndex(order => order % 2 === 0),
      );
    }),
    {seed: 3, numRuns: 60},
  );
});

test('a copy whose original has dropped out of the log shows again', () => {
  const ring = new EntryRing(200_000);
  const view = new LogView(ring);
  const fill = (until: number) => {
    while (ring.end < until) ring.push(anEntry(ring.end), 0, false);
  };
  fill(1000);
  ring.copies.add(999, 0);
  expect(view.count).toBe(999);
  while (ring.first === 0) fill(ring.end + 1);
  expect(ring.first).toBeLessThan(999);
  expect(view.count).toBe(ring.end - ring.first);
});
