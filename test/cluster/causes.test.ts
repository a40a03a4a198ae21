import {describe, expect, test} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import {startFailureIn} from '../../source/cluster/causes/start-failure.ts';
import {logErrorsIn} from '../../source/cluster/readings/containers/log-errors.ts';
import type {HostSnapshot, Snapshot} from '../../source/cluster/snapshot.ts';
import {
  cluster,
  container,
  failedSample,
  host,
  monitorNode,
  now,
  primaryReading,
  sample,
  standbyReading,
} from './example-cluster.ts';
import {dead} from './verdict/verdict-case.ts';

const logged = (...entries: readonly string[]) =>
  entries.map(entry => `2026-01-15 08:00:01.123 UTC [12] ${entry}`).join('\n');
const firstOf = (snapshot: Snapshot) => assess(snapshot, now).findings[0];
const down = (id: number, log = ''): HostSnapshot =>
  host(id, {postgres: failedSample('postgres-down', 'it does not run'), serverErrors: sample(logErrorsIn(log))});

describe('when PostgreSQL does not start', () => {
  const unknown = logged('FATAL:  a message of a later version', 'DETAIL:  It has a detail.', 'HINT:  Try this.');

  test.each([1, 2])('the first finding quotes the error of node %i with its detail and its hint', id => {
    const nodes = [1, 2, 3].map(each => monitorNode(each, each === id ? {postgresRunning: false} : {}));
    const first = firstOf(
      cluster({nodes, hosts: [1, 2, 3].map(each => (each === id ? down(id, unknown) : host(each)))}),
    );
    expect(first?.title).toBe(`PostgreSQL of pg_node${id} does not start: a message of a later version`);
    expect(first?.evidence.slice(0, 3)).toEqual([
      'test: FATAL: a message of a later version',
      'DETAIL: It has a detail.',
      'HINT: Try this.',
    ]);
    expect(first?.remedy).toMatch(/^A database administrator has to find the cause in the log of pg_node/);
  });

  test('a standby that cannot join a new primary is not advised to copy its data again', () => {
    const joining = monitorNode(2, {reportedState: 'join_secondary', postgresRunning: false});
    const nodes = [monitorNode(1), joining, monitorNode(3)];
    const {findings} = assess(cluster({nodes, hosts: [host(1), down(2, unknown), host(3)]}), now);
    expect(findings[0]?.title).toMatch(/^PostgreSQL of pg_node2 does not start: a message/);
    expect(findings.filter(({remedy}) => remedy.includes('reclone'))).toEqual([]);
  });

  test('it is also found in the log of a container that restarts, between the errors of pg_autoctl', () => {
    const log = [...unknown.split('\n'), 'Failed to get Postgres pid']
      .map(line => `08:00:09 26 ERROR ${line}`)
      .join('\n');
    const looping = container('pg_node2', {state: 'restarting', exitCode: 12, lastWords: logErrorsIn(log)});
    const second = host(2, {
      containers: sample([looping]),
      postgres: failedSample('container-not-running', 'restarts'),
    });
    expect(firstOf(cluster({hosts: [host(1), second, host(3)]}))?.evidence).toContain('HINT: Try this.');
  });

  test('the line of the file is quoted too, which PostgreSQL logs before it gives up', () => {
    const reason = 'unrecognized configuration parameter "wrok_mem" in file "postgresql.conf" line 819';
    expect(startFailureIn(logged(`LOG:  ${reason}`, 'FATAL:  configuration file contains errors'))).toBe(
      `FATAL: configuration file contains errors\nLOG: ${reason}`,
    );
  });

  test.each([
    ['ended a session', ['FATAL:  terminating connection due to administrator command']],
    ['refused a client', ['FATAL:  password authentication failed for user "shop"']],
    ['is quoted in a statement', ["STATEMENT:  select 'FATAL:  the disk is gone'"]],
    ['the server has outlived', ['FATAL:  out of memory', 'LOG:  received fast shutdown request']],
  ])('an error that %s is not taken for the cause', (_case, entries) => {
    expect(startFailureIn(logged(...entries))).toBeUndefined();
  });
});

describe('when commits wait and the standbys run', () => {
  const refusal = 'could not connect to the primary server: connection to server at "10.0.0.11", port 5432 failed: ';
  const waiting = (...errors: readonly string[]) => {
    const alone = host(1, {postgres: sample(primaryReading({replication: [], waitingForSyncRep: 2}))});
    const postgres = sample(standbyReading({receiverStatus: undefined}));
    return firstOf(cluster({hosts: [alone, ...[2, 3].map(id => host(id, {postgres, serverErrors: sample(errors)}))]}));
  };

  test.each([
    ['Connection timed out', 'R30', /^Repair the network between pg_node1 and pg_node2, pg_node3/],
    ['Connection refused', 'R30', /^The machine of pg_node1 answers, and refuses/],
    [
      'FATAL:  number of requested standby connections exceeds max_wal_senders',
      'R30',
      /To raise max_wal_senders.*restarts each node/,
    ],
    ['FATAL:  password authentication failed for user "pgautofailover_replicator"', 'R43', /synchronous_commit=local/],
    ['FATAL:  no pg_hba.conf entry for replication connection from host "10.0.0.12"', 'R17', /^Add a line/],
  ])('their log decides what to repair: %s', (answer, code, fix) => {
    const first = waiting(refusal + answer);
    expect(first).toMatchObject({code, severity: 'critical', remedy: expect.stringMatching(fix)});
    expect(first?.evidence[0]).toContain(answer);
  });

  test('without a word in their log, the network is something to check', () => {
    expect(waiting()?.remedy).toMatch(/^Check the network/);
  });
});

test('commits do not wait just because pg_autoctl finds no standby while one streams', () => {
  const nodes = [monitorNode(1, {replicationState: 'unknown'}), monitorNode(2), monitorNode(3)];
  const unseen = host(1, {postgres: failedSample('query', 'refused')});
  const levelAfter = (receiverSilentSeconds: number) => {
    const standbys = [2, 3].map(id => host(id, {postgres: sample(standbyReading({receiverSilentSeconds}))}));
    return assess(cluster({nodes, hosts: [unseen, ...standbys]}), now).verdict.level;
  };
  expect([levelAfter(1), levelAfter(40)]).toEqual(['degraded', 'blocked']);
});

describe('when the monitor refuses the nodes', () => {
  const nodes = [1, 2, 3].map(id => monitorNode(id, {reportAgeSeconds: 25, healthAgeSeconds: 2}));

  test.each<[string, Snapshot]>([
    ['and pgaf', cluster({snapshot: {monitor: failedSample('no-free-connection', 'it has no free connection')}})],
    ['while pgaf keeps its connection', cluster({nodes, reading: {connections: {used: 97, allowed: 97}}})],
  ])('%s for lack of connections, there is no failover', (_case, snapshot) => {
    const {verdict, findings} = assess(snapshot, now);
    expect(verdict).toMatchObject({
      level: 'degraded',
      summary: expect.stringMatching(/no free connection.* no failover/),
    });
    expect(findings.filter(({severity}) => severity !== 'info').map(({code}) => code)).toEqual(['connections']);
  });

  test('for an unknown reason, no fix restarts pg_autoctl', () => {
    const troubles = assess(cluster({nodes}), now).findings.filter(({severity}) => severity !== 'info');
    expect(troubles.map(({code}) => code)).toEqual(['no-reports']);
  });
});

test('a silent primary whose PostgreSQL pgaf has never seen may hang, and need not be cut off', () => {
  const nodes = [
    {...dead(1), assignedState: 'demoted' as const},
    monitorNode(2, {reportedState: 'primary', assignedState: 'primary'}),
    monitorNode(3),
  ];
  const hosts = [down(1), host(2, {postgres: sample(primaryReading())}), host(3)];
  const {findings} = assess(cluster({nodes, hosts}), now);
  expect(findings.filter(({title}) => title.includes('network'))).toEqual([]);
  expect(findings.find(({code}) => code === 'node-silent')?.remedy).toMatch(
    /^See whether it reaches the monitor, .*pg_isready.*pg_autoctl hangs: :container restart pg_node1$/,
  );
});
