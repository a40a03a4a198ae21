import {expect, test} from 'vitest';
import {locateServer} from '../../../source/actions/checks/cluster-facts.ts';
import {situationOf} from '../../../source/actions/context.ts';
import {deleteAside} from '../../../source/actions/members/old-data.ts';
import {switchover} from '../../../source/actions/primary/switchover.ts';
import {assess} from '../../../source/cluster/assess.ts';
import type {ReplicationState} from '../../../source/cluster/replication-state.ts';
import {cluster, now, primaryReading, replicationRow, sample, serverTime} from '../example-cluster.ts';

type Step = [node: number, reported: ReplicationState, assigned: ReplicationState, timeline: number];

/** pg_node1 has replaced a primary, and is on timeline 3 now. */
function afterFailover({oldId = 2, oldTimeline = 3, reportedTimeline = 3}) {
  const steps: Step[] = [
    [oldId, 'primary', 'primary', oldTimeline],
    [oldId, 'primary', 'draining', oldTimeline],
    [1, 'wait_primary', 'wait_primary', reportedTimeline],
    [1, 'primary', 'primary', reportedTimeline],
  ];
  return cluster({snapshot: {events: eventsOf(steps)}});
}

function eventsOf(steps: readonly Step[]) {
  return steps.map(([nodeId, reportedState, assignedState, timeline], id) => ({
    id,
    at: serverTime - 3_600_000 + id * 1000,
    group: 0,
    nodeId,
    nodeName: `pg_node${nodeId === 1 ? 1 : 2}`,
    reportedState,
    assignedState,
    timeline,
    lsn: undefined,
    candidatePriority: 50,
    replicationQuorum: true,
    description: '',
  }));
}

test('an old primary that streams after a promotion on its own timeline needs a reclone, and gets no switchover', () => {
  const snapshot = afterFailover({});
  expect(assess(snapshot, now)).toMatchObject({
    verdict: {level: 'degraded', writable: true},
    findings: expect.arrayContaining([
      expect.objectContaining({code: 'R28', moves: [expect.objectContaining({action: 'reclone', node: 'pg_node2'})]}),
    ]),
  });
  const checks = switchover.of({}).preflight(situationOf({snapshot, assessment: assess(snapshot, now), now}));
  expect(checks).toContainEqual(expect.objectContaining({id: 'timeline-pg_node2', result: 'fail'}));
});

test.each([
  ['the promotion began a new timeline', {oldTimeline: 2}],
  ['pg_autoctl only reported the old timeline', {oldTimeline: 2, reportedTimeline: 2}],
  ['the old primary was recloned, and has a new id', {oldId: 9}],
])('a missed fork is not reported if %s', (_, failover) => {
  expect(assess(afterFailover(failover), now).verdict.level).toBe('healthy');
});

/** pg_node2 has lost against pg_node1, without ever being the only primary. */
const twoWinners = (timeline: number): readonly Step[] => [
  [1, 'primary', 'draining', timeline - 1],
  [1, 'stop_replication', 'stop_replication', timeline],
  [2, 'stop_replication', 'stop_replication', timeline],
  [1, 'wait_primary', 'wait_primary', timeline],
  [2, 'stop_replication', 'demoted', timeline],
  [2, 'secondary', 'secondary', timeline],
];

test.each([3, 2])('the loser of two promotions to timeline %i is not a healthy standby on timeline 3', timeline => {
  const snapshot = cluster({snapshot: {events: eventsOf(twoWinners(timeline))}});
  const {verdict, findings} = assess(snapshot, now);
  expect(verdict).toMatchObject({level: 'degraded', toleratesFailures: 0});
  expect(findings[0]).toMatchObject({code: 'R28', node: 'pg_node2', title: expect.stringContaining('both written')});
  const situation = situationOf({snapshot, assessment: assess(snapshot, now), now});
  const place = locateServer(situation, 'pg_node2');
  expect(place && deleteAside(situation, place).argv.at(-1)).toBe(String(timeline));
});

test('a new copy ends the fork', () => {
  const events = eventsOf([...twoWinners(3), [2, 'wait_standby', 'catchingup', 1], [2, 'secondary', 'secondary', 3]]);
  expect(assess(cluster({snapshot: {events}}), now).verdict.level).toBe('healthy');
});

test('the network is not blamed if the forked standby does not stream', () => {
  const healthy = cluster({snapshot: {events: eventsOf(twoWinners(3))}});
  const postgres = sample(primaryReading({replication: [replicationRow(3)]}));
  const {findings} = assess(
    {...healthy, hosts: healthy.hosts.map((host, index) => (index === 0 ? {...host, postgres} : host))},
    now,
  );
  expect(findings[0]).toMatchObject({code: 'R28', node: 'pg_node2'});
  expect(JSON.stringify(findings)).not.toMatch(/network|firewall/);
});
