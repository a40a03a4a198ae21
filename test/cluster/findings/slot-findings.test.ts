import {expect, test} from 'vitest';
import {situationOf} from '../../../source/actions/context.ts';
import {finishElection} from '../../../source/actions/primary/finish-election.ts';
import {assess} from '../../../source/cluster/assess.ts';
import {lsnAt} from '../../../source/cluster/lsn.ts';
import type {DiskReading, HostSnapshot, Snapshot} from '../../../source/cluster/snapshot.ts';
import {
  cluster,
  deadHost,
  failedSample,
  host,
  monitorNode,
  now,
  primaryReading,
  sample,
  standbyReading,
} from '../example-cluster.ts';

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

/** The fix for a node's inactive slot on the primary. */
function fixFor(nodeId: number, more: Partial<Snapshot> = {}, other: HostSnapshot = host(2)) {
  const slot = {name: `pgautofailover_standby_${nodeId}`, nodeId, active: false, retainedBytes: 30 * gigabyte};
  const hosts = [host(1, {nodeDisk: sample(disk), postgres: sample(primaryReading({slots: [slot]}))}), other, host(3)];
  return assess(cluster({hosts, snapshot: more}), now).findings.find(({code}) => code === 'slot-keeps-wal')?.remedy;
}

const unread: Partial<Snapshot> = {monitor: failedSample('monitor-refused', 'refused')};

test('no fix drops the slot of a standby while only the monitor is down', () => {
  expect(fixFor(2, unread)).toMatch(/^The slot is for pg_node2\. Bring it back: /);
  const {identity: _identity, ...unidentified} = host(2);
  expect(fixFor(2, unread, unidentified)).toMatch(/^The slot is for node 2 .*Do not drop the slot/);
});

test('the slot of a node that has left the cluster can be dropped', () => {
  expect(fixFor(7)).toMatch(/^Node 7, which needed the slot, has left the cluster\. Drop the slot, on .*drop_replic/);
});

const lost = {name: 'pgautofailover_standby_2', nodeId: 2, active: false, retainedBytes: undefined, walStatus: 'lost'};
const third = host(3, {postgres: sample(standbyReading({slots: [lost]}))});

test('a standby whose WAL is lost is recloned, once its VM is back', () => {
  const first = host(1, {postgres: sample(primaryReading({slots: [lost]}))});
  const fixWith = (second: HostSnapshot) =>
    assess(cluster({hosts: [first, second, host(3)]}), now).findings.find(({code}) => code === 'R25')?.remedy;
  expect(fixWith(host(2))).toBe('Copy the data of pg_node1 again: :reclone pg_node2');
  expect(fixWith(deadHost(2))).toMatch(/^Once \S+ is back, copy the data/);
});

test('a standby drops its lost slot for a node that follows the primary, which needs no new copy', () => {
  const {findings} = assess(cluster({hosts: [host(1), host(2), third]}), now);
  expect(findings.filter(({severity}) => severity !== 'info')).toMatchObject([
    {code: 'lost-slot', node: 'pg_node3', remedy: expect.stringContaining('pg_drop_replication_slot')},
  ]);
});

test('an election whose winner needs lost WAL ends with the node that has the newest WAL', () => {
  const nodes = [
    monitorNode(1, {assignedState: 'draining', health: 'bad', reportAgeSeconds: 100}),
    monitorNode(2, {reportedState: 'report_lsn', assignedState: 'fast_forward', stateAgeSeconds: 70, lsn: lsnAt(1n)}),
    monitorNode(3, {reportedState: 'report_lsn', assignedState: 'report_lsn'}),
  ];
  const snapshot = cluster({nodes, hosts: [deadHost(1), host(2), third]});
  const assessment = assess(snapshot, now);
  expect(assessment.findings.find(({code}) => code === 'R09')).toMatchObject({
    title: expect.stringContaining('needs WAL that was removed'),
    moves: [{action: 'finish-election', node: 'pg_node3'}],
  });
  const refusals = (node: string) =>
    finishElection
      .of({node})
      .preflight(situationOf({snapshot, assessment, now}))
      .flatMap(({id, result, absolute}) => (result === 'fail' && absolute ? id : []));
  expect([refusals('pg_node3'), refusals('pg_node2')]).toEqual([[], ['newest-wal']]);
});
