import {expect, test} from 'vitest';
import {openAction} from '../../../source/actions/run/action-run.ts';
import {auditLine} from '../../../source/audit/audit-line.ts';
import {actionSteps} from '../../../source/bootstrap/apply/action-steps.ts';
import type {BootstrapStep} from '../../../source/bootstrap/plan/step.ts';
import {unconfirmedSteps} from '../../../source/bootstrap/plan/unconfirmed-steps.ts';
import {situationAt, stepwise} from '../../actions/run/stepwise.ts';
import {at, monitorNode, snapshot, withNodes} from '../../snapshots/snapshot.ts';
import {clusterOf, orders} from '../fixtures.ts';
import {adaptersWithout} from '../work-adapters.ts';

const configuration = clusterOf({});
const adapters = adaptersWithout(configuration, {
  host: () => undefined,
  snapshot,
  subscribe: () => () => {},
  refresh() {},
});
const stepsOf = (...planned: readonly BootstrapStep[]) => actionSteps(orders, planned, {configuration, adapters});
const argvIn = (container: string) => ['docker', 'exec', '-i', container, 'psql'];
const start: BootstrapStep = {
  kind: 'container',
  host: 'vm2',
  container: 'pg_node2',
  argv: ['docker-compose', 'up', 'pg_node2'],
  waitsFor: 'node',
};

test('the audit log has the command of each step, none of its secrets, and no step that only waits', () => {
  const secrets = {monitorPassword: 'monitorMonitorMonitor', replicationPassword: 'replicationReplication'};
  const argv = argvIn('pg_node1');
  const steps = stepsOf(
    {kind: 'image', host: 'vm1', from: 'vm2', image: 'citusdata/pg_auto_failover:15'},
    {kind: 'secrets', host: 'vm1', path: '/opt/pgaf/secrets.env', secrets},
    {
      kind: 'application',
      host: 'vm1',
      path: '/opt/pgaf/application.env',
      content: 'PGPASSWORD=applicationApplication\n',
    },
    {kind: 'password', host: 'vm1', role: 'autoctl_node', argv, password: secrets.monitorPassword},
    {kind: 'pgpass', host: 'vm1', container: 'pg_node1', argv, passwords: secrets},
    {
      kind: 'database',
      host: 'vm1',
      argv,
      database: {name: 'shop', user: 'shopper', from: []},
      password: 'applicationApplication',
    },
    start,
  );
  const operator = {user: 'root', sudoUser: undefined, machine: 'bastion', sshConnection: undefined};
  const place = {operator, cluster: 'orders', formation: 'default', userOn: () => 'ubuntu'};
  const line = auditLine(openAction(stepwise(steps), situationAt()), 'one', place, at);
  expect(line.steps.map(step => step.argv[0])).toEqual([
    'docker',
    'sh',
    'sh',
    'docker',
    'docker',
    'docker',
    'docker-compose',
  ]);
  for (const secret of [...Object.values(secrets), 'applicationApplication'])
    expect(JSON.stringify(line)).not.toContain(secret);
  expect(steps.map(({input}) => input).join()).toContain(secrets.replicationPassword);
});

test('the last wait names the nodes that do not serve yet', () => {
  const joining = monitorNode(2, {reportedState: 'wait_standby', assignedState: 'catchingup'});
  const now = situationAt(at, withNodes([monitorNode(1), joining, monitorNode(3)]));
  expect(stepsOf().at(-1)?.until?.(now, now)).toEqual({
    state: 'pending',
    waitingFor: 'pg_node2 (wait_standby -> catchingup)',
  });
});

test('steps that the plan did not show need a new confirmation, except for containers that it started', () => {
  const parameters = (container: string): BootstrapStep => ({
    kind: 'server',
    host: 'vm1',
    what: `parameters of ${container}`,
    argv: argvIn(container),
    input: '',
  });
  const setting = (from: string): BootstrapStep => ({
    kind: 'setting',
    host: 'vm3',
    what: 'number-sync-standbys',
    from,
    to: '1',
    argv: argvIn('pg_monitor'),
  });
  const plan = (...steps: readonly BootstrapStep[]) => ({exists: [], steps, renewals: [], drift: []});
  const rest = plan(parameters('pg_node2'), parameters('pg_node1'), setting('0'));
  expect(unconfirmedSteps(plan(start, setting('not known yet')), rest)).toEqual([parameters('pg_node1')]);
});
