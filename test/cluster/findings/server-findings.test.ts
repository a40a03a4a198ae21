import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import type {ServerActivity} from '../../../source/cluster/readings/postgres/server-readings.ts';
import {cluster, host, monitorNode, now, primaryReading, sample, standbyReading} from '../example-cluster.ts';

const idle: ServerActivity = {oldestTransactionSeconds: undefined, baseBackups: 0};

/** The findings about a server with this activity: a primary, or a standby if `inRecovery` is set. */
function findingsOf(more: Partial<ServerActivity>, inRecovery = false) {
  const activity = {...idle, ...more};
  const hosts = inRecovery
    ? [host(1), host(2, {postgres: sample(standbyReading({activity}))}), host(3)]
    : [host(1, {postgres: sample(primaryReading({activity}))}), host(2), host(3)];
  return assess(cluster({hosts}), now).findings.filter(({code}) => code !== 'R19');
}

const wal = '00000003000000000000000A';

test.each([
  ['connections', 'warning', {connections: {used: 97, allowed: 97}}, /has no free connection: new clients are refused/],
  ['connections', 'warning', {connections: {used: 95, allowed: 97}}, /has only 2 free connections/],
  ['lock-waits', 'info', {lockWaits: {count: 1, longestSeconds: 95}}, /1 statement waits for a lock on pg_node1/],
  ['lock-waits', 'critical', {lockWaits: {count: 40, longestSeconds: 95}}, /40 statements wait for a lock on pg_node1/],
  ['long-transaction', 'info', {oldestTransactionSeconds: 3 * 3600}, /open on pg_node1 for 3 h/],
  [
    'archiving-fails',
    'warning',
    {archiveFailure: {wal, agoSeconds: 12, sinceSuccessSeconds: 7200}},
    /WAL is not archived on pg_node1/,
  ],
] as const)('%s (%s) is reported: %j', (code, severity, activity, title) => {
  expect(findingsOf(activity)).toMatchObject([{code, severity, node: 'pg_node1', title: expect.stringMatching(title)}]);
});

test('why WAL is not archived is in the log of PostgreSQL, which docker logs does not show', () => {
  const [finding] = findingsOf({archiveFailure: {wal, agoSeconds: 12, sinceSuccessSeconds: 7200}});
  expect(finding?.remedy).toContain('`pgaf logs pg_node1`');
  expect(finding?.remedy).not.toContain('docker logs');
});

test.each([
  ['a usual load', {connections: {used: 60, allowed: 97}, oldestTransactionSeconds: 20}, false],
  [
    'one failed attempt to archive, right after a success',
    {archiveFailure: {wal, agoSeconds: 1, sinceSuccessSeconds: 2}},
    false,
  ],
  ['a failure from before a restart', {archiveFailure: {wal, agoSeconds: 4000, sinceSuccessSeconds: 5000}}, false],
  ['a failure on a node that is a standby now', {archiveFailure: {wal, agoSeconds: 9, sinceSuccessSeconds: 900}}, true],
] as const)('%s is no finding', (_name, activity, inRecovery) => {
  expect(findingsOf(activity, inRecovery)).toEqual([]);
});

test('old files that wait for the archive are no finding in the first minute of a new primary', () => {
  const seldom = sample({setupStamp: '', clients: {only: {}, unarchived: {files: 9, oldestSeconds: 420}}});
  const isReported = (row: Parameters<typeof monitorNode>[1]) => {
    const nodes = [monitorNode(1, row), monitorNode(2), monitorNode(3)];
    const {findings} = assess(
      cluster({
        nodes,
        hosts: [host(1, {seldom, postgres: sample(primaryReading({activity: idle}))}), host(2), host(3)],
      }),
      now,
    );
    return findings.some(({code}) => code === 'archiving-fails');
  };
  expect([5, 70].map(stateAgeSeconds => isReported({stateAgeSeconds}))).toEqual([false, true]);
  const standby = {reportedState: 'secondary', assignedState: 'secondary', stateAgeSeconds: 900} as const;
  expect([5, 70].map(reportAgeSeconds => isReported({...standby, reportAgeSeconds}))).toEqual([false, true]);
});
