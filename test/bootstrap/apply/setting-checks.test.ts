import {expect, test} from 'vitest';
import {actionSteps} from '../../../source/bootstrap/apply/action-steps.ts';
import {plannedSettingChecks} from '../../../source/bootstrap/apply/setting-checks.ts';
import type {DesiredCluster} from '../../../source/bootstrap/files/desired-cluster.ts';
import type {BootstrapStep} from '../../../source/bootstrap/plan/step.ts';
import {settingSteps} from '../../../source/bootstrap/plan/steps/setting-steps.ts';
import {current} from '../../../source/cluster/sample.ts';
import type {MonitorNode} from '../../../source/cluster/servers/monitor-reading.ts';
import type {Snapshot} from '../../../source/cluster/snapshot.ts';
import {steered, stepwise} from '../../actions/run/stepwise.ts';
import {type Changes, cluster, dead, situationOf, withoutMonitor} from '../../actions/situation.ts';
import {monitorNode, snapshot, withNodes} from '../../snapshots/snapshot.ts';
import {clusterOf, orders} from '../fixtures.ts';
import {adaptersWithout} from '../work-adapters.ts';

const maintenance: Partial<MonitorNode> = {reportedState: 'maintenance', assignedState: 'maintenance'};
const alone: Partial<MonitorNode> = {reportedState: 'wait_primary', assignedState: 'wait_primary'};
const bothResting: Changes = {numberSyncStandbys: 0, nodes: {1: alone, 2: maintenance, 3: maintenance}, streaming: []};

const settingsFor = (seen: Snapshot, desired = orders) =>
  settingSteps(desired, current(seen.monitor), ['docker']).filter(({from, to}) => from !== to);
const start = (container: string): BootstrapStep => ({
  kind: 'container',
  host: 'vm2',
  container,
  argv: [],
  waitsFor: 'node',
});
const third = (more: Partial<DesiredCluster['nodes'][number]>): DesiredCluster => ({
  ...orders,
  nodes: orders.nodes.map(node => (node.host === 'vm3' ? {...node, ...more} : node)),
});

function faultsOf(seen: Snapshot, desired = orders, before: readonly BootstrapStep[] = []) {
  const steps = [...before, ...settingsFor(seen, desired)];
  expect(steps.length).toBeGreaterThan(before.length);
  return plannedSettingChecks({cluster: desired, plan: {steps}}, situationOf(seen)).filter(
    ({result}) => result === 'fail',
  );
}

test('apply refuses number-sync-standbys 1 while both standbys are in maintenance, also if it starts one', () => {
  for (const before of [[], [start('pg_node2')]])
    expect(faultsOf(cluster(bothResting), orders, before)).toMatchObject([
      {
        id: 'healthy',
        absolute: true,
        fault: expect.stringMatching(/^cannot set number-sync-standbys to 1: .* 0 are healthy/),
      },
      {id: 'acknowledged'},
    ]);
});

test.each<[string, Changes, DesiredCluster, readonly string[]]>([
  ['a priority while no standby streams', {streaming: []}, third({candidatePriority: 10}), ['acknowledged']],
  [
    'the quorum for a node in maintenance',
    {nodes: {3: {...maintenance, replicationQuorum: false}}},
    orders,
    ['target'],
  ],
  [
    'number-sync-standbys 0 while the monitor counts isolated standbys',
    {streaming: []},
    {...orders, settings: {...orders.settings, numberSyncStandbys: 0}},
    ['counted-pg_node2', 'counted-pg_node3', 'acknowledged'],
  ],
])('apply refuses %s', (_, changes, desired, ids) => {
  expect(faultsOf(cluster(changes), desired).map(({id}) => id)).toEqual(ids);
});

test.each<[string, Snapshot, DesiredCluster, readonly BootstrapStep[]]>([
  ['a new cluster', withoutMonitor(cluster()), orders, [start('pg_monitor')]],
  [
    'nodes that it creates',
    withNodes([monitorNode(1, {reportedState: 'single', assignedState: 'single'})]),
    {...orders, settings: {...orders.settings, numberSyncStandbys: 0}},
    [start('pg_node2'), start('pg_node3')],
  ],
  [
    'a node that it starts',
    cluster({numberSyncStandbys: 0, nodes: {3: dead(30)}, streaming: [2]}),
    orders,
    [start('pg_node3')],
  ],
  [
    'a node that it adds to the quorum first',
    cluster({numberSyncStandbys: 0, nodes: {3: {replicationQuorum: false}}}),
    orders,
    [],
  ],
  ['a smaller quorum, after it has lowered number-sync-standbys', cluster(), third({replicationQuorum: false}), []],
])('the settings of apply pass their checks with %s', (_, seen, desired, before) => {
  expect(faultsOf(seen, desired, before)).toEqual([]);
});

test('a setting does not run if its checks fail right before its step', async () => {
  const configuration = clusterOf({});
  const adapters = adaptersWithout(configuration, {
    host: () => undefined,
    snapshot,
    subscribe: () => () => {},
    refresh() {},
  });
  const steps = actionSteps(orders, settingsFor(cluster({numberSyncStandbys: 0})), {configuration, adapters});
  const run = steered(stepwise(steps), cluster(bothResting));
  await run.after(1);
  expect((await run.ended).outcome).toMatchObject({message: expect.stringContaining('needs 2 healthy standbys')});
  expect(run.executed).toEqual([]);
});
