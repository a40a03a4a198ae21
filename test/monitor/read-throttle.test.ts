import {expect, test} from 'vitest';
import {shortestGapMs} from '../../source/monitor/read-throttle.ts';

test('the five events of a switchover delay the next read no more than a single event', () => {
  expect(shortestGapMs({workMs: 2, events: 1})).toBe(20);
  expect(shortestGapMs({workMs: 2, events: 5})).toBe(20);
});

test('reads of a slow monitor take a quarter of the time at most', () => {
  expect(shortestGapMs({workMs: 300, events: 1})).toBe(1200);
});

test('a flood of events is read twice a second, however large it is', () => {
  expect(shortestGapMs({workMs: 10, events: 500})).toBe(500);
  expect(shortestGapMs({workMs: 10, events: 50_000})).toBe(500);
});
