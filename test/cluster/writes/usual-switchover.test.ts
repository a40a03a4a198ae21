import {expect, test} from 'vitest';
import {containerRestart} from '../../../source/actions/containers/container-restart.ts';
import {restart} from '../../../source/actions/maintenance/restart.ts';
import {switchover} from '../../../source/actions/primary/switchover.ts';
import {assess} from '../../../source/cluster/assess.ts';
import type {ClusterEvent} from '../../../source/cluster/servers/monitor-reading.ts';
import {at, snapshot} from '../../snapshots/snapshot.ts';
import {readTrace} from '../trace.ts';

function planAfter(events: readonly ClusterEvent[], action = switchover.of({})) {
  const seen = {...snapshot(), events};
  return action.plan({snapshot: seen, assessment: assess(seen, at), now: at, docker: new Map()});
}

/** The recorded switchover of 1.9 s, once for each factor by which it is slowed down. */
function switchovers(...factors: readonly number[]): readonly ClusterEvent[] {
  const recorded = readTrace('events_monitor1.csv', 1, 47);
  const begin = recorded.find(({id}) => id === 24)?.at ?? 0;
  return factors.flatMap((factor, index) =>
    recorded.map(event => ({
      ...event,
      at: (index + 1) * 86_400_000 + (event.at - begin) * (event.id < 24 ? 1 : factor),
    })),
  );
}

test.each([
  [[], 'about 5 s without a writable primary (typical, not measured here)', 5],
  [[1], 'about 2 s without a writable primary (as in the last switchover)', 2],
  [[1, 5, 6], 'about 10 s without a writable primary (as in the last 3 switchovers)', 10],
  [[1, 28], 'about 2 s without a writable primary (as in the last 2 switchovers)', 2],
  [[1, 300], 'about 2 s without a writable primary (as in the last switchover)', 2],
])('after switchovers slowed by %j the dialog promises %s', (factors, words, seconds) => {
  const plan = planAfter(switchovers(...factors));
  expect(plan.meaning.join('\n')).toContain(`clients see ${words};`);
  expect(Math.round(plan.usualSeconds)).toBe(seconds);
});

test.each([restart, containerRestart])('$id of the primary never promises to be quicker than a switchover', kind => {
  const promise = (...factors: number[]) => planAfter(switchovers(...factors), kind.of({node: 'pg_node1'})).meaning[1];
  expect(promise(1)).toContain('clients see about 10 s without');
  expect(promise(1, 5, 6)).toContain('clients see about 15 s without');
});
