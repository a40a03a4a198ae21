import {afterEach, beforeEach, expect, test, vi} from 'vitest';
import {StepDeadline} from '../../../source/ssh/transport/step-deadline.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function start() {
  const expired: number[] = [];
  const deadline = new StepDeadline({silenceMs: 4000, longestMs: 15_000}, limitMs => void expired.push(limitMs));
  return {deadline, expired};
}

test('a server that is silent is given up after the limit for silence', () => {
  const {expired} = start();
  vi.advanceTimersByTime(3999);
  expect(expired).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(expired).toEqual([4000]);
});

test('one that answers slowly gets more time, but not for ever', () => {
  const {deadline, expired} = start();
  for (let second = 3; second < 15; second += 3) {
    vi.advanceTimersByTime(3000);
    deadline.heard();
  }
  expect(expired).toEqual([]);
  vi.advanceTimersByTime(3000);
  expect(expired).toEqual([15_000]);
  deadline.heard();
  vi.advanceTimersByTime(60_000);
  expect(expired).toHaveLength(1);
});

test('the time in which a person is asked does not count', async () => {
  const {deadline, expired} = start();
  const answer = Promise.withResolvers<void>();
  vi.advanceTimersByTime(3000);
  const asked = deadline.during(() => answer.promise);
  deadline.heard();
  vi.advanceTimersByTime(100_000);
  answer.resolve();
  await asked;
  vi.advanceTimersByTime(3999);
  expect(expired).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(expired).toEqual([4000]);
});
