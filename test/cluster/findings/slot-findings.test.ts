import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import type {DiskReading, HostSnapshot, Snapshot} from '../../../source/cluster/snapshot.ts';
import {cluster, failedSample, host, now, primaryReading, sample} from '../example-cluster.ts';

const gigabyte = 1024 ** 3;
const disk: DiskReading = {
  filesystems: [
    {
      ...{holds: 'data', device: '/dev/vda1', mount: '/var/lib/postgres'},
      ...{totalBytes: 100 * gigabyte, usedBytes: 60 * gigabyte, freeBytes: 40 * gigabyte},
    },
  ],
  ...{walBytes: 30 * gigabyte, logBytes: 0, leftovers: []},
};

/** The remedy for a node's inactive slot on the primary. */
function remedyFor(nodeId: number, more: Partial<Snapshot> = {}, other: HostSnapshot = host(2)) {
  const slot = {name: `pgautofailover_standby_${nodeId}`, nodeId, active: false, retainedBytes: 30 * gigabyte};
  const hosts = [host(1, {nodeDisk: sample(disk), postgres: sample(primaryReading({slots: [slot]}))}), other, host(3)];
  return assess(cluster({hosts, snapshot: more}), now).findings.find(({code}) => code === 'slot-keeps-wal')?.remedy;
}

const unread: Partial<Snapshot> = {monitor: failedSample('monitor-refused', 'refused')};

test('the slot of a standby is not dropped while only the monitor is away: its container says which node it is', () => {
  expect(remedyFor(2, unread)).toMatch(/^The slot is for pg_node2\. Bring it back: /);
  const {identity: _identity, ...unidentified} = host(2);
  expect(remedyFor(2, unread, unidentified)).toMatch(/^The slot is for node 2 .*Do not drop the slot/);
});

test('the slot of a node that has left the cluster can be dropped', () => {
  expect(remedyFor(7)).toMatch(
    /^Node 7, which needed the slot, has left the cluster\. Drop the slot, on .*drop_replic/,
  );
});
