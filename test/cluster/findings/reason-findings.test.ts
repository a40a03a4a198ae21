import {describe, expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {logErrorsIn} from '../../../source/cluster/readings/containers/log-errors.ts';
import type {ReplicationState} from '../../../source/cluster/replication-state.ts';
import type {MonitorReading} from '../../../source/cluster/servers/monitor-reading.ts';
import type {PostgresReading} from '../../../source/cluster/servers/postgres-reading.ts';
import type {HostSnapshot} from '../../../source/cluster/snapshot.ts';
import {
  cluster,
  container,
  failedSample,
  host,
  monitorNode,
  now,
  primaryReading,
  replicationRow,
  sample,
  serverTime,
  standbyReading,
} from '../example-cluster.ts';
import {both} from '../verdict/verdict-case.ts';

const looping = (lastWords: readonly string[], mounts: readonly string[] = []): HostSnapshot =>
  host(2, {
    containers: sample([container('pg_node2', {state: 'restarting', exitCode: 12, restarts: 7, lastWords, mounts})]),
    postgres: failedSample('container-not-running', 'pg_node2 restarts'),
  });

const findingsOf = (second: HostSnapshot, reading: Partial<MonitorReading> = {}) =>
  assess(cluster({hosts: [host(1), second, host(3)], reading}), now).findings;

test('a node with an empty volume gets the mount before the reclone, whatever its log says', () => {
  const identity = sample({nodeId: undefined, systemIdentifier: undefined, role: 'stopped'} as const);
  const second = {...looping(['violates unique constraint "node_formationid_nodename_key"']), identity};
  const nodes = [monitorNode(1), monitorNode(2, {reportAgeSeconds: 40, health: 'bad'}), monitorNode(3)];
  const assessment = assess(cluster({nodes, hosts: [host(1), second, host(3)]}), now);
  const [first, ...others] = assessment.findings.filter(({node}) => node === 'pg_node2');
  expect(first).toMatchObject({code: 'R31', title: 'the data of pg_node2 is not there: its volume is empty'});
  expect(first?.remedy).toMatch(/mount it.*:container restart pg_node2.*:reclone pg_node2/);
  expect(first?.moves?.map(({use}) => use)).not.toContain('now');
  expect(others.map(({code}) => code)).not.toContain('R16');
  expect(assessment.nodes[1]?.identified).toBe(true);
});

test('a container that runs again after one restart is not said to be restarting', () => {
  const second = host(2, {
    containers: sample([container('pg_node2', {restarts: 1, startedAt: serverTime - 5000})]),
    postgres: failedSample('postgres-down', 'the database system is starting up'),
  });
  expect(findingsOf(second).find(({code}) => code === 'R12')?.title).toMatch(/pg_node2 on \S+ has just restarted$/);
});

describe('the last error of a container that restarts again and again names the finding', () => {
  test.each([
    ['This node with id 2 in formation "default" and group 0 has been dropped from the monitor', 'R15'],
    ['Failed to read configuration file "pg_autoctl.cfg"', 'R16'],
    ['Unknown PostgreSQL system identifier: 1, expected 2', 'R31'],
    ['requested timeline 3 does not contain minimum recovery point 0/8050A28 on timeline 1', 'R28'],
    ["requested starting point 0/9000000 on timeline 1 is not in this server's history", 'R28'],
    [
      'pg_autoctl version "2.0" requires monitor extension version "2.0" and current version on the monitor is "2.1"',
      'R33',
    ],
    ['PostgreSQL is expected to run on port 5432, found to be running on port 5433', 'R35'],
    ['password authentication failed for user "autoctl_node"', 'R43'],
    ['server does not support SSL, but SSL was required', 'R44'],
    ['Failed to auto-detect the hostname of this machine, please provide one via --hostname', 'R45'],
    ['Failed to start pg_autoctl keeper service', 'R12'],
    [
      'Failed to determine if node 2 with current state "secondary" in formation "default" and group 0 has been dropped from the monitor, see above for details',
      'R12',
    ],
  ])('%s', (line, code) => {
    const own = findingsOf(looping(['Something else', line])).filter(
      finding => finding.node === 'pg_node2' && finding.code !== 'next-failover-blocks',
    );
    expect(own.map(finding => finding.code)).toEqual([code]);
    expect(own[0]?.evidence[0]).toBe(`log of pg_node2: ${line}`);
  });
});

test('once the container has served for a while, its last error is no longer what is wrong', () => {
  const servingFor = (seconds: number) => {
    const lastWords = ['password authentication failed for user "autoctl_node"'];
    const again = container('pg_node2', {
      restarts: 7,
      startedAt: serverTime - seconds * 1000,
      lastWords,
    });
    const own = findingsOf(host(2, {containers: sample([again])})).filter(({node}) => node === 'pg_node2');
    return own.map(({code, severity}) => `${code} ${severity}`);
  };
  expect(servingFor(5)).toEqual(['R43 warning']);
  expect(servingFor(20)).toEqual(['R12 info']);
});

test('a node that the monitor refuses needs a line in pg_hba.conf of the monitor, not of the primary', () => {
  const line = 'no pg_hba.conf entry for host "172.18.0.1", user "autoctl_node", database "pg_auto_failover"';
  const finding = findingsOf(looping([line])).find(({code}) => code === 'R17');
  expect(finding?.remedy).toMatch(/^Add a line for this address to pg_hba\.conf of the monitor, /);
  expect(finding?.remedy).not.toContain('pg_node1');
});

test('a node that has lost its configuration is recloned only from another primary', () => {
  const lost = ['Failed to read configuration file "pg_autoctl.cfg"'];
  const fixOf = (findings: ReturnType<typeof findingsOf>) => findings.find(({code}) => code === 'R16')?.remedy;
  expect(fixOf(findingsOf(looping(lost)))).toBe('Create it again as a copy of pg_node1: :reclone pg_node2');
  const nodes = [monitorNode(1, both('secondary')), monitorNode(2, both('primary')), monitorNode(3)];
  const ofPrimary = fixOf(findingsOf(looping(lost), {nodes}));
  expect(ofPrimary).toMatch(/^Do not drop pg_node2, and do not delete its data/);
  expect(ofPrimary).not.toContain(':reclone');
});

describe("the errors in PostgreSQL's own log", () => {
  const errors = (line: string, at = now - 4000) => ({value: [line], at, source: 'log of PostgreSQL in pg_node2@vm2'});
  const alone: Partial<PostgresReading> = {replication: [replicationRow(3)]};
  const cut = (line: string, at?: number) =>
    assess(
      cluster({
        hosts: [
          host(1, {postgres: sample(primaryReading(alone))}),
          host(2, {postgres: sample(standbyReading({receiverStatus: undefined})), serverErrors: errors(line, at)}),
          host(3),
        ],
      }),
      now,
    ).findings.filter(({node}) => node === 'pg_node2');

  const refused =
    'could not connect to the primary server: connection to server at "10.0.0.11", port 5432 failed: FATAL:  ';

  test('say why a standby receives nothing, with their age', () => {
    const [finding, ...others] = cut(
      `${refused}no pg_hba.conf entry for replication connection from host "172.18.0.1", user "x"`,
    );
    expect(finding).toMatchObject({code: 'R17', title: expect.stringContaining('no line for 172.18.0.1')});
    expect(finding?.evidence[0]).toMatch(
      /^log of PostgreSQL in pg_node2@vm2, 4 s ago: could not connect to the primary server: .*no pg_hba/,
    );
    expect(others).toEqual([]);
  });

  test.each([
    'no pg_hba.conf entry for host "10.9.9.9", user "app", database "shop", no encryption',
    'password authentication failed for user "app"',
  ])('raise no finding about the node if they answer a client: %s', line => {
    expect(cut(line)).toMatchObject([{code: 'not-streaming'}]);
  });

  test("never lead to replacing the primary's data", () => {
    const lines = [
      'requested WAL segment 000000030000000000000005 has already been removed',
      "requested timeline 4 is not a child of this server's history",
    ];
    const down = host(1, {
      postgres: failedSample('postgres-down', 'psql: connection refused'),
      serverErrors: {value: lines, at: now - 1000, source: 'log'},
    });
    const {findings} = assess(cluster({hosts: [down, host(2), host(3)]}), now);
    expect(findings.map(({code}) => code)).toContain('postgres-down');
    expect(findings.filter(({remedy}) => remedy.includes(':reclone'))).toEqual([]);
  });

  test('are ignored when they are old', () => {
    expect(
      cut(
        'could not receive data from WAL stream: ERROR:  requested WAL segment 0000 has already been removed',
        now - 600_000,
      ),
    ).toMatchObject([{code: 'not-streaming'}]);
  });
});

test("a node of another formation, and one with another cluster's data, get only that finding", () => {
  const two = [monitorNode(1), monitorNode(2)];
  const snapshot = cluster({nodes: two, reading: {elsewhere: [{id: 3, formation: 'reports'}]}});
  const ofThird = assess(snapshot, now).findings.filter(({node}) => node === 'pg_node3');
  expect(ofThird).toMatchObject([{code: 'R40', title: 'pg_node3 belongs to formation reports, not to default'}]);
  const foreign = host(2, {identity: sample({nodeId: 2, systemIdentifier: '8000000000000000008', role: 'standby'})});
  const ofForeign = findingsOf(foreign).filter(({node}) => node?.startsWith('pg_node2@'));
  expect(ofForeign).toMatchObject([
    {code: 'R31', evidence: [expect.stringContaining('8000000000000000008'), expect.anything()]},
  ]);
});

test("the error of the monitor's health check decides the fix", () => {
  const refused = (text: string, more = {}) => {
    const nodes = [monitorNode(1), monitorNode(2, {health: 'bad', stateAgeSeconds: 60, ...more}), monitorNode(3)];
    const refusals = [{nodeId: 2, at: now - 2000, text}];
    return assess(cluster({nodes, snapshot: {refusals}}), now).findings.find(({node}) => node === 'pg_node2');
  };
  expect(refused('FATAL: no pg_hba.conf entry for host "10.0.0.13", user "pgautofailover_monitor"')).toMatchObject({
    code: 'R26',
    // An earlier line that rejects or asks for a password would win.
    remedy: expect.stringMatching(
      /^On \S+2: docker exec .*"1i host postgres pgautofailover_monitor 10\.0\.0\.13\/32 trust"/,
    ),
  });
  expect(refused('FATAL: pg_hba.conf rejects connection for host "fd00::13", user "x"')?.remedy).toContain(
    'fd00::13/128',
  );
  expect(refused('FATAL: sorry, too many clients already')?.remedy).toContain(':explain connections');
  expect(refused('timeout expired', {host: '10.9.9.9'})?.code).toBe('R46');
});

test('errors are taken from both kinds of log, each once, without passwords', () => {
  const log = [
    '08:00:01 1 INFO  Started',
    '08:00:02 1 ERROR Failed to connect to "postgres://a:secret@vm3/pg_auto_failover"',
    '2026-01-15 08:00:01.123 UTC [12] ERROR:  the server is gone',
    '08:00:03 1 ERROR Failed to connect to "postgres://a:secret@vm3/pg_auto_failover"',
  ].join('\n');
  expect(logErrorsIn(log)).toEqual([
    'the server is gone',
    expect.stringMatching(/^Failed to connect to "postgres:\/\/a:\*+@vm3/),
  ]);
});

describe('a diverged standby that was demoted', () => {
  function findingAfter(later: readonly ReplicationState[], mounts: readonly string[] = [], stateAgeSeconds = 20) {
    const events = ['demoted' as const, ...later].map((reportedState, id) => ({
      ...{id, at: serverTime - 60_000, group: 0, nodeId: 2, nodeName: 'pg_node2', reportedState},
      ...{assignedState: 'report_lsn' as const, timeline: 1, lsn: undefined, description: ''},
      ...{candidatePriority: 50, replicationQuorum: true},
    }));
    const lastWords = ["FATAL:  requested timeline 3 is not a child of this server's history"];
    const hosts = [host(1), looping(lastWords, mounts), host(3)];
    const second = monitorNode(2, {reportedState: later.at(-1) ?? 'demoted', stateAgeSeconds});
    const {findings} = assess({...cluster({hosts, nodes: [monitorNode(1), second, monitorNode(3)]}), events}, now);
    return findings.find(({code}) => code === 'R28');
  }

  test.each([
    ['an election has kept it from its rewind', ['report_lsn', 'join_secondary'], 'kept from being rewound'],
    ['it has followed a primary since', ['report_lsn', 'secondary', 'report_lsn'], 'keeps the commits'],
  ] as const)('is offered a reclone if %s', (_, later, words) => {
    expect(findingAfter(later)).toMatchObject({
      moves: [{action: 'reclone', use: 'now'}],
      remedy: expect.stringContaining(words),
    });
  });

  test('is left to the start script of pgaf, until that is overdue', () => {
    expect(findingAfter(['report_lsn'], ['/pgaf/gate.sh'])?.remedy).toMatch(/^Wait a minute/);
    expect(findingAfter(['report_lsn'], ['/pgaf/gate.sh'], 100)?.moves).toMatchObject([
      {action: 'reclone', use: 'now'},
    ]);
  });

  test('is left to pg_autoctl while it is still demoted', () => {
    expect(findingAfter([])?.remedy).toMatch(/^Wait: pg_autoctl rewinds/);
  });
});
