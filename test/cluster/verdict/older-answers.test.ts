import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import type {ClusterEvent} from '../../../source/cluster/servers/monitor-reading.ts';
import {cluster, failedSample, host, monitorNode, now, serverTime} from '../example-cluster.ts';
import {seeing} from './verdict-case.ts';

// The monitor is read at each change, the nodes once a second. So the primary's list of standbys can be older than their states.

/** Both standbys became secondary some seconds ago, and the primary lists none or only some of them. */
function standbysSince(seconds: number, listed: readonly number[], events: readonly ClusterEvent[] = []) {
  const nodes = [1, 2, 3].map(id => monitorNode(id, {stateAgeSeconds: seconds}));
  return assess({...cluster({nodes, hosts: [seeing(listed), host(2), host(3)]}), events}, now).verdict;
}

function event(secondsAgo: number, nodeId: number, state: ClusterEvent['reportedState'], description = '') {
  return {
    ...{id: 100 - secondsAgo, at: serverTime - secondsAgo * 1000, group: 0, nodeId, nodeName: `pg_node${nodeId}`},
    ...{reportedState: state, assignedState: state, description},
    ...{timeline: 1, lsn: undefined, candidatePriority: 50, replicationQuorum: true},
  };
}

const switchover = (endedSecondsAgo: number) => [
  event(90, 2, 'primary'),
  event(endedSecondsAgo + 2, 2, 'draining', 'after a user-initiated failover'),
  event(endedSecondsAgo, 1, 'primary'),
  ...[2, 3].map(id => event(endedSecondsAgo, id, 'secondary')),
];

test('a switchover is not over until the new primary lists its standbys', () => {
  expect(standbysSince(0.2, [], switchover(1))).toMatchObject({
    level: 'changing',
    summary: 'switchover pg_node2 -> pg_node1, 3 s',
  });
  expect(standbysSince(0.2, [2, 3], switchover(1)).level).toBe('healthy');
});

test('a standby that has just come back joins until the primary lists it', () => {
  expect(standbysSince(0.2, [2], switchover(40))).toMatchObject({
    level: 'changing',
    summary: expect.stringContaining('pg_node1 accepts writes; pg_node3 joins: it connects to the primary'),
  });
});

test('a standby that the primary does not list after five seconds is not connected', () => {
  expect(standbysSince(5, [2], switchover(6))).toMatchObject({
    level: 'degraded',
    summary: expect.stringContaining('pg_node3 is not connected to the primary'),
  });
});

test('a switchover is not over while psql has yet to find a restarted standby running', () => {
  const levelAfter = (seconds: number) => {
    const nodes = [1, 2, 3].map(id => monitorNode(id, {stateAgeSeconds: seconds}));
    const restarted = host(3, {postgres: failedSample('postgres-down', 'PostgreSQL in pg_node3 stopped')});
    const snapshot = cluster({nodes, hosts: [seeing([2, 3]), host(2), restarted]});
    return assess({...snapshot, events: switchover(Math.ceil(seconds))}, now).verdict.level;
  };
  expect([0.2, 5].map(levelAfter)).toEqual(['changing', 'degraded']);
});

test('a primary whose answer has aged makes the verdict unknown, not degraded without a cause', () => {
  const primary = host(1);
  const postgres = primary.postgres && {...primary.postgres, at: now - 6000, tookMs: 900};
  const {verdict, findings} = assess(cluster({hosts: [{...primary, postgres}, host(2), host(3)]}), now);
  expect(verdict).toMatchObject({level: 'unknown', summary: 'pg_node1 accepts writes; its last answer is too old'});
  expect(findings[0]?.code).toBe('wait');
});
