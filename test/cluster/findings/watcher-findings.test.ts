import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {withWatchers} from '../../snapshots/watchers.ts';
import {play} from '../play.ts';

function findingsWith(others: Parameters<typeof withWatchers>[0], steps: readonly string[] = []) {
  const second = play(steps, 20).at(-1);
  if (second === undefined) throw new Error('the cluster has no such second');
  return assess(withWatchers(others)(second.snapshot), second.now).findings.filter(({code}) => code === 'watcher-down');
}

test('a watcher that is stopped, hangs or is missing is a finding, and one that works is none', () => {
  expect(findingsWith({})).toEqual([]);
  expect(findingsWith({vm2: 'exited'})).toMatchObject([
    {severity: 'warning', title: 'the watcher on vm2 is down', remedy: 'On vm2: docker start orders_watcher'},
  ]);
  expect(findingsWith({vm3: {ageSeconds: 31}})).toMatchObject([{title: 'the watcher on vm3 hangs'}]);
  expect(findingsWith({vm1: 'missing'})).toMatchObject([{severity: 'info', remedy: 'Type `pgaf apply`'}]);
});

test('the watcher of a VM without power adds no finding', () => {
  expect(findingsWith({vm2: 'exited'}, ['1 poweroff vm2'])).toEqual([]);
});
