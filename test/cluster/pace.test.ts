import {expect, test} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import {play, type Second} from './play.ts';

const troubled = [
  ['1 load 2000', '2 disk vm1 92', '5 poweroff vm2', '7 freeze vm1 sshd', '9 kill pg_node3'],
  ['5 kill pg_node3', '10 failover'],
  ['5 partition vm1 vm2', '5 partition vm1 vm3'],
  ['5 kill pg_monitor', '8 kill pg_node2', '8 kill pg_node3'],
  ['5 drop pg_node3', '10 stop pg_node2'],
];

const looks: readonly Second[] = troubled.flatMap(steps => play(steps, 60));

test('the same snapshot gives the same findings, in the same order, every time', () => {
  for (const {snapshot, now, findings, verdict} of looks) {
    const again = assess(structuredClone(snapshot), now);
    expect(again.findings).toEqual(findings);
    expect(again.verdict).toEqual(verdict);
  }
});

test('every finding says what shows it, and what to do', () => {
  const all = looks.flatMap(({findings}) => findings);
  expect(all.filter(({evidence, remedy}) => evidence.length === 0 || remedy === '')).toEqual([]);
});

/** The fastest of several runs in milliseconds, which excludes other load on this machine. */
function quickest({snapshot, now}: Second): number {
  const times = Array.from({length: 5}, () => {
    const begin = performance.now();
    // The events are copied, so that no run profits from the cache of the previous one.
    assess({...snapshot, events: [...snapshot.events]}, now);
    return performance.now() - begin;
  });
  return Math.min(...times);
}

test('every look at a troubled cluster is judged within 5 ms', () => {
  expect(Math.max(...looks.map(quickest))).toBeLessThan(5);
});
