import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {anotherPrimary} from '../../source/actions/primary/new-primary.ts';
import {promotion} from '../../source/actions/primary/promotion.ts';
import {assess} from '../../source/cluster/assess.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {statusText} from '../../source/commands/status/status-text.ts';
import {parseRouterStatus} from '../../source/docker/router/router-status.ts';
import {ClusterScreen} from '../../source/screens/cluster/cluster-screen.tsx';
import {cluster, container, monitorNode, monitorReading, now, sample} from '../cluster/example-cluster.ts';
import {show} from '../screens/fixtures/show.tsx';
import {consoleState} from '../screens/fixtures/states.ts';
import {usualRouting, withRouters} from '../snapshots/routers.ts';
import {setupReading} from '../snapshots/setup.ts';

const routed = (others: Parameters<typeof withRouters>[0] = {}, snapshot = cluster({})) =>
  withRouters(others)(snapshot);
const seeing = (node: string, state: string, more = {}) => ({
  ...usualRouting,
  nodes: usualRouting.nodes.map(each => (each.name === node ? {...each, state} : each)),
  ...more,
});
const lost = seeing('pg_node1', 'silent', {writes: undefined});

function withPrimary(id: number, stateAgeSeconds: number): Snapshot {
  const state = (each: number) => (each === id ? 'primary' : 'secondary');
  const nodes = [1, 2, 3].map(each =>
    monitorNode(each, {reportedState: state(each), assignedState: state(each), stateAgeSeconds}),
  );
  return {...cluster({}), monitor: sample(monitorReading(nodes))};
}

test('routers that agree share a line, and a healthy cluster stays healthy', async () => {
  const assessment = assess(routed(), now);
  expect([assessment.verdict.level, assessment.findings]).toEqual(['healthy', assess(cluster({}), now).findings]);
  expect(statusText(routed(), assessment)).toContain('router on all 3: :5000 -> pg_node1  :5001 -> pg_node2, pg_node3');
  const stopped = routed({vm2: 'exited'});
  const window = show(consoleState(stopped, assess(stopped, now)), <ClusterScreen />);
  await window.shows(/routers 2 of 3 → pg_node1.*\n +router on ubuntu24.04-2: down/);
});

test.each([
  ['exited', 'router-down', null, 'On ubuntu24.04-2: docker start orders_router'],
  ['paused', 'router-down', null, 'On ubuntu24.04-2: docker unpause orders_router'],
  ['missing', 'router-down', true, 'Create it, which stops no node: `pgaf apply`'],
  [
    lost,
    'router-disagrees',
    null,
    'Read what the router says of pg_node1: on ubuntu24.04-2: docker logs -t --tail 20 orders_router',
  ],
  [seeing('pg_node3', 'refused'), 'router-disagrees', true, expect.stringContaining('why the login fails')],
  [
    {...usualRouting, nodes: usualRouting.nodes.slice(0, 2)},
    'router-disagrees',
    true,
    expect.stringContaining('--rolling'),
  ],
] as const)('a router that is %j is %s', (router, code, writable, fix) => {
  const {findings, verdict} = assess(routed({vm2: router}), now);
  expect([findings[0], verdict.writable]).toMatchObject([{code, remedy: fix}, writable]);
});

test.each([
  ['newer', 1, 'degraded', ['warn']],
  ['older', -1, 'healthy', []],
])(
  'the finding for a router that gets no answer from a streaming standby that is %s than it',
  (_, sign, level, results) => {
    const plain = routed({vm1: seeing('pg_node2', 'silent')});
    const startedAt = container('pg_node1').startedAt ?? 0;
    const nodeSetup = sample(setupReading(startedAt, {server: {dataSince: startedAt + sign * 1000}}));
    const snapshot = {...plain, hosts: plain.hosts.map((host, index) => (index === 1 ? {...host, nodeSetup} : host))};
    const assessment = assess(snapshot, now);
    const checks = promotion.of({node: 'pg_node2'}).preflight({snapshot, assessment, now, docker: new Map()});
    expect(assessment.verdict.level).toBe(level);
    expect(checks.filter(({id}) => id === 'routers').map(({result}) => result)).toEqual(results);
  },
);

test('a router has some seconds to follow a new primary, and an old answer is not shown', () => {
  expect(assess(routed({vm2: lost}, withPrimary(1, 2)), now).findings.map(({code}) => code)).not.toContain(
    'router-disagrees',
  );
  expect(assess(routed(), now + 6000).routers?.[0]).toMatchObject({state: 'unknown', writes: null});
});

test('a switchover waits for the routers, and names one that does not follow', () => {
  const situation = (snapshot: Snapshot) => ({snapshot, assessment: assess(snapshot, now), now, docker: new Map()});
  const followed = {...usualRouting, writes: 'pg_node2'};
  const after = (vm3: typeof followed | 'exited', seconds: number) =>
    anotherPrimary(
      situation(routed()),
      situation(routed({vm1: followed, vm2: followed, vm3}, withPrimary(2, seconds))),
    );
  const behind = {...followed, writes: 'pg_node1'};
  expect(after(behind, 1)).toEqual({
    state: 'pending',
    waitingFor: 'the router on ubuntu24.04-3 to send writes to pg_node2',
  });
  expect(after(behind, 30)).toMatchObject({
    state: 'done',
    message: expect.stringContaining('-3 does not send writes to it'),
  });
  for (const router of [followed, 'exited'] as const) expect(after(router, 1).state).toBe('done');
});

test('an old status means that a router hangs, and other text is not a status', async () => {
  expect(parseRouterStatus('99.1|90.0|a|b|a=primary b=standby')).toMatchObject({problem: {kind: 'router-hangs'}});
  expect(parseRouterStatus('90.2|90.0|||a=silent')).toMatchObject({value: {writes: undefined, reads: []}});
  await fc.assert(
    fc.property(fc.string({unit: 'binary'}), text => parseRouterStatus(`1|1|a\u001b${text}|b|a=primary`) === undefined),
  );
});
