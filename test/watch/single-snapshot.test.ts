import {expect, onTestFinished, test} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {takeSingleSnapshot} from '../../source/watch/single-snapshot.ts';
import {cluster, deadHost, host, hostWithStoppedNode, now} from '../cluster/example-cluster.ts';
import {
  at,
  host as healthyHost,
  snapshot as healthySnapshot,
  monitorNode,
  postgresReading,
  withNodes,
} from '../snapshots/snapshot.ts';

/** How often a cluster is read again, within this many seconds. */
async function secondLooks(snapshot: Snapshot, seconds = 15, time = now): Promise<number> {
  let looks = 0;
  const collector = {
    snapshot: () => snapshot,
    settled: () => Promise.resolve(),
    identified: () => Promise.resolve(),
    async lookAgain() {
      looks += 1;
    },
  };
  await takeSingleSnapshot(collector, seconds * 1000, () => time);
  return looks;
}

const unwell = cluster({hosts: [host(1), hostWithStoppedNode(2), host(3)]});

test('a cluster that does not look healthy is read a second time, and a healthy one is not', async () => {
  expect([await secondLooks(unwell), await secondLooks(cluster({}))]).toEqual([1, 0]);
});

test('a standby that does not hear its primary is read a second time, for the route to that address', async () => {
  const silentFor = (receiverSilentSeconds: number) => {
    const value = postgresReading(2, {receiverHost: '10.0.0.1', receiverSilentSeconds});
    const standby = healthyHost(2, {postgres: {value, at, source: 'psql'}});
    return {...healthySnapshot(), hosts: [healthyHost(1), standby, healthyHost(3)]};
  };
  expect(assess(silentFor(25), at).verdict.level).toBe('healthy');
  expect([await secondLooks(silentFor(25), 15, at), await secondLooks(silentFor(5), 15, at)]).toEqual([1, 0]);
});

test('there is no second reading without time for it, or without a host that answers', async () => {
  expect([await secondLooks(unwell, 1), await secondLooks(cluster({hosts: [1, 2, 3].map(deadHost)}))]).toEqual([0, 0]);
});

test('answers that have aged during a slow look are read again, until one decides the verdict', async () => {
  const aged = {
    ...withNodes([1, 2, 3].map(id => monitorNode(id, {reportAgeSeconds: 2.6}))),
    hosts: [1, 2, 3].map(id =>
      healthyHost(id, {postgres: {value: postgresReading(id), at: at - 4500, source: 'psql'}}),
    ),
  };
  const coming = [aged, healthySnapshot()];
  let seen: Snapshot = aged;
  const level = () => assess(seen, at).verdict.level;
  const collector = {
    snapshot: () => seen,
    settled: () => Promise.resolve(),
    identified: () => Promise.resolve(),
    lookAgain() {
      seen = coming.shift() ?? seen;
      return coming.length > 0 ? Promise.resolve() : rest.promise;
    },
  };
  const rest = Promise.withResolvers<void>();
  onTestFinished(() => rest.resolve());
  expect(level()).toBe('unknown');
  expect([await takeSingleSnapshot(collector, 60_000, () => at), level()]).toEqual([true, 'healthy']);
});

test('a look waits for the new monitor that a late node has named', async () => {
  let seen: Snapshot = unwell;
  const collector = {
    snapshot: () => seen,
    identified: () => Promise.resolve(),
    async settled() {
      seen = unwell;
    },
    async lookAgain() {
      seen = {...unwell, monitor: undefined};
    },
  };
  await takeSingleSnapshot(collector, 15_000, () => now);
  expect(seen.monitor).toBe(unwell.monitor);
});
