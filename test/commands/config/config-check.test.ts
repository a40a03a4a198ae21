import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {connectionTest, testWatcher} from '../../../source/bootstrap/watchers/test-watcher.ts';
import {configCheck} from '../../../source/commands/config/config-check.ts';
import {configSchema} from '../../../source/commands/config/config-schema.ts';
import type {ClusterSelection} from '../../../source/config/select-cluster.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import {container, type FakeHost, fakeAdapters} from './fake-adapters.ts';

let directory = '';
beforeAll(() => {
  directory = mkdtempSync(path.join(os.tmpdir(), 'pgaf-check-'));
});
afterAll(() => rmSync(directory, {recursive: true, force: true}));

const sorted = (names: readonly string[]) => names.toSorted((a, b) => a.localeCompare(b));

const orders = `
  - name: orders
    environment: production
    hosts:
      - {name: vm1, user: ubuntu, node: {container: pg_node1}}
      - {name: vm2, user: ubuntu, node: {container: pg_node2}}
      - {name: vm3, user: ubuntu, node: {container: pg_node3}, monitor: {container: pg_monitor, port: 6000}}
`;
const billing = '  - name: billing\n    hosts: [{name: vm9, user: ubuntu, node: {container: pg_node9}}]\n';

const healthy: Record<string, FakeHost> = {
  vm1: {containers: [container('pg_node1')]},
  vm2: {containers: [container('pg_node2')]},
  vm3: {containers: [container('pg_node3'), container('pg_monitor')]},
};

async function check(hosts: Record<string, FakeHost>, text = `clusters:${orders}`, selection: ClusterSelection = {}) {
  const file = path.join(directory, 'pgaf.yaml');
  writeFileSync(file, text);
  writeFileSync(path.join(directory, 'ssh_config'), '');
  const fakes = fakeAdapters(hosts);
  let stdout = '';
  let stderr = '';
  const status = await configCheck(
    {
      load: {
        file,
        workingDirectory: directory,
        homeDirectory: directory,
        accountHome: directory,
        localUser: 'me',
        environment: {},
        sshConfigFile: path.join(directory, 'ssh_config'),
      },
      selection,
    },
    {
      stdout: more => {
        stdout += more;
      },
      stderr: more => {
        stderr += more;
      },
    },
    fakes.adapters,
  );
  return {
    status,
    stdout,
    stderr,
    lines: stdout.split('\n').map(line => line.trim().replaceAll(/ {2,}/g, '  ')),
    ...fakes,
  };
}

test('`config check` of a healthy cluster prints a line for each test, in the order of the file, and exits with 0', async () => {
  const {status, lines, opened, closed} = await check(healthy);
  expect(lines).toEqual([
    `${path.join(directory, 'pgaf.yaml')} is valid`,
    '',
    'cluster orders, production, formation default, image citusdata/pg_auto_failover:15, 3 hosts',
    'vm1  ssh ubuntu@vm1  ok  12 ms',
    'vm1  docker ps  ok  1 container',
    'vm1  container pg_node1  ok  running, citusdata/pg_auto_failover:15',
    'vm1  psql in pg_node1, port 5432  ok  a standby, timeline 3',
    'vm2  ssh ubuntu@vm2  ok  12 ms',
    'vm2  docker ps  ok  1 container',
    'vm2  container pg_node2  ok  running, citusdata/pg_auto_failover:15',
    'vm2  psql in pg_node2, port 5432  ok  a standby, timeline 3',
    'vm3  ssh ubuntu@vm3  ok  12 ms',
    'vm3  docker ps  ok  2 containers',
    'vm3  container pg_node3  ok  running, citusdata/pg_auto_failover:15',
    'vm3  psql in pg_node3, port 5432  ok  a standby, timeline 3',
    'vm3  container pg_monitor  ok  running, citusdata/pg_auto_failover:15',
    "vm3  monitor's database, port 6000  ok  pg_auto_failover 2.0, 3 nodes in formation default",
    'vm1  node in pg_node1  ok  pg_node1, registered as 10.0.0.11:5432',
    'vm2  node in pg_node2  ok  pg_node2, registered as 10.0.0.12:5432',
    'vm3  node in pg_node3  ok  pg_node3, registered as 10.0.0.13:5432',
    'all 17 checks passed',
    '',
  ]);
  expect(status).toBe(0);
  expect(sorted(closed)).toEqual(sorted(opened));
});

test('a key for an action of one cluster is valid for the file, also while another cluster is checked', async () => {
  const action =
    "    actions: [{name: analyze, key: A, help: 'refresh statistics', tier: reversible, argv: ['true']}]\n";
  const text = (name: string) => `keys: {${name}: f6}\nclusters:${orders}${billing}${action}`;
  expect((await check(healthy, text('analyze'), {cluster: 'orders'})).status).toBe(0);
  const wrong = await check(healthy, text('analyse'), {cluster: 'orders'});
  expect([wrong.status, wrong.stderr]).toEqual([78, expect.stringContaining('keys: pgaf has no command analyse')]);
});

test('an environment that pgaf does not know is a warning, because it protects nothing', async () => {
  const text = `clusters:${orders}`;
  const warning = 'warning: pgaf does not know the environment `blue`';
  expect((await check(healthy, text.replace('production', 'blue'))).stdout).toContain(warning);
  expect((await check(healthy, text.replace('production', 'PROD'))).stdout).not.toContain('warning');
});

describe('`config check` names a failure with its cause and fix', () => {
  const failing: [name: string, hosts: Record<string, FakeHost>, words: string[]][] = [
    [
      'ssh',
      {
        ...healthy,
        vm2: {
          ssh: {
            kind: 'authentication',
            message: 'vm2 refuses ubuntu: publickey was tried',
            remedy: 'add the key to authorized_keys',
          },
        },
      },
      [
        'vm2  ssh ubuntu@vm2  FAILED',
        'vm2 refuses ubuntu: publickey was tried',
        '-> add the key to authorized_keys',
        'vm2  docker  skipped  without ssh',
        '1 failed, 12 ok, 2 not tried',
      ],
    ],
    [
      'docker',
      {
        ...healthy,
        vm1: {
          docker: {
            docker: bad('docker-permission', 'no permission to use docker on vm1', {
              remedy: 'usermod',
              detail: 'Got permission denied',
            }),
          },
        },
      },
      [
        'vm1  docker ps  FAILED',
        'no permission to use docker on vm1',
        '| Got permission denied',
        '-> usermod',
        'vm1  container pg_node1  skipped  without docker',
      ],
    ],
    [
      'an absent container',
      {...healthy, vm1: {containers: [container('postgres_1')]}},
      [
        'vm1  container pg_node1  FAILED',
        'there is no container pg_node1 on vm1',
        '-> it has postgres_1; correct the name in the configuration',
      ],
    ],
    [
      'a stopped container',
      {...healthy, vm1: {containers: [container('pg_node1', {state: 'exited', exitCode: 137})]}},
      ['pg_node1 on vm1 is exited with status 137', '-> look at `docker logs pg_node1`, then `docker start pg_node1`'],
    ],
    [
      'psql',
      {
        ...healthy,
        vm1: {...healthy.vm1, postgres: {kind: 'postgres-down', message: 'PostgreSQL does not accept connections'}},
      },
      ['vm1  psql in pg_node1, port 5432  FAILED', 'PostgreSQL does not accept connections'],
    ],
    [
      "the monitor's database",
      {...healthy, vm3: {...healthy.vm3, monitor: {kind: 'monitor-refused', message: 'nothing listens on port 6000'}}},
      ["vm3  monitor's database, port 6000  FAILED", 'nothing listens on port 6000'],
    ],
  ];
  test.each(failing)('%s', async (_name, hosts, words) => {
    const {status, lines} = await check(hosts);
    expect(lines).toEqual(expect.arrayContaining(words));
    expect(status).toBe(1);
  });

  test('the monitor is tried even where docker does not answer', async () => {
    const {lines} = await check({
      ...healthy,
      vm3: {docker: {docker: bad('docker-down', 'docker is not running on vm3')}},
    });
    expect(lines).toContain(
      "vm3  monitor's database, port 6000  ok  pg_auto_failover 2.0, 3 nodes in formation default",
    );
  });

  test('no reachable host gives exit status 69', async () => {
    expect((await check({})).status).toBe(69);
  });

  test('text from outside cannot control the terminal', async () => {
    const {stdout} = await check({
      vm1: {ssh: {kind: 'closed', message: 'vm1 said \u001b[2Jboo\u0007', detail: 'x\u009b2J'}},
    });
    expect(stdout).toMatch(/^[\n\u0020-\u007e·]*$/);
  });
});

describe('`config check` adds a note for', () => {
  test('an empty cluster', async () => {
    const {lines, status} = await check({...healthy, vm3: {...healthy.vm3, registeredNodes: 0}});
    expect(lines).toContain(
      "vm3  monitor's database, port 6000  ok  pg_auto_failover 2.0, no nodes in formation default yet",
    );
    expect(status).toBe(0);
  });

  test('a monitor that its container knows at another port', async () => {
    const {lines, status} = await check({...healthy, vm3: {...healthy.vm3, monitorPort: 5432}});
    expect(lines).toContain(
      "vm3  monitor's database, port 6000  ok  pg_auto_failover 2.0, 3 nodes in formation default, but on port 5432: correct `port` of the monitor in the configuration",
    );
    expect(status).toBe(0);
  });

  test('a cluster without a monitor', async () => {
    const {lines} = await check({vm9: {containers: [container('pg_node9')]}}, `clusters:\n${billing}`);
    expect(lines).toContain(
      'note: no host has a `monitor`; without it pgaf cannot tell which node should be the primary',
    );
  });
});

describe('the clusters that `config check` tests', () => {
  const both = {...healthy, vm9: {containers: [container('pg_node9')]}};
  test('are all, or the one that --cluster names', async () => {
    expect(sorted((await check(both, `clusters:${orders}${billing}`)).opened)).toEqual(['vm1', 'vm2', 'vm3', 'vm9']);
    expect((await check(both, `clusters:${orders}${billing}`, {cluster: 'billing'})).opened).toEqual(['vm9']);
  });

  test('use the formation that --formation names', async () => {
    const {stdout} = await check(both, `clusters:${orders}`, {formation: 'other'});
    expect(stdout).toContain('3 nodes in formation other');
  });
});

test('an invalid file: `config check` prints every error, tests nothing, and exits with 78', async () => {
  const {status, stdout, stderr, opened} = await check(
    healthy,
    'clusters:\n  - nam: orders\n    hosts: [{name: vm1, prot: 22}]\n',
  );
  expect(status).toBe(78);
  expect(stdout).toBe('');
  expect(stderr).toContain('pgaf.yaml:2:5: unknown key `nam` in cluster 1; did you mean `name`?');
  expect(stderr).toContain('pgaf.yaml:3:25: unknown key `prot` in host 1; did you mean `port`?');
  expect(opened).toEqual([]);
});

test('config schema prints the JSON Schema, and nothing else', async () => {
  let stdout = '';
  const status = await configSchema({
    stdout: text => {
      stdout += text;
    },
  });
  expect(status).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({title: 'pgaf configuration', required: ['clusters']});
});

describe('`config check` of the receivers of alerts', () => {
  const key = 'R0S3cret1b2c3d4e5f6a7b8c9d0e1f2a';
  const withReceiver = (entry: string) => check(healthy, `notify: [${entry}]\nclusters:${orders}`);

  test.each([
    ['{ntfy: {file: value}}', 'S3cret-topic', 'has no http or https URL in it'],
    ['{ntfy: {file: value}}', 'https://S3cret.example/', 'has a URL without a topic'],
    ['{slack: {file: value}}', '"https://hooks.example/S3cret"', 'has quotes or brackets around its value'],
    ['{telegram: {file: value}}', 'https://chat.example/botS3cret/sendMessage', 'without a chat'],
    ['{email: {file: value}}', 'smtp://me:S3cret@mail.example', 'without a valid recipient'],
    ['{email: {file: value}}', 'smtp://me:S3cret@mail.example?to=a@example.com(Ops)', 'without a valid recipient'],
    ['{pagerduty: {file: value}}', 'S3cret', 'has no integration key in it'],
    [`{pagerduty: {environment: ${key}}}`, '', 'Its name looks like the secret itself'],
    [`{pagerduty: {file: ${key}}}`, '', 'Its name looks like the secret itself'],
    ['{slack: {file: "https://hooks.example/S3cret"}}', '', 'Its name looks like the secret itself'],
    ['{command: [no-such-program]}', '', 'there is no program no-such-program in PATH'],
    ['{command: [~/tell]}', '', '/tell does not exist'],
    ['{command: [./value]}', '', '/value is not executable'],
    ['{command: ["curl https://hooks.example/S3cret"]}', '', 'write a list'],
  ])('%s with %j fails, and no secret is printed', async (entry, value, words) => {
    writeFileSync(path.join(directory, 'value'), value);
    const {status, stdout, stderr} = await withReceiver(entry);
    expect({status, stdout}).toMatchObject({status: 1, stdout: expect.stringContaining(words)});
    expect(stdout + stderr).not.toContain('S3cret');
  });

  test('a secret that only the service has is a note, and an unusual name of a variable is not printed', async () => {
    const {status, stdout} = await withReceiver('{slack: {environment: PGAF_SLACK}}, {ntfy: {environment: S3cret}}');
    expect({status, stdout}).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('note: slack: the variable PGAF_SLACK'),
    });
    expect(stdout).not.toContain('S3cret');
  });
});

describe('`config check` inside a watcher', () => {
  const busy = {...healthy, vm1: {...healthy.vm1, postgres: {kind: 'timeout', message: 'it is busy'}}} as const;
  const locked = {...busy, vm2: {ssh: {kind: 'authentication', message: 'vm2 refuses ubuntu'}}} as const;
  const failure = (reason: string, fix: string) => ({
    problem: {message: `the watcher on vm3 would not work: ${reason}`, remedy: expect.stringContaining(fix)},
  });

  test.each([
    ['it passes when a busy host answers again', [busy, busy, healthy], {ok: true}],
    ['it names what stays silent', [busy, busy, busy, busy], failure('it is busy', 'pgaf status')],
    ['it does not repeat a failed login', [locked], failure('vm2 refuses ubuntu', 'authorized_keys')],
  ])('%s', async (_name, turns, outcome) => {
    let tried = 0;
    async function run() {
      const {status, stdout, stderr} = await check(turns[tried++] ?? healthy);
      return good({exitCode: status, signal: null, stdout, stderr});
    }
    const {signal} = new AbortController();
    expect(await testWatcher({name: 'vm3', run}, [], connectionTest, signal)).toMatchObject(outcome);
    expect(tried).toBe(turns.length);
  });
});
