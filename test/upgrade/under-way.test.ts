import {expect, test} from 'vitest';
import {actionKinds} from '../../source/actions/registry.ts';
import {type UpgradeNote, upgradePhases} from '../../source/cluster/readings/notes/upgrade-note.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {newestOf, parseNodeData} from '../../source/upgrade/newest-data.ts';
import {formatPause} from '../../source/upgrade/rehearsal/pause.ts';
import {awayFromMonitorCheck} from '../../source/upgrade/upgrade-guards.ts';
import {requestOf} from '../actions/request-of.ts';
import {cluster, situationOf, withoutMonitor} from '../actions/situation.ts';
import {orders} from '../bootstrap/fixtures.ts';
import {at, container} from '../snapshots/snapshot.ts';

const sample = <Value>(value: Value) => ({value, at, source: 'test'});

function withNotes(snapshot: Snapshot, ...notes: readonly UpgradeNote[]): Snapshot {
  const hosts = snapshot.hosts.map((host, index) => ({...host, upgrade: sample(notes[index] ?? notes[0] ?? null)}));
  return {...snapshot, hosts};
}

const withContainers = (state: 'exited' | undefined): Snapshot => ({
  ...withoutMonitor(cluster()),
  newestBackup: at - 1000,
  hosts: cluster().hosts.map(host => ({
    ...host,
    postgres: undefined,
    containers: sample(
      state === undefined
        ? []
        : [host.node, host.monitor].flatMap(each => (each ? container(each.container, {state}) : [])),
    ),
  })),
});

const states = {running: cluster(), stopped: withContainers('exited'), removed: withContainers(undefined)};
const underWay = upgradePhases.filter(phase => phase !== 'upgraded' && phase !== 'returned');

test.each(underWay.flatMap(phase => Object.entries(states).map(([name, seen]) => [phase, name, seen] as const)))(
  'in the phase %s, with %s containers, the only advice is to wait or to continue, and no action changes the cluster',
  (phase, _name, seen) => {
    const situation = situationOf(withNotes(seen, {phase}));
    const {findings, verdict, nodes} = situation.assessment;
    expect(findings).toMatchObject([{code: 'upgrade-under-way', remedy: expect.stringContaining('`pgaf upgrade`')}]);
    const advice = [verdict.summary, findings[0]?.remedy, ...nodes.map(({error}) => error?.remedy)].join('\n');
    expect(advice).not.toMatch(/container start|cold start|compose|docker|restore|bootstrap/);
    const actions = actionKinds.filter(({tier}) => tier !== 'read').map(kind => kind.of(requestOf(kind, 'pg_node2')));
    expect(actions.filter(action => action.available(situation).available).map(({title}) => title)).toEqual([]);
  },
);

test.each<UpgradeNote>([{phase: 'upgraded'}, {phase: 'returned'}, {phase: 'stopping', round: 1, isOver: true}])(
  'the upgrade note %j changes nothing',
  note => expect(situationOf(withNotes(cluster(), note)).assessment).toEqual(situationOf(cluster()).assessment),
);

test('a host that has missed the end is a finding, and its old note holds up no action', () => {
  const situation = situationOf(withNotes(cluster(), {phase: 'upgraded', round: 1}, {phase: 'switching'}));
  expect(situation.assessment.findings[0]).toMatchObject({title: 'vm2 has missed the end of an upgrade'});
  expect(
    actionKinds
      .find(({id}) => id === 'switchover')
      ?.of({})
      .available(situation),
  ).toEqual({available: true});
});

test.each([
  [['data 1 0/5000', 'data 1 1/10'], 'b'],
  [['data 1 primary', 'data 1 9/0'], 'a'],
  [['data 1 primary', 'data 2 0/10'], 'b'],
  [['data 1 0/0', 'data 1 0/10'], 'b'],
  [['data 1 0/10', 'data 1 0/10'], 'b'],
  [['data 1 0/10', 'no data'], 'a'],
])('of %j, the upgrade creates the cluster around the data of %s', (lines, name) => {
  const node = (name: string) => ({
    container: name,
    host: name,
    address: name,
    port: 1,
    storage: {volume: name},
    candidatePriority: 0,
    replicationQuorum: true,
  });
  const all = lines.flatMap((line, index) => parseNodeData(node(index === 0 ? 'a' : 'b'), line) ?? []);
  const nodes = {
    a: {candidatePriority: 10, replicationQuorum: true},
    b: {candidatePriority: 50, replicationQuorum: true},
  };
  expect(newestOf(all, {nodes})?.node.container).toBe(name);
});

test('the time without writes is a range that holds what a busy machine needs', () => {
  expect(formatPause(10)).toBe('10 s to 35 s');
});

test("an upgrade refuses a primary on the monitor's VM, unless no other node may take over", () => {
  expect(awayFromMonitorCheck(orders, 'pg_node1').result).toBe('pass');
  expect(awayFromMonitorCheck(orders, 'pg_node3')).toMatchObject({
    result: 'fail',
    remedy: 'first type `pgaf switchover --to pg_node1`',
  });
  const nodes = orders.nodes.map(node => (node.container === 'pg_node3' ? node : {...node, candidatePriority: 0}));
  expect(awayFromMonitorCheck({...orders, nodes}, 'pg_node3').result).toBe('pass');
});
