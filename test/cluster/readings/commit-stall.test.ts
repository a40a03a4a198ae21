import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {parseLsn} from '../../../source/cluster/lsn.ts';
import {withCommitStall} from '../../../source/cluster/readings/postgres/commit-stall.ts';
import type {Sample} from '../../../source/cluster/sample.ts';
import type {PostgresReading} from '../../../source/cluster/servers/postgres-reading.ts';
import {cluster, failedSample, host, now, primaryReading, replicationRow, sample} from '../example-cluster.ts';

/** One reading per second: the written position, and how far the flush positions of the two standbys lag behind. */
function looks(
  ...rows: readonly (readonly [written: string, behind: number, waiting: number])[]
): Sample<PostgresReading> {
  let last: Sample<PostgresReading> | undefined;
  rows.forEach(([written, behind, waitingForSyncRep], index) => {
    const replication = [2, 3].map(id => replicationRow(id, {flushLagBytes: behind}));
    const reading = primaryReading({currentLsn: parseLsn(written), replication, waitingForSyncRep});
    last = withCommitStall(last, sample(reading, {at: now - 300 - 1000 * (rows.length - 1 - index)}));
  });
  return last ?? sample(primaryReading());
}

const stalled = (of: Sample<PostgresReading>) => ('value' in of ? of.value.commitsStalledSeconds : undefined);
const level = (postgres: Sample<PostgresReading>) =>
  assess(cluster({hosts: [host(1, {postgres}), host(2), host(3)]}), now).verdict.level;

test('commits that wait while nothing is acknowledged are counted, although the standbys still seem to stream', () => {
  const cut = looks(['0/5000100', 0x100, 1], ['0/5000200', 0x200, 2], ['0/5000200', 0x200, 2], ['0/5000300', 0x300, 3]);
  expect(stalled(cut)).toBe(3);
  expect(level(cut)).toBe('blocked');
});

test('a busy primary whose standbys acknowledge is not stalled, however many commits wait at each look', () => {
  const busy = looks(['0/5000100', 0x10, 5], ['0/5000200', 0x10, 5], ['0/5000300', 0x10, 5], ['0/5000400', 0x10, 5]);
  expect(stalled(busy)).toBe(0);
  expect(level(busy)).toBe('healthy');
});

test('an idle primary has no stalled commits', () => {
  expect(stalled(looks(['0/5000100', 0, 0], ['0/5000100', 0, 0], ['0/5000100', 0, 0]))).toBe(0);
});

test.each([
  [0x100, 4],
  [0, 0],
])('a standby that connects again and lacks %i bytes leaves a stall of 3 s at %i s', (flushLagBytes, seconds) => {
  const lsn = parseLsn('0/5000200');
  const reading = (more: Partial<PostgresReading>) =>
    primaryReading({currentLsn: lsn, flushLsn: lsn, waitingForSyncRep: 1, ...more});
  const before = sample(reading({replication: [], commitsStalledSeconds: 3}), {at: now - 1300});
  const after = sample(reading({replication: [replicationRow(2, {flushLagBytes})]}));
  expect(stalled(withCommitStall(before, after))).toBe(seconds);
});

test('one acknowledgement ends a stall of commits', () => {
  expect(stalled(looks(['0/5000200', 0x100, 1], ['0/5000200', 0x100, 1], ['0/5000200', 0, 1]))).toBe(0);
});

test('a failed reading does not prove a stall of commits', () => {
  const before = failedSample<PostgresReading>('timeout', 'no answer');
  expect(stalled(withCommitStall(before, sample(primaryReading({waitingForSyncRep: 1}))))).toBe(0);
  expect(stalled(withCommitStall(sample(primaryReading()), before))).toBeUndefined();
});

test('pgaf remembers that a standby acknowledged commits, and when it stopped', () => {
  const ages = (of: Sample<PostgresReading>) => ('value' in of ? [...(of.value.flushedAgoSeconds ?? [])] : []);
  const names = [2, 3].map(id => `pgautofailover_standby_${id}`);
  expect(ages(looks(['0/5000100', 0, 0], ['0/5000100', 0, 0]))).toEqual([]);
  expect(ages(looks(['0/5000100', 0, 0], ['0/5000200', 0, 0]))).toEqual(names.map(name => [name, 0]));
  const stopped = looks(['0/5000100', 0, 0], ['0/5000200', 0, 0], ['0/5000300', 0x100, 1], ['0/5000400', 0x200, 1]);
  expect(ages(stopped)).toEqual(names.map(name => [name, 2]));
});

test("a standby's acknowledgement is overdue from the first write that it does not flush", () => {
  const owed = (of: Sample<PostgresReading>) => ('value' in of ? [...(of.value.owedSeconds ?? [])] : []);
  const quiet = ['0/5000100', 0, 0] as const;
  expect(owed(looks(quiet, quiet, quiet, ['0/5000200', 0x100, 0]))).toEqual([]);
  const stopped = looks(quiet, ['0/5000200', 0x100, 0], ['0/5000300', 0x200, 0], ['0/5000300', 0x200, 0]);
  expect(owed(stopped)).toEqual([2, 3].map(id => [`pgautofailover_standby_${id}`, 2]));
});

test('the first write after a quiet time does not make a standby lag', () => {
  const flushedAgoSeconds = new Map([['pgautofailover_standby_2', 600]]);
  const behind = {sentLagBytes: 0, writeLagBytes: 64, flushLagBytes: 64, replayLagBytes: 64};
  const replication = [replicationRow(2, behind), replicationRow(3)];
  const postgres = sample(primaryReading({flushedAgoSeconds, replication}));
  expect(level(postgres)).toBe('healthy');
});

test('commits wait after two reads without progress, also when these came a millisecond early', () => {
  const verdictAfter = (commitsStalledSeconds: number) => {
    const postgres = sample(primaryReading({waitingForSyncRep: 1, commitsStalledSeconds}));
    return assess(cluster({hosts: [host(1, {postgres}), host(2), host(3)]}), now).verdict.level;
  };
  expect([1.001, 1.999].map(verdictAfter)).toEqual(['healthy', 'blocked']);
});

test('commits that wait only for the replay are not blamed on a missing standby', () => {
  const replication = [2, 3].map(id => replicationRow(id, {flushLagBytes: 0, replayLagBytes: 4096}));
  const reading = primaryReading({replication, waitingForSyncRep: 4});
  expect(stalled(withCommitStall(sample(reading, {at: now - 3000}), sample(reading, {at: now - 300})))).toBe(0);
});
