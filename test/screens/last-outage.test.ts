import {expect, test} from 'vitest';
import type {Outage} from '../../source/cluster/writes/outage.ts';
import {formatOutageCause, formatOutageLength, recentOutages} from '../../source/screens/cluster/last-outage.ts';
import {failoversOf} from '../../source/triage/timeline/failovers.ts';

const moved: Outage = {from: 0, until: 20_000, bound: 'about', oldPrimary: 'a', newPrimary: 'b', why: null};
const failovers = failoversOf([], {recorded: [moved], containers: [], logged: [], audit: []}).map(each => ({
  ...each,
  reason: null,
}));
const stop = (from: number): Outage => ({...moved, from, until: 130_000, oldPrimary: 'b', why: 'logins are refused'});

test('an outage lasts until the application works again, and names its failover too', () => {
  const [outage, ...others] = recentOutages({story: {failovers, stops: [stop(21_000)]}});
  expect(others).toEqual([]);
  expect(outage && formatOutageLength(outage)).toBe('2 min 10 s');
  expect(outage && formatOutageCause(outage)).toMatch(/^failover to b in 20(\.0)? s, then logins are refused/);
});

test('a later outage stays one of its own', () => {
  expect(recentOutages({story: {failovers, stops: [stop(60_000)]}})).toHaveLength(2);
});
