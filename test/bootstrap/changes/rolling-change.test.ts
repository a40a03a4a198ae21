import {describe, expect, test} from 'vitest';
import {openAction} from '../../../source/actions/run/action-run.ts';
import {rollingChange} from '../../../source/bootstrap/changes/rolling-change.ts';
import {withNodesInMaintenance} from '../../../source/bootstrap/plan/left-in-maintenance.ts';
import type {ContainerRecreation} from '../../../source/bootstrap/plan/renewals.ts';
import {current} from '../../../source/cluster/sample.ts';
import type {HostSnapshot} from '../../../source/cluster/snapshot.ts';
import {type Changes, cluster, dead, situationOf} from '../../actions/situation.ts';
import {setupReading} from '../../snapshots/setup.ts';
import {at, container} from '../../snapshots/snapshot.ts';
import {hosts, madeHost, orders} from '../fixtures.ts';

const surveys = hosts.map(madeHost);
const all = ['pg_monitor', 'pg_node2', 'pg_node3', 'pg_node1'].map(renewal);

function renewal(name: string): ContainerRecreation {
  const id = container(name).id;
  return {
    host: name === 'pg_monitor' ? 'vm3' : `vm${name.at(-1)}`,
    container: name,
    id,
    reason: 'its mem_limit changed',
  };
}

function opened(renewals: readonly ContainerRecreation[], changes: Changes = {}) {
  return openAction(rollingChange(orders, renewals, surveys), situationOf(cluster(changes)));
}

function commands(renewals: readonly ContainerRecreation[], changes: Changes = {}): readonly string[] {
  return opened(renewals, changes).plan.steps.map(step => (step.argv ?? []).slice(-4).join(' '));
}

const anew = (name: string) => `-d --no-deps --force-recreate ${name}`;
const inMaintenance = (name: string) => [
  `${name} pg_autoctl enable maintenance`,
  anew(name),
  `${name} pg_autoctl disable maintenance`,
];

describe('`apply --rolling`', () => {
  test('takes the monitor first, then the standbys, and the primary after a switchover', () => {
    expect(commands(all)).toEqual([
      anew('pg_monitor'),
      ...inMaintenance('pg_node2'),
      ...inMaintenance('pg_node3'),
      ...[/checkpoint$/, /checkpoint$/, /checkpoint$/, /pgaf-pause/].map(each => expect.stringMatching(each)),
      expect.stringMatching(/perform_promotion\('default', 'pg_node2'\)$/),
      ...inMaintenance('pg_node1'),
    ]);
  });

  test('recreates only the outdated containers, and switches over only for the primary', () => {
    expect(commands([renewal('pg_node3')])).toEqual(inMaintenance('pg_node3'));
    expect(opened([renewal('pg_node3')]).plan.meaning).toContain('no switchover is needed: writes continue');
    expect(opened([renewal('pg_node1')]).plan.meaning.join()).toContain('5 s without a writable primary');
  });

  test('for a parameter, stops PostgreSQL of each standby in maintenance, switches over, and recreates nothing', () => {
    const {plan} = opened(all.slice(1).map(each => ({...each, keepsContainer: true})));
    const ofStandby = (name: string) => [
      `Maintenance of ${name}`,
      `stop PostgreSQL of ${name}`,
      `End of maintenance of ${name}`,
      `wait for the restarted PostgreSQL of ${name}`,
    ];
    const titles = plan.steps.map(({title}) => title);
    expect(titles.slice(0, 8)).toEqual([...ofStandby('pg_node2'), ...ofStandby('pg_node3')]);
    expect(plan.steps.at(-2)?.argv?.at(-1)).toContain('perform_promotion');
    expect(titles.at(-1)).toBe('wait for the restarted PostgreSQL of pg_node1');
    expect(JSON.stringify(plan)).not.toMatch(/recreate/);
  });

  test('takes PostgreSQL for restarted only when it reports another start', () => {
    const before = situationOf(cluster({}));
    const wait = opened([{...renewal('pg_node2'), keepsContainer: true}]).plan.steps.at(-1);
    const reading = current(before.snapshot.hosts[1]?.postgres) ?? expect.fail('no reading');
    const stateWith = (postgres: HostSnapshot['postgres']) =>
      wait?.until?.(before, situationOf(cluster({hosts: {2: {postgres}}}))).state;
    const error = {kind: 'postgres-down', message: 'down'} as const;
    expect(stateWith({value: reading, at, source: 'psql'})).toBe('pending');
    expect(stateWith({error, at, source: 'psql'})).toBe('pending');
    expect(stateWith({value: {...reading, startedAt: at}, at, source: 'psql'})).toBe('done');
  });

  test('names the unlogged tables before it begins, if it moves the primary', () => {
    const value = setupReading(0, {unloggedTables: [{name: 'shop.queue', createdAt: 0}]});
    const faults = (name: string) =>
      opened([renewal(name)], {hosts: {2: {nodeSetup: {value, at, source: 'psql'}}}}).checks.map(({fault}) => fault);
    const loss = expect.stringContaining('unlogged table shop.queue will be lost');
    expect(faults('pg_node1')).toContainEqual(loss);
    expect(faults('pg_node3')).not.toContainEqual(loss);
  });

  test('says why each container is recreated, and runs Compose on its file', () => {
    const step = opened(all).plan.steps[0];
    expect(step?.title).toBe('recreate pg_monitor: its mem_limit changed');
    expect(step?.argv?.join(' ')).toBe(
      'docker compose -p orders --project-directory /opt/pgaf -f /opt/pgaf/docker-compose.yml up -d --no-deps --force-recreate pg_monitor',
    );
  });

  test('skips the containers that another run has recreated', () => {
    const {plan} = opened(all);
    const others = cluster({hosts: {2: {containers: containers('pg_node2')}}});
    const held = plan.steps.filter(step => step.holds?.(situationOf(others)) === true);
    expect(held.map(step => (step.argv ?? []).slice(-4).join(' '))).toEqual(inMaintenance('pg_node2'));
  });

  test.each<[string, Changes, readonly string[]]>([
    ['of a healthy cluster passes', {}, []],
    ['is refused with a dead standby', {nodes: {2: dead(12)}, streaming: [3]}, ['quorum-pg_node2']],
    [
      'is refused while something moves (R55)',
      {nodes: {2: {assignedState: 'catchingup'}}},
      ['quorum-pg_node2', 'no-change'],
    ],
    [
      'is refused when nobody streams: the monitor is the only other thing that keeps the primary up (R19)',
      {streaming: []},
      ['streaming'],
    ],
  ])('%s', (_, changes, expected) => {
    const failed = opened(all, changes).checks.filter(check => check.result === 'fail');
    expect(new Set(failed.map(check => check.id))).toEqual(new Set(expected));
  });
});

function containers(name: string) {
  return {value: [container(name, {id: 'another'})], at: 0, source: 'docker'};
}

describe('apply --rolling after an interruption', () => {
  const resting = {reportedState: 'maintenance', assignedState: 'maintenance', health: 'bad'} as const;

  test('recreates the node that was left in maintenance, and runs no SQL on its stopped PostgreSQL', () => {
    const stepOn = (name: string) =>
      ({kind: 'server', host: '', what: name, argv: ['docker', 'exec', name, 'psql'], input: ''}) as const;
    const plan = {exists: [], drift: [], renewals: [], steps: ['pg_node2', 'pg_node3'].map(stepOn)};
    expect(
      withNodesInMaintenance(plan, orders, surveys, current(cluster({nodes: {2: resting}}).monitor)),
    ).toMatchObject({
      steps: [{what: 'pg_node3'}],
      renewals: [{container: 'pg_node2'}],
    });
  });

  test("switches over once, to the node that is back by then, and not to the one on the monitor's VM", () => {
    const promotions = commands(all, {nodes: {2: resting}}).filter(each => each.includes('perform_promotion'));
    expect(promotions).toEqual([expect.stringContaining("'pg_node2'")]);
  });
});

test("the switchover back from the monitor's VM expects the primary there", () => {
  const situation = situationOf(cluster({nodes: {2: {candidatePriority: 0}}}));
  const {steps} = rollingChange(orders, all, surveys).plan(situation);
  const pauses = steps.filter(({argv = []}) => argv.join(' ').includes('pgaf-pause'));
  expect(pauses.map(({host}) => host)).toEqual(['vm1', 'vm3']);
});
