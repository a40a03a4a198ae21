import {expect, test} from 'vitest';
import {parseLsn} from '../../../source/cluster/lsn.ts';
import {replicationStates} from '../../../source/cluster/replication-state.ts';
import {eventTimelineOf} from '../../../source/triage/timeline/event-timeline.ts';

const stateOf = (word: string | undefined) => replicationStates.find(state => state === word) ?? 'unknown';

/** Each line is an event of the monitor: the node's number, its reported and assigned state, its LSN, and `off` outside the quorum. */
function lossOf(...lines: readonly string[]) {
  const events = lines
    .flatMap(text => text.trim().split(/\s*\n\s*/))
    .map((line, id) => {
      const [node, reported, assigned, lsn = '', quorum] = line.split(' ');
      const states = {reportedState: stateOf(reported), assignedState: stateOf(assigned)};
      const replicationQuorum = quorum !== 'off';
      const settings = {group: 0, timeline: 1, candidatePriority: 50, replicationQuorum, description: ''};
      return {
        id,
        at: id * 1000,
        nodeId: Number(node),
        nodeName: `pg_node${node}`,
        ...states,
        ...settings,
        lsn: parseLsn(lsn),
      };
    });
  return eventTimelineOf({events}).failovers.at(-1)?.dataLoss;
}

/** A power cut on the lab, in which pg_node3 had replayed only up to 0/147B4EB8. */
const failover = (received: string, {written = received, synchronousSince = '0/1000000'} = {}) => `
  1 wait_primary primary 0/1000000
  1 primary primary ${synchronousSince}
  2 secondary secondary 0/1000000
  3 secondary secondary 0/1000000
  1 primary draining ${written}
  2 secondary report_lsn 0/1E7D7588
  3 secondary report_lsn ${received}
  3 report_lsn report_lsn 0/147B4EB8
  2 report_lsn prepare_promotion 0/1E7D7588
  3 report_lsn join_secondary 0/1AA5D1D8
  2 stop_replication stop_replication 0/1E7D7718
  2 wait_primary wait_primary 0/1E7DC0C0`;
const follows = '3 secondary secondary 0/1E7E8B90';
const isRecloned = `3 join_secondary dropped\n3 wait_standby catchingup\n${follows}`;

test.each([
  ['', ''],
  [', also after its reclone', isRecloned],
])('a standby that had received WAL past the fork is named%s', (_, later) => {
  expect(lossOf(`${failover('0/1E833780')}\n${later}`)).toEqual({
    possible: true,
    because: 'pg_node3 had received 368 kB of WAL that pg_node2 lacks',
  });
});

test('WAL that the standby reports only after the election counts too', () => {
  expect(lossOf(failover('0/1E7D7588'), '3 join_secondary secondary 0/1E833780')?.possible).toBe(true);
});

test.each([
  ['has not followed yet', '3 join_secondary join_secondary'],
  ['follows only after a reclone', isRecloned],
])('data loss is not known while the other standby %s', (_, later) => {
  expect(lossOf(failover('0/1E7D7588'), later)?.possible).toBeNull();
});

test('no synchronous commit is lost once the other standby follows, and discarded WAL is stated', () => {
  expect(lossOf(failover('0/1E7D7588', {written: '0/20AD7718'}), follows)).toEqual({
    possible: false,
    exceptAsynchronous: true,
    because: 'pg_node2 has all WAL that pg_node3 had received; 35 MB that only pg_node1 had are discarded',
  });
});

test('commits from before synchronous replication may be lost if no standby had received them', () => {
  expect(lossOf(failover('0/1E7D7588', {synchronousSince: '0/1F000000'}), follows)?.possible).toBe(true);
});

const twoWinners = (...later: readonly string[]) =>
  lossOf(
    `1 primary primary
    1 primary draining
    2 report_lsn fast_forward
    1 report_lsn prepare_promotion`,
    ...later,
  );
const returns = '1 wait_primary wait_primary';

test.each([
  ['accepted writes before it', ['2 stop_replication wait_primary', returns], true],
  ['accepted writes after it', [returns, '2 prepare_promotion stop_replication', '2 wait_primary wait_primary'], true],
  ['was promoted, and stayed read-only', ['2 prepare_promotion stop_replication', returns], null],
  ['was never promoted', ['2 fast_forward report_lsn', returns], false],
])('if the old primary wins again, and another winner %s, the loss follows from that', (_, later, possible) => {
  expect(twoWinners(...later)?.possible).toBe(possible);
});

test('commits may be lost if the only standby has left the quorum since its last event', () => {
  const loss = lossOf(`1 primary primary 0/1000000
    2 secondary secondary 0/1000000
    1 primary draining 0/3000000
    2 secondary prepare_promotion 0/2000000 off
    2 wait_primary wait_primary 0/2000000 off`);
  expect(loss).toMatchObject({possible: true, because: expect.stringContaining('no standby was synchronous')});
});

test('commits may be lost if the old primary was told to commit alone, and has not reported that', () => {
  const loss = lossOf(`1 primary primary 0/1000000
    2 secondary secondary 0/1000000
    1 primary wait_primary 0/1000000
    2 report_lsn prepare_promotion 0/2000000
    1 primary demote_timeout 0/1000000
    2 wait_primary wait_primary 0/2000000`);
  expect(loss).toMatchObject({possible: true, because: expect.stringContaining('did not wait for a standby')});
});
