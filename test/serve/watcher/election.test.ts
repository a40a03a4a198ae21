import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {type LeaderCandidate, shouldLead} from '../../../source/serve/watcher/election.ts';

const lead = fc.record({since: fc.nat(3), wasAlone: fc.boolean()});
const watchers = fc
  .array(fc.option(lead, {nil: undefined}), {minLength: 1, maxLength: 3})
  .map(leads => leads.map((each, rank): LeaderCandidate => ({rank, lead: each})));

/** One second, in which every watcher decides from what the others have published. */
function round(
  all: readonly LeaderCandidate[],
  at: number,
  hears: (a: LeaderCandidate, b: LeaderCandidate) => boolean,
) {
  return all.map(self => {
    const heard = all.filter(other => other !== self && hears(self, other));
    return {...self, lead: shouldLead(self, heard) ? (self.lead ?? {since: at, wasAlone: false}) : undefined};
  });
}

test('watchers that hear each other have exactly one leader after one second, and keep it', async () => {
  await fc.assert(
    fc.property(watchers, all => {
      const next = round(all, 10, () => true);
      expect(next.filter(each => each.lead)).toHaveLength(1);
      expect(round(next, 11, () => true)).toEqual(next);
    }),
  );
});

test('however the watchers are connected, one leads after two seconds', async () => {
  await fc.assert(
    fc.property(watchers, fc.array(fc.boolean(), {minLength: 9, maxLength: 9}), (all, links) => {
      const hears = (a: LeaderCandidate, b: LeaderCandidate) => links[a.rank * 3 + b.rank] === true;
      expect(round(round(all, 10, hears), 11, hears).some(each => each.lead)).toBe(true);
    }),
  );
});

test('a leader that cannot deliver is replaced, and one that was isolated gives way', () => {
  const flawed = {rank: 0, lead: {since: 0, wasAlone: false, flaw: 'no receiver accepts the messages'}};
  expect(shouldLead({rank: 1}, [flawed, {rank: 2}])).toBe(true);
  expect(shouldLead({rank: 2}, [flawed, {rank: 1}])).toBe(false);
  const steady = {rank: 1, lead: {since: 0, wasAlone: false}};
  expect(shouldLead(flawed, [steady])).toBe(false);
  expect(shouldLead({rank: 0, lead: {since: 9, wasAlone: true}}, [steady])).toBe(false);
});

test('after a power failure, a watcher that was off before it gives way to one that knows the time in between', () => {
  const returned = {rank: 0, lead: {since: 300_000, continuesFrom: 100_000, wasAlone: false}};
  const leaders = (savedAt: number) => {
    const first = round([returned, {rank: 1, savedAt: 100_000}, {rank: 2, savedAt}], 301_000, () => true);
    return round(first, 302_000, () => true).flatMap(each => (each.lead ? each.rank : []));
  };
  expect(leaders(280_000)).toEqual([2]);
  // It has stopped together with the leader, or has the leader's own state.
  expect([105_000, 300_500].map(leaders)).toEqual([[0], [0]]);
});
