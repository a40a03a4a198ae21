import {expect, test} from 'vitest';
import {parseLsn} from '../../../source/cluster/lsn.ts';
import {withWork} from '../../../source/cluster/readings/postgres/work-rates.ts';
import {current, type Sample} from '../../../source/cluster/sample.ts';
import type {PostgresReading} from '../../../source/cluster/servers/postgres-reading.ts';
import {failedSample, primaryReading, sample, standbyReading} from '../example-cluster.ts';

function reading(second: number, ended: number, commits = ended, more: Partial<PostgresReading> = {}) {
  const currentLsn = parseLsn(`0/${(4096 + ended * 100).toString(16)}`);
  const transactions = {ended, commits, rollbacks: Math.floor(commits / 100)};
  return sample(primaryReading({serverTime: second * 1000, currentLsn, transactions, ...more}));
}

function ratesAfter(samples: readonly Sample<PostgresReading>[]) {
  return current(samples.reduce<Sample<PostgresReading> | undefined>(withWork, undefined))?.work?.rates;
}

const seconds = (count: number, make: (second: number) => Sample<PostgresReading>) =>
  Array.from({length: count + 1}, (_, second) => make(second));

test('the rates are those between the last two readings', () => {
  expect(ratesAfter([reading(0, 1000), reading(2, 1800)])).toEqual({commits: 400, rollbacks: 4, walBytes: 40_000});
});

test('statements that write nothing do not make an idle database busy', () => {
  expect(ratesAfter(seconds(30, second => reading(second, 1000, 5000 + second * 9)))?.commits).toBe(0);
});

test('savepoints do not count as commits', () => {
  expect(ratesAfter(seconds(21, second => reading(second, second * 300, second * 100)))?.commits).toBe(100);
});

test.each([
  ['come late', (second: number) => (second < 12 ? 0 : second * 100)],
  ['are reset', (second: number) => (second < 15 ? second : second - 15) * 100],
])('the commits are right when the statistics %s', (_what, commits) => {
  for (let last = 1; last <= 35; last++) {
    const rates = ratesAfter(seconds(last, second => reading(second, second * 100, commits(second))));
    expect(rates?.commits).toBe(100);
    expect(rates?.rollbacks).toBeGreaterThanOrEqual(0);
  }
});

test('a reading that follows at once keeps the rates', () => {
  expect(ratesAfter([reading(0, 0), reading(1, 100), reading(1.01, 109)])?.commits).toBe(100);
});

test.each([
  ['the first reading', []],
  ['a restart', [reading(99, 900, 900, {startedAt: 1})]],
  ['a promotion', [sample(standbyReading())]],
  ['a failed attempt', [reading(98, 800), failedSample<PostgresReading>('timeout', 'no answer')]],
  ['a long silence', [{...reading(10, 900), at: 0}]],
  ['a clock that was set back', [reading(200, 900)]],
  ['a counter that went back', [reading(99, 5000)]],
])('the rates of commits are unknown after %s', (_what, before) => {
  expect(ratesAfter([...before, reading(100, 1000)])).toBeUndefined();
});
