import {expect, test} from 'vitest';
import type {Action, Check, Request} from '../../../source/actions/action.ts';
import {forgetSteps} from '../../../source/actions/members/leaving.ts';
import {actionKind} from '../../../source/actions/registry.ts';
import {blockingCheck, confirmationOf, openAction} from '../../../source/actions/run/action-run.ts';
import type {ReplicationState} from '../../../source/cluster/replication-state.ts';
import {failed} from '../../../source/cluster/sample.ts';
import type {MonitorNode} from '../../../source/cluster/servers/monitor-reading.ts';
import type {Container, Snapshot} from '../../../source/cluster/snapshot.ts';
import {setupReading} from '../../snapshots/setup.ts';
import {at, container, monitorNode, monitorReading, snapshot, withNodes} from '../../snapshots/snapshot.ts';
import {electing, switched} from '../primary/steered-switchover.ts';
import {cluster, situationOf, withoutMonitor} from '../situation.ts';

const actionOf = (id: string, request: Request): Action => actionKind(id)?.of(request) ?? expect.unreachable(id);
const sample = <Value>(value: Value) => ({value, at, source: 'test'});
const inState = (state: ReplicationState) => ({reportedState: state, assignedState: state});
const withNode = (id: number, more: Partial<MonitorNode>) => cluster({nodes: {[id]: more}});
const listing = (more: Partial<Container>) => ({containers: sample([container('pg_node2', more)])});
const withContainer = (more: Partial<Container>) => cluster({hosts: {2: listing(more)}});

const [primary, standby, stranger] = [{node: 'pg_node1'}, {node: 'pg_node2'}, {node: 'pg_node9'}];
const reboot = {options: ['reboot']};
const silent = {reportAgeSeconds: 60};
const healthy = snapshot();
const link = failed<never>(undefined, {kind: 'timeout', message: 'no answer'}, at, 'ssh');
const ambiguous = failed<never>(undefined, {kind: 'configuration', message: 'two fit'}, at, 'configuration');
const shared = {elsewhere: [{id: 9, formation: 'billing'}]};
const tablespace = {
  ...listing({mounts: []}),
  nodeSetup: sample({...setupReading(at - 86_400_000), tablespaces: ['/fast']}),
};
const droppedInElection = cluster({nodes: {1: inState('draining'), 2: {assignedState: 'dropped'}}});

/** The checks of which each alone would refuse. */
function refusing(checks: readonly Check[], forced: boolean): readonly string[] {
  return checks.flatMap(check => blockingCheck([check], forced)?.id ?? []);
}

type Row = [action: string, condition: string, request: Request, seen: Snapshot, check: string];

test.each<Row>([
  [
    'switchover',
    'the reading is old',
    {},
    snapshot({monitor: {...sample(monitorReading()), at: at - 6000}}),
    'monitor-fresh',
  ],
  [
    'switchover',
    'a lag is unknown',
    {},
    cluster({streaming: null, nodes: {1: {lsn: undefined}, 2: {lsn: undefined}}}),
    'lag-pg_node2',
  ],
  ['promote', 'the node has priority 0', standby, withNode(2, {candidatePriority: 0}), 'target'],
  ['failover', 'nothing would stop the primary', {}, withNode(1, silent), 'primary-reports'],
  ['finish-election', 'the winner is silent', standby, withNode(2, {...inState('fast_forward'), ...silent}), 'reports'],
  ['container-stop', 'a failover may need the node', standby, withNode(1, silent), 'failover-ahead'],
  ['container-stop', 'the container is gone', standby, withContainer({name: 'other'}), 'container'],
  ['maintenance-on', 'a failover was not allowed', primary, healthy, 'allow-failover'],
  ['maintenance-on', 'the primary is alone', standby, withNode(1, inState('wait_primary')), 'primary'],
  ['maintenance-on', 'the node is in an election', standby, withNode(2, inState('report_lsn')), 'target'],
  ['maintenance-off', 'there is no maintenance', standby, healthy, 'target'],
  ['maintenance-off', 'the node is silent', standby, withNode(2, {...inState('maintenance'), ...silent}), 'keeper'],
  ['outage-begin', "the monitor's VM has a node", {node: 'pg_monitor'}, healthy, 'node'],
  ['install-guard', 'the guard is unread', {}, healthy, 'guard'],
  ['renew-pools', 'no pool runs', {}, healthy, 'pools'],
  ['restart-autoctl', 'there is no primary', standby, electing, 'primary'],
  ['restart-autoctl', 'the node is silent', standby, withNode(2, silent), 'runs'],
  ['reload', 'the container is stopped', standby, withContainer({state: 'exited'}), 'container'],
  ['drop', 'an election waits for the node', primary, withNode(1, {...inState('draining'), ...silent}), 'not-primary'],
  ['cold-stop', 'the monitor is shared', {}, withNodes(monitorReading().nodes, shared), 'other-formations'],
  ['cold-stop', 'the only primary is silent', {}, withNode(1, {...inState('wait_primary'), ...silent}), 'primary'],
  ['rolling-restart', 'there is one node', {}, withNodes([monitorNode(1, inState('single'))]), 'primary'],
  ['rolling-restart', 'a reboot concerns two groups', reboot, withNode(3, {group: 1}), 'machines'],
  ['rolling-restart', 'a reboot would not be seen', reboot, cluster({hosts: {2: {boot: link}}}), 'boot'],
  ['rolling-restart', 'a container would stay off', reboot, withContainer({restartPolicy: 'no'}), 'restart-policy'],
])('%s is refused if %s', (id, _, request, seen, check) => {
  expect(refusing(openAction(actionOf(id, request), situationOf(seen)).checks, false)).toContain(check);
});

test.each<Row>([
  ['reclone', 'there is no primary to copy', standby, electing, 'primary'],
  ['reclone', 'the node could not start again', standby, withContainer({stalePidfile: '/tmp/pid'}), 'pidfile'],
  [
    'reclone',
    'a tablespace is on no volume',
    standby,
    cluster({hosts: {1: {nodeSetup: tablespace.nodeSetup}, 2: tablespace}}),
    'setup-volume-pg_node2',
  ],
  ['container-stop', 'two containers fit', standby, cluster({hosts: {2: {postgres: ambiguous}}}), 'container-vm2'],
  ['container-stop', 'the host is unreachable', standby, cluster({hosts: {2: {link}}}), 'host-vm2'],
  ['drop', 'the node is unknown', stranger, healthy, 'target'],
  ['drop', 'an election may need the dropped node', standby, droppedInElection, 'primary'],
  ['rejoin', 'the container is unknown', stranger, healthy, 'target'],
  ['terminate', 'the sessions are unread', {...primary, value: '7'}, healthy, 'sessions-read'],
  ['cold-stop', 'the monitor is of another cluster', {}, withNodes([], shared), 'monitor-of-another'],
  ['cold-start', 'the monitor cannot start', {}, withoutMonitor(cluster({hosts: {3: {link}}})), 'monitor'],
])('not even --force lets %s run if %s', (id, _, request, seen, check) => {
  expect(refusing(openAction(actionOf(id, request), situationOf(seen)).checks, true)).toContain(check);
});

test.each([
  ['was not dropped', healthy, 'dropped'],
  ['an election may need', droppedInElection, 'election'],
])('the registration on the monitor is not removed for a node that %s', (_, seen, check) => {
  const [step] = forgetSteps(situationOf(healthy), monitorNode(2));
  expect(refusing(step?.preflight?.(situationOf(seen)) ?? [], true)).toEqual([check]);
});

test('a standby that a failover has promoted since the confirmation is not stopped', () => {
  const step = actionOf('container-stop', standby).plan(situationOf(healthy)).steps.at(-1);
  expect(step?.proof?.(situationOf(switched)).forbidden).toEqual(['role=primary']);
});

test('a rolling reboot does not reboot a VM that still has the primary', async () => {
  const refused: string[] = [];
  await actionOf('rolling-restart', reboot).conduct?.({
    situation: () => situationOf(healthy),
    waitFor: () => undefined,
    signal: new AbortController().signal,
    async perform({title, preflight}) {
      if (refusing(preflight(situationOf(healthy)), false).includes('standby')) refused.push(title);
      return {kind: 'done', message: ''};
    },
  });
  expect(refused).toEqual(['Reboot of vm1']);
});

test('a destructive action is confirmed with the names of the cluster and the node', () => {
  expect(confirmationOf(openAction(actionOf('drop', standby), situationOf(healthy)), healthy.cluster)).toBe(
    'orders/pg_node2',
  );
});
