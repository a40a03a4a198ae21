import {describe, expect, test} from 'vitest';
import {openAction} from '../../../source/actions/run/action-run.ts';
import {parameterLowering} from '../../../source/bootstrap/changes/lower-parameters.ts';
import {hbaBlock, hbaLines} from '../../../source/bootstrap/files/pg-hba.ts';
import {planBootstrap} from '../../../source/bootstrap/plan/plan.ts';
import {renewalsOf} from '../../../source/bootstrap/plan/renewals.ts';
import {titleOf} from '../../../source/bootstrap/plan/step.ts';
import type {HostSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import {loweredParameters} from '../../../source/bootstrap/survey/lowered-parameters.ts';
import type {ServerSurvey} from '../../../source/bootstrap/survey/server.ts';
import {type Changes, cluster, dead, situationOf} from '../../actions/situation.ts';
import {monitorNode, monitorReading} from '../../snapshots/snapshot.ts';
import {bareServer, hosts, madeHostOf, orders} from '../fixtures.ts';

const described = {...orders, settings: {...orders.settings, parameters: {work_mem: '8MB', max_connections: '120'}}};
const three = monitorReading([1, 2, 3].map(id => monitorNode(id)));

/** The hosts while each node runs with the given max_connections, set by an earlier bootstrap. `more` has further changes. */
function running(
  connections: Readonly<Record<string, number>>,
  more: Partial<ServerSurvey> = {},
): readonly HostSurvey[] {
  return hosts.map(host => ({
    ...madeHostOf(described, host),
    servers: new Map(
      described.nodes
        .filter(node => node.host === host)
        .map(node => {
          const now = connections[node.container] ?? 200;
          const set = new Map([
            ['work_mem', '8MB'],
            ['max_connections', String(now)],
          ]);
          const required = new Map([['max_connections', now]]);
          const hba = hbaBlock(hbaLines(described, node));
          return [node.container, {...bareServer, hba, parameters: set, noted: set, required, ...more}];
        }),
    ),
  }));
}

const planOf = (surveys: readonly HostSurvey[], monitor = three) =>
  planBootstrap(described, surveys, monitor, new Map(), {
    ...{monitorPassword: 'm', replicationPassword: 'r', applicationPassword: 'a'},
  });

describe('lowering max_connections, which a standby needs as high as its primary', () => {
  test.each([
    ['nobody has yet is the primary’s first', {}, 200],
    ['the primary has already is the standbys’', {pg_node1: 120}, undefined],
    ['only the standbys have is still the primary’s first', {pg_node2: 120, pg_node3: 120}, 200],
  ] as const)('is recognized for a value that %s', (_, connections, from) => {
    const found = loweredParameters(described, running(connections), three);
    expect(found).toEqual(from === undefined ? [] : [{name: 'max_connections', from, to: '120'}]);
  });

  test('needs no special order with one node, and is assumed while the primary is unknown', () => {
    const alone = monitorReading([monitorNode(1, {reportedState: 'single', assignedState: 'single'})]);
    expect(loweredParameters(described, running({}), alone)).toEqual([]);
    expect(loweredParameters(described, running({pg_node1: 120, pg_node2: 120}), undefined)).toHaveLength(1);
  });

  test('names the restarts of the standbys in the plan that lowers it on the primary first', () => {
    const renewals = renewalsOf(described, running({}, {readAtStart: ['max_connections']}), three, true);
    expect(renewals.map(({container}) => container)).toEqual(['pg_node2', 'pg_node3']);
  });

  test('does not restart the monitor, which gets none of the parameters', () => {
    const readAtStart = ['max_connections'];
    const surveys = running({}, {readAtStart}).map(survey => ({
      ...survey,
      servers: new Map([...survey.servers, ['pg_monitor', {...bareServer, readAtStart}]]),
    }));
    expect(renewalsOf(described, surveys, three, true).map(({container}) => container)).not.toContain('pg_monitor');
  });

  test('is left out of a plain plan, even if a restart is pending, and the plan names --rolling', () => {
    for (const surveys of [running({}), running({}, {waiting: ['max_connections']})]) {
      const plan = planOf(surveys);
      expect(plan.steps).toEqual([]);
      expect(plan.renewals).toEqual([]);
      expect(plan.drift).toEqual([
        expect.stringMatching(/^max_connections is 200, the configuration says 120: .*`pgaf apply --rolling`$/),
      ]);
    }
  });

  test('reaches the standbys once the primary has the lower value', () => {
    expect(planOf(running({pg_node1: 120})).steps.map(titleOf)).toEqual([
      'vm2: parameters of pg_node2 (max_connections was 200)',
      'vm3: parameters of pg_node3 (max_connections was 200)',
    ]);
  });

  test('does not hold up other parameters', () => {
    const set = new Map([['max_connections', '200']]);
    const plan = planOf(running({}, {parameters: set, noted: set}));
    const inputs = plan.steps.map(step => (step.kind === 'server' ? step.input : step.kind));
    expect(inputs).toEqual(Array(3).fill("alter system set work_mem = '8MB';\nselect pg_reload_conf();\n"));
  });
});

describe('`apply --rolling` with a lower max_connections', () => {
  const opened = (changes: Changes = {}, waiting: readonly string[] = []) =>
    openAction(parameterLowering(described, running({}, {waiting})), situationOf(cluster(changes)));
  const titles = [
    'pg_node2 cannot be promoted for now',
    'pg_node3 cannot be promoted for now',
    'parameters of pg_node1 (max_connections was 200)',
    'restart PostgreSQL of pg_node1 if they need it',
    'wait until the standbys have replayed the new parameters of pg_node1',
    'pg_node2 can be promoted again',
    'pg_node3 can be promoted again',
  ];

  test('restarts PostgreSQL of the primary while nobody may be promoted', () => {
    const {plan} = opened();
    expect(plan.steps.map(step => step.title)).toEqual(titles);
    expect(plan.steps[2]?.input).toBe("alter system set max_connections = '120';\nselect pg_reload_conf();\n");
    expect(plan.meaning[0]).toBe('the primary gets max_connections 120 instead of 200');
  });

  test('continues after an interruption', () => {
    const changes = {nodes: {2: {candidatePriority: 0}, 3: {candidatePriority: 0}}};
    const {steps, checks} = opened(changes);
    const left = steps.filter(step => step.state === 'waiting').map(step => step.title);
    expect(left).toEqual(titles.slice(2));
    expect(checks.filter(check => check.result === 'fail')).toEqual([]);
  });

  test("allows no promotion before the primary's pg_autoctl reports it as running", () => {
    const {plan} = opened();
    const before = situationOf(cluster());
    const [, , , , seen] = plan.steps;
    const later = (changes: Changes) => {
      const of = cluster(changes);
      if (of.monitor === undefined || !('value' in of.monitor)) throw new Error('the monitor does not answer');
      const value = {...of.monitor.value, serverTime: of.monitor.value.serverTime + 10_000};
      return situationOf({...of, monitor: {...of.monitor, value}});
    };
    expect(seen?.until?.(before, before).state).toBe('pending');
    expect(seen?.until?.(before, later({nodes: {1: {postgresRunning: false}}}))).toEqual({
      state: 'pending',
      waitingFor: 'pg_autoctl in pg_node1 to report that PostgreSQL runs',
    });
    expect(seen?.until?.(before, later({})).state).toBe('done');
  });

  test('is refused while a standby is away', () => {
    const failed = opened({nodes: {2: dead(12)}, streaming: [3]}).checks.filter(check => check.result === 'fail');
    expect(failed.map(check => check.id)).toContain('quorum-pg_node2');
  });
});
