import {expect, onTestFinished, test} from 'vitest';
import {wrongDecisions} from './known-cases.ts';
import type {PlayedSchedule} from './play.ts';
import {startSearch} from './search.ts';

/** Plays the seeds from 1 on, until the search has found every expected failure or has played 20,000 schedules. */
async function expectToFind(
  without: string,
  expected: readonly string[],
  judge: (played: PlayedSchedule) => readonly string[],
) {
  const search = await startSearch('2.0', [without, 'holdsLease']);
  onTestFinished(search.close);
  const found = new Map<string, number>();
  function* seeds() {
    for (let seed = 1; seed <= 20_000 && !expected.every(each => found.has(each)); seed += 1) yield seed;
  }
  await search.playAll(seeds(), (seed, played) => {
    for (const failure of judge(played)) if (!found.has(failure)) found.set(failure, seed);
  });
  console.log(`without ${without}:`, found);
  expect([...found.keys()]).toEqual(expect.arrayContaining([...expected]));
}

const violations = (played: PlayedSchedule) => [...played.violations.keys()];

test('without the guard, the search finds the three wrong decisions of the monitor', async () => {
  const expected = ['two winners', 'a promotion without an election', 'a loser returns to the old primary'];
  await expectToFind('guard', expected, wrongDecisions);
}, 1_800_000);

test('without the wait for the replay, the search loses a commit', async () => {
  await expectToFind('waitsForReplay', ['lost commit'], violations);
});

test('without a second try of the fetch, the search stops writes for good', async () => {
  await expectToFind('retriesFetch', ['no writes'], violations);
});
