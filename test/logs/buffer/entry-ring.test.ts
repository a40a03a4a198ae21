import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import {EntryRing} from '../../../source/logs/buffer/entry-ring.ts';
import {LogView} from '../../../source/logs/buffer/log-view.ts';
import {OverflowFile} from '../../../source/logs/buffer/overflow-file.ts';
import {entryFilter} from '../../../source/logs/entry-filter.ts';
import {parseFilter} from '../../../source/logs/filter.ts';
import {type LogEntry, searchableText} from '../../../source/logs/log-entry.ts';
import {logLevels} from '../../../source/logs/severity.ts';
import {anEntry} from '../an-entry.ts';
import {entriesOf} from '../read-entries.ts';

const roomy = 64 * 1024 * 1024;

describe('a ring buffer of log entries', () => {
  test('gives back what was pushed, also long after', () => {
    const ring = new EntryRing(roomy);
    const entries = Array.from({length: 3000}, (_, index) =>
      anEntry(index, {
        ...{
          at: index % 3 === 0 ? null : index,
          pid: index % 2 === 0 ? null : index,
          lines: index % 5 === 0 ? ['a', ''] : [],
        },
        ...(index % 7 === 0 ? {origin: 'pg_node1'} : {}),
      }),
    );
    for (const [index, entry] of entries.entries()) ring.push(entry, index % 4, index % 9 === 0);
    expect(entries.map((_, index) => ring.at(index))).toEqual(
      entries.map((entry, index) => ({...entry, source: index % 4, isLate: index % 9 === 0})),
    );
    expect([ring.first, ring.end, ring.seen, ring.dropped, ring.late]).toEqual([0, 3000, 3000, 0, 334]);
    expect([ring.at(-1), ring.at(3000)]).toEqual([undefined, undefined]);
  });

  test('is bounded in memory, counts what drops out, and keeps the numbers of the others', () => {
    const ring = new EntryRing(200_000);
    for (let index = 0; index < 10_000; index++) ring.push(anEntry(index, {lines: ['➜'.repeat(10)]}), 0, false);
    expect(ring.bytes).toBeLessThanOrEqual(200_000);
    expect(ring.dropped).toBe(ring.first);
    expect(ring.end).toBe(10_000);
    expect(ring.at(ring.first)?.order).toBe(ring.first);
    expect(ring.at(ring.first - 1)).toBeUndefined();
  });
});

test('a ring with a file for the overflow keeps everything', () => {
  const file = new OverflowFile();
  const ring = new EntryRing(200_000, file);
  const message = (index: number) => (index % 1000 === 0 ? `➜ ${index}` : `at ${index}`);
  for (let index = 0; index < 20_000; index++) ring.push(anEntry(index, {message: message(index)}), index % 3, false);
  expect(ring.bytes).toBeLessThanOrEqual(200_000);
  expect([ring.first, ring.end, ring.dropped]).toEqual([0, 20_000, 0]);
  for (const index of [0, 1000, 7777, 19_999])
    expect(ring.at(index)).toEqual({...anEntry(index, {message: message(index)}), source: index % 3, isLate: false});
  expect([ring.since(12_345), ring.since(1e9)]).toEqual([12_345, 20_000]);
  file.close();
});

test('a search with a text hint finds the same entries as one without', async () => {
  const words = fc.array(fc.constantFrom('a', 'b', 'ab', 'ba', ' '), {maxLength: 6}).map(parts => parts.join(''));
  const searches = fc.constantFrom('ab', 'ba b', '/a.*b/', '/b+a/', '/[^b]a/', '/^a/', '/a\\b/', '!ab');
  await fc.assert(
    fc.property(fc.array(words, {minLength: 1, maxLength: 40}), searches, (texts, search) => {
      const ring = new EntryRing(roomy);
      // More entries than fit into one block.
      for (let index = 0; index < 600; index++) {
        const message = texts[index % texts.length] ?? '';
        ring.push(anEntry(index, {message, text: message}), 0, false);
      }
      const filter = parseFilter(search);
      if (!filter.ok) throw new Error(search);
      const {matches, within} = filter.value;
      const passes = (entry: LogEntry) => matches(searchableText(entry));
      const hint = within && {pattern: within, decides: true};
      expect(ring.passing(0, 600, passes, hint)).toEqual(ring.passing(0, 600, passes));
    }),
    {seed: 6, numRuns: 40},
  );
});

describe('a view of the ring buffer', () => {
  test('supports a filter, windows, stable positions and a search', () => {
    const ring = new EntryRing(300_000);
    const view = new LogView(ring);
    const isTenth = ({order}: {order: number}) => order % 10 === 0;
    for (let index = 0; index < 100; index++) ring.push(anEntry(index), 0, false);
    expect(view.count).toBe(100);
    expect(view.window(98, 5).map(({order}) => order)).toEqual([98, 99]);
    expect(view.find(20, 1, isTenth)).toBe(30);
    expect(view.find(20, -1, isTenth)).toBe(10);
    expect(view.find(95, 1, isTenth)).toBeUndefined();

    view.setFilter(isTenth);
    expect(view.window(2, 2).map(({order}) => order)).toEqual([20, 30]);
    expect([view.positionOf(30), view.positionOf(31)]).toEqual([3, 4]);
    for (let index = 100; index < 20_000; index++) ring.push(anEntry(index), 0, false);
    expect(view.sequenceAt(view.count - 1)).toBe(19_990);
    expect(view.sequenceAt(0)).toBe(Math.ceil(ring.first / 10) * 10);
    expect(view.positionOf(30)).toBe(0);
    view.setFilter(undefined);
    expect(view.count).toBe(ring.end - ring.first);
  });
});

test('a filtered view of a long log has the newest matches at once, and the older ones later', () => {
  const ring = new EntryRing(roomy);
  const view = new LogView(ring);
  for (let index = 0; index < 25_000; index++) ring.push(anEntry(index), 0, false);
  view.setFilter(({order}) => order % 1000 === 0);
  expect([view.count, view.sequenceAt(0)]).toEqual([10, 15_000]);
  view.scanBack();
  expect([view.count, view.positionOf(15_000), view.hasOlder]).toEqual([20, 10, true]);
  ring.push(anEntry(25_000), 0, false);
  while (view.hasOlder) view.scanBack();
  expect([view.count, view.sequenceAt(0), view.sequenceAt(25), view.hasOlder]).toEqual([26, 0, 25_000, false]);
});

test('a view around an older entry has what is near it at once', () => {
  const ring = new EntryRing(roomy);
  const view = new LogView(ring);
  for (let index = 0; index < 50_000; index++) ring.push(anEntry(index), 0, false);
  view.setFilter(({order}) => order % 1000 === 0, {around: 20_000});
  expect([view.sequenceAt(0), view.count, view.hasOlder, view.hasNewer]).toEqual([15_000, 10, true, true]);
  while (view.hasNewer) view.scanForward();
  while (view.hasOlder) view.scanBack();
  expect([view.count, view.positionOf(20_000)]).toEqual([50, 20]);
});

test('a filter lets the same entries through, however the bytes are cut', async () => {
  const line = fc.constantFrom(
    '10:00:00 7 INFO  Hello',
    '10:00:01 7 ERROR Lost',
    '\tfurther words',
    '2026-05-04 10:20:30 UTC [42] WARNING:  x',
    '2026-05-04 10:20:30 UTC [42] DETAIL:  Hello',
  );
  await fc.assert(
    fc.property(fc.array(line), fc.nat(), fc.constantFrom(...logLevels), (lines, place, level) => {
      const passes = entryFilter({level, matches: text => /Hello|further/.test(text)});
      const bytes = Buffer.from(lines.join('\n'));
      const cut = place % (bytes.length + 1);
      const parts = entriesOf([bytes.subarray(0, cut), bytes.subarray(cut)]);
      expect(parts.filter(passes)).toEqual(entriesOf([bytes]).filter(passes));
    }),
    {seed: 5},
  );
});
