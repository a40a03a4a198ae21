import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import type {LogEntry} from '../../source/logs/log-entry.ts';
import {LogMerge} from '../../source/logs/log-merge.ts';
import {anEntry} from './an-entry.ts';

function merging(patienceMs: number, disorderMs = 0) {
  const given: string[] = [];
  const merge = new LogMerge({patienceMs, disorderMs}, ({order}, source, isLate) =>
    given.push(`${source}:${order}${isLate ? ' late' : ''}`),
  );
  return {merge, given};
}

describe('merged logs', () => {
  test('come in the order of their times, and at the same moment in the order of the logs', () => {
    const {merge, given} = merging(Number.POSITIVE_INFINITY);
    const [one, two] = [merge.open(), merge.open()];
    for (const order of [5, 7, 7, 9]) merge.push(two, anEntry(order), 0);
    for (const order of [7, 8]) merge.push(one, anEntry(order), 0);
    merge.release(0);
    expect(given).toEqual(['1:5', '0:7', '1:7', '1:7', '0:8']);
    merge.end();
    expect(given.slice(5)).toEqual(['1:9']);
  });

  test('wait for a log that is behind, but not for one that has ended', () => {
    const {merge, given} = merging(Number.POSITIVE_INFINITY);
    const [one, two] = [merge.open(), merge.open()];
    merge.push(one, anEntry(5), 0);
    merge.release(60_000);
    expect(given).toEqual([]);
    expect(merge.waiting(one)).toBe(1);
    merge.close(two);
    merge.release(60_000);
    expect(given).toEqual(['0:5']);
  });

  test('wait for a silent log only until too many entries are queued', () => {
    const {merge, given} = merging(60_000);
    const [one, two] = [merge.open(), merge.open()];
    for (const order of [1, 2, 3, 4, 5]) merge.push(one, anEntry(order), 0);
    merge.push(two, anEntry(0), 0);
    merge.relieve(one, 5);
    expect(given).toEqual([]);
    merge.relieve(one, 2);
    expect([given, merge.waiting(one)]).toEqual([['1:0', '0:1', '0:2', '0:3'], 2]);
  });

  test('wait for a silent log only until a timeout, and mark and count late entries', () => {
    const {merge, given} = merging(300);
    const [one, two] = [merge.open(), merge.open()];
    merge.push(one, anEntry(5000), 1000);
    merge.release(1299);
    expect(given).toEqual([]);
    merge.release(1300);
    merge.push(two, anEntry(4000), 1400);
    merge.release(1700);
    expect(given).toEqual(['0:5000', '1:4000 late']);
    expect(merge.late).toBe(1);
  });

  test('wait at the start for the first line of each log, however long that takes', () => {
    const given: number[] = [];
    const merge = new LogMerge({disorderMs: 0, patienceMs: 100}, ({order}) => given.push(order));
    const [quick, slow] = [merge.open(), merge.open()];
    merge.push(quick, anEntry(50), 0);
    merge.release(5000, true);
    expect(given).toEqual([]);
    merge.push(slow, anEntry(10), 5000);
    merge.release(6000);
    expect([given, merge.late]).toEqual([[10, 50], 0]);
  });

  test('have the times of one clock', () => {
    const entries: LogEntry[] = [];
    const merge = new LogMerge({patienceMs: 0, disorderMs: 0}, entry => entries.push(entry));
    const [ahead, right] = [merge.open(2000), merge.open()];
    merge.push(ahead, anEntry(7000), 0);
    merge.push(right, anEntry(6000), 0);
    merge.push(ahead, anEntry(9000, {at: null}), 0);
    merge.end();
    expect(entries.map(({at, order}) => [at, order])).toEqual([
      [5000, 5000],
      [6000, 6000],
      [null, 7000],
    ]);
  });

  test('lose nothing, keep everything once, and are sorted wherever nothing was late', async () => {
    const step = fc.record({source: fc.nat(3), order: fc.nat(50), wait: fc.nat(20), close: fc.boolean()});
    await fc.assert(
      fc.property(fc.array(step), fc.integer({min: 0, max: 60}), fc.nat(10), (steps, patienceMs, disorderMs) => {
        const given: {entry: LogEntry; isLate: boolean}[] = [];
        const merge = new LogMerge({patienceMs, disorderMs}, (entry, _source, isLate) => given.push({entry, isLate}));
        const sources = [0, 1, 2, 3].map(() => merge.open());
        let now = 0;
        const pushed = steps.map(({source, order, wait, close}, index) => {
          const entry = anEntry(order, {message: `${index}`});
          merge.push(sources[source] ?? 0, entry, now);
          if (close && wait === 0) merge.close(source);
          now += wait;
          merge.release(now);
          return entry;
        });
        merge.end();
        expect(new Set(given.map(({entry}) => entry))).toEqual(new Set(pushed));
        expect(given).toHaveLength(pushed.length);
        const inTime = given.filter(({isLate}) => !isLate).map(({entry}) => entry.order);
        expect(inTime).toEqual(inTime.toSorted((a, b) => a - b));
        expect(merge.late).toBe(given.length - inTime.length);
      }),
      {seed: 11},
    );
  });

  test('that have all ended are in stable time order', async () => {
    const order = fc.nat(20);
    await fc.assert(
      fc.property(fc.array(fc.array(order), {maxLength: 5}), logs => {
        const {merge, given} = merging(Number.POSITIVE_INFINITY, 20);
        const expected = logs.flatMap((orders, source) => orders.map(each => ({each, source})));
        for (const orders of logs) {
          const source = merge.open();
          for (const each of orders) merge.push(source, anEntry(each), 0);
        }
        merge.end();
        expect(given).toEqual(
          expected
            .toSorted((a, b) => a.each - b.each || a.source - b.source)
            .map(({each, source}) => `${source}:${each}`),
        );
      }),
      {seed: 11},
    );
  });
});
