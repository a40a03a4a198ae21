import {describe, expect, test} from 'vitest';
import {applicationFile} from '../../../source/bootstrap/files/application.ts';
import type {DesiredCluster} from '../../../source/bootstrap/files/desired-cluster.ts';
import {hbaBlock, hbaLines} from '../../../source/bootstrap/files/pg-hba.ts';
import {planBootstrap} from '../../../source/bootstrap/plan/plan.ts';
import {bootstrapPlanLines, nothingToDo} from '../../../source/bootstrap/plan/plan-text.ts';
import {titleOf} from '../../../source/bootstrap/plan/step.ts';
import type {HostSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import {parseNoted} from '../../../source/bootstrap/survey/noted-parameters.ts';
import type {ServerSurvey} from '../../../source/bootstrap/survey/server.ts';
import type {MonitorReading} from '../../../source/cluster/servers/monitor-reading.ts';
import {usualPool, usualRouterPorts} from '../../../source/config/router-settings.ts';
import {monitorNode, monitorReading} from '../../snapshots/snapshot.ts';
import {bareHost, bareServer, hosts, madeHostOf, orders, withSettings} from '../fixtures.ts';

const fresh = {
  monitorPassword: 'monitorMonitorMonitor',
  replicationPassword: 'replicationReplication',
  applicationPassword: 'applicationApplication',
};
const database = {name: 'shop', user: 'shopper', from: ['samenet']};
const planOf = (cluster: DesiredCluster, surveys: readonly HostSurvey[], monitor?: MonitorReading) =>
  planBootstrap(cluster, surveys, monitor, new Map(), fresh);
const titles = (...of: Parameters<typeof planOf>) => planOf(...of).steps.map(titleOf);
/** The survey of a server after a bootstrap of this cluster. */
function server(cluster: DesiredCluster, more: Partial<ServerSurvey> = {}): ServerSurvey {
  const [node = cluster.monitor] = cluster.nodes;
  return {
    ...bareServer,
    hba: `${hbaBlock(hbaLines(cluster, node))}local all all trust\n`,
    parameters: new Map(Object.entries(cluster.settings.parameters)),
    noted: new Map(Object.entries(cluster.settings.parameters)),
    databases: new Map([['shop', {owner: 'shopper', isSuperuser: false}]]),
    bytes: 0,
    roles: ['docker', 'shopper'],
    ...more,
  };
}

const application = [
  '# The URLs need the other variables too: give the application the whole file.',
  'PGHOST=10.0.0.11,10.0.0.12,10.0.0.13',
  'PGPORT=5432,5432,5432',
  'PGDATABASE=shop',
  'PGUSER=shopper',
  'PGPASSWORD=keptKeptKeptKept',
  'PGTARGETSESSIONATTRS=read-write',
  'PGSSLMODE=require',
  'PGCHANNELBINDING=require',
  'PGCONNECT_TIMEOUT=3',
  'DATABASE_URL=postgresql://shopper:keptKeptKeptKept@10.0.0.11:5432,10.0.0.12:5432,10.0.0.13:5432/shop?target_session_attrs=read-write',
  'DATABASE_READ_URL=postgresql://shopper:keptKeptKeptKept@10.0.0.11:5432,10.0.0.12:5432,10.0.0.13:5432/shop?target_session_attrs=primary',
  '',
].join('\n');

describe('the steps that a configuration key adds to the plan', () => {
  const everything = withSettings({
    database,
    parameters: {work_mem: '64MB', shared_buffers: '256MB'},
    hba: ['host all all 10.0.0.0/8 md5'],
  });
  const made = (cluster: DesiredCluster, of: Partial<Record<string, Partial<ServerSurvey>>> = {}) =>
    hosts.map(host => ({
      ...madeHostOf(cluster, host),
      applications: new Map([['application.env', application]]),
      servers: new Map(
        cluster.nodes.flatMap(({host: place, container}) =>
          place === host ? [[container, server(cluster, of[container])]] : [],
        ),
      ),
    }));
  const reading = monitorReading([monitorNode(1), monitorNode(2), monitorNode(3, {candidatePriority: 10})]);

  test('on empty hosts are all on the first node, before the others copy it', () => {
    expect(
      titles(
        everything,
        hosts.map(host => bareHost(host)),
      ).slice(6),
    ).toEqual([
      'vm3: start pg_monitor',
      'vm3: pg_hba.conf of pg_monitor',
      'vm1: start pg_node1',
      'vm1: pg_hba.conf of pg_node1',
      ...hosts.map(
        host =>
          `${host}: write the connection settings of the application to /opt/pgaf/application.env, readable only by its owner`,
      ),
      'vm1: create the user shopper and the database shop',
      'vm1: parameters of pg_node1',
      'vm1: restart PostgreSQL of pg_node1 if they need it',
      'vm2: start pg_node2',
      'vm3: start pg_node3',
      'vm3: install the election guard on pg_monitor',
      'number-sync-standbys: not known yet -> 1',
    ]);
  });

  test('with a bridge network, admit the nodes to the monitor before they start', () => {
    const all = titles(
      withSettings({network: 'bridge'}),
      hosts.map(host => bareHost(host)),
    ).slice(6);
    expect(all.slice(0, 4)).toEqual([
      'vm3: start pg_monitor',
      'vm3: pg_hba.conf of pg_monitor',
      'vm1: start pg_node1',
      'vm1: pg_hba.conf of pg_node1',
    ]);
  });

  test('are none if the cluster matches its configuration', () => {
    const plan = planOf(everything, made(everything), reading);
    expect(plan.steps.map(titleOf)).toEqual([]);
    expect(nothingToDo(plan)).toContain('is as the configuration describes it');
  });

  test.each<[string, Partial<ServerSurvey>, readonly string[]]>([
    [
      'a parameter that somebody changed',
      {
        parameters: new Map([
          ['work_mem', '4MB'],
          ['shared_buffers', '256MB'],
        ]),
      },
      ['vm2: parameters of pg_node2 (work_mem was 4MB)'],
    ],
    ['lines that somebody took out of pg_hba.conf', {hba: 'local all all trust\n'}, ['vm2: pg_hba.conf of pg_node2']],
    ['a user on a standby, which is as its primary is', {roles: []}, []],
  ])('shows as drift %s', (_, of, expected) => {
    expect(titles(everything, made(everything, {pg_node2: of}), reading)).toEqual(expected);
  });

  describe('parameters that were removed from the configuration', () => {
    const described = withSettings({parameters: {work_mem: '64MB'}});
    type Server = Pick<ServerSurvey, 'noted'> & {set: Readonly<Record<string, string>>; waiting?: readonly string[]};
    const found = ({noted, set, waiting = []}: Server) =>
      made(described, {pg_node2: {noted, waiting, parameters: new Map(Object.entries(set))}});
    const both = new Map([
      ['work_mem', '64MB'],
      ['jit', 'off'],
    ]);

    test.each<[string, Server, readonly string[]]>([
      [
        'are taken back where a bootstrap has set them',
        {noted: both, set: {work_mem: '64MB', jit: 'off'}},
        ['vm2: parameters of pg_node2 (jit was off, and is no longer in the configuration)'],
      ],
      [
        'also where they were in the middle of it',
        {noted: both, set: {work_mem: '4MB', jit: 'off'}},
        ['vm2: parameters of pg_node2 (work_mem was 4MB, jit was off, and is no longer in the configuration)'],
      ],
      ['stay where a person has set them', {noted: new Map(), set: {work_mem: '64MB', jit: 'off'}}, []],
      ['stay where a person has changed them since', {noted: both, set: {work_mem: '64MB', jit: 'on'}}, []],
      [
        'are nothing once they are taken back',
        {noted: new Map<string, string | null>([...both, ['jit', null]]), set: {work_mem: '64MB'}},
        [],
      ],
    ])('%s', (_, server, expected) => {
      expect(titles(described, found(server), reading)).toEqual(expected);
    });

    test("are reset by SQL, and removed from pgaf's record", () => {
      const [step] = planOf(described, found({noted: both, set: {work_mem: '64MB', jit: 'off'}}), reading).steps;
      if (step?.kind !== 'server') throw new Error('nothing is changed');
      expect(step.input).toBe('alter system reset jit;\nselect pg_reload_conf();\n');
      expect(step.argv.slice(-4)).toEqual(['work_mem = 64MB\njit = off\n', 'work_mem = 64MB\njit\n', '', 'jit']);
      expect(parseNoted(step.argv.at(-3) ?? '')).toEqual(new Map<string, string | null>([...both, ['jit', null]]));
    });

    test('need --rolling if they wait for a restart', () => {
      const noted = new Map<string, string | null>([['shared_buffers', null]]);
      const plan = planOf(described, found({noted, set: {work_mem: '64MB'}, waiting: ['shared_buffers']}), reading);
      expect(plan.renewals.map(({container, reason}) => [container, reason])).toEqual([
        ['pg_node2', 'PostgreSQL has to be restarted for shared_buffers'],
      ]);
    });

    test('stay, with a note, if a standby would not start with a lower value than its primary', () => {
      const noted = new Map([['max_connections', '300']]);
      const plan = planOf(described, found({noted, set: {work_mem: '64MB', max_connections: '300'}}), reading);
      expect(plan.steps).toEqual([]);
      expect(plan.drift).toEqual([
        expect.stringMatching(/^max_connections of pg_node2 stays 300, .*parameters: \{max_connections: 300\}/),
      ]);
    });
  });

  test('shows the lines and the SQL, and never a password', () => {
    const plan = planOf(
      everything,
      hosts.map(host => bareHost(host)),
    );
    const text = bootstrapPlanLines(plan).join('\n');
    expect(text).toContain("+ alter system set work_mem = '64MB';");
    expect(text).toContain('+ host all all 10.0.0.0/8 md5');
    expect(text).not.toContain(fresh.applicationPassword);
  });

  test('a parameter that waits for a restart needs --rolling once standbys exist', () => {
    const plan = planOf(everything, made(everything, {pg_node1: {waiting: ['shared_buffers']}}), reading);
    expect(plan.steps).toEqual([]);
    expect(plan.renewals.map(({container, reason}) => [container, reason])).toEqual([
      ['pg_node1', 'PostgreSQL has to be restarted for shared_buffers'],
    ]);
  });

  test('a password that a host keeps is used again; a user whose password nobody keeps is left alone', () => {
    const surveys = made(everything, {pg_node1: {databases: new Map()}}).map(survey => ({
      ...survey,
      applications: new Map(),
    }));
    expect(titles(everything, surveys, reading)).toEqual([
      'vm1: create the user shopper and the database shop; nothing restarts',
    ]);
    const [first, ...others] = made(everything, {pg_node1: {roles: []}});
    if (first === undefined) throw new Error('there are hosts');
    const steps = planOf(everything, [{...first, applications: new Map()}, ...others], reading).steps;
    expect(steps).toEqual([
      expect.objectContaining({kind: 'application', host: 'vm3', content: application}),
      expect.objectContaining({kind: 'database', host: 'vm1', password: 'keptKeptKeptKept'}),
    ]);
  });

  test('the database and its user are made where the primary is', () => {
    const nodes = [
      monitorNode(1, {reportedState: 'secondary', assignedState: 'secondary'}),
      monitorNode(2, {reportedState: 'primary', assignedState: 'primary'}),
      monitorNode(3, {candidatePriority: 10}),
    ];
    const found = monitorReading(nodes);
    const surveys = made(everything, {pg_node2: {databases: new Map()}});
    expect(titles(everything, surveys, found)).toEqual([
      'vm2: create the user shopper and the database shop; nothing restarts',
    ]);
  });

  test("a missing or empty root-owned directory is given to the image's user, and one with data is not touched", () => {
    const folder = {...orders, nodes: orders.nodes.map(node => ({...node, storage: {path: '/srv/pg'}}))};
    const of = (more: object) =>
      titles(folder, [
        bareHost('vm1', {
          volumes: new Map([
            [
              'pg_node1',
              {exists: true, hasData: false, systemIdentifier: undefined, isOwn: false, isEmpty: true, ...more},
            ],
          ]),
        }),
      ]).filter(title => title.includes('/srv/pg'));
    expect(of({})).toEqual(['vm1: give /srv/pg to the user of the image']);
    expect(of({exists: false})).toHaveLength(1);
    expect(of({isOwn: true, hasData: true, isEmpty: false})).toEqual([]);
    expect(of({isEmpty: false})).toEqual([]);
  });
});

test('application.env of a cluster with pools requires SCRAM, because a pool has no channel binding', () => {
  const pooled = withSettings({ssl: 'self-signed', router: {...usualRouterPorts, pool: usualPool}});
  expect(applicationFile(pooled, database, 'password').match(/^PG(CHANNELBINDING|REQUIREAUTH)=.*/gm)).toEqual([
    'PGREQUIREAUTH=scram-sha-256',
  ]);
});
