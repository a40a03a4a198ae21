import {expect, test} from 'vitest';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {takeOneLook} from '../../source/watch/one-look.ts';
import {cluster, deadHost, host, hostWithStoppedNode, now} from '../cluster/example-cluster.ts';

/** How often a cluster is read again, within this many seconds. */
async function secondLooks(snapshot: Snapshot, seconds = 15): Promise<number> {
  let looks = 0;
  const collector = {
    snapshot: () => snapshot,
    settled: () => Promise.resolve(),
    identified: () => Promise.resolve(),
    async lookAgain() {
      looks += 1;
    },
  };
  await takeOneLook(collector, seconds * 1000, () => now);
  return looks;
}

const unwell = cluster({hosts: [host(1), hostWithStoppedNode(2), host(3)]});

test('a cluster that does not look healthy is read a second time, and a healthy one is not', async () => {
  expect([await secondLooks(unwell), await secondLooks(cluster({}))]).toEqual([1, 0]);
});

test('there is no second look without time for it, or without a host that answers', async () => {
  expect([await secondLooks(unwell, 1), await secondLooks(cluster({hosts: [1, 2, 3].map(deadHost)}))]).toEqual([0, 0]);
});
