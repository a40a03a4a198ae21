import {expect, test} from 'vitest';
import {assess} from '../../../../source/cluster/assess.ts';
import {lsnAt} from '../../../../source/cluster/lsn.ts';
import {
  type KeeperInspection,
  parseKeeperInspection,
  withEarlierInspection,
} from '../../../../source/cluster/readings/containers/keeper-inspection.ts';
import {withReplayRate} from '../../../../source/cluster/readings/postgres/replay-rate.ts';
import type {Sample} from '../../../../source/cluster/sample.ts';
import type {MonitorNode} from '../../../../source/cluster/servers/monitor-reading.ts';
import type {PostgresReading} from '../../../../source/cluster/servers/postgres-reading.ts';
import type {HostSnapshot} from '../../../../source/cluster/snapshot.ts';
import {
  cluster,
  failedSample,
  host,
  monitorNode,
  now,
  primaryReading,
  replicationRow,
  sample,
  standbyReading,
} from '../../example-cluster.ts';

const megabyte = 1024 ** 2;
const down = failedSample<PostgresReading>('postgres-down', 'no server running');
const silent: Partial<MonitorNode> = {reportAgeSeconds: 200, stateAgeSeconds: 200, health: 'bad'};
const joining: Partial<MonitorNode> = {...silent, reportedState: 'wait_standby', assignedState: 'catchingup'};

/** Looks that are `apart` seconds apart, the last one now. Each is `PHASE STATE EFFORT SECONDS STILL FROM POSITION TO` in MB, or empty. */
function looks(apart: number, ...works: readonly string[]): Sample<KeeperInspection> | undefined {
  return works.reduce<Sample<KeeperInspection> | undefined>((before, work, index) => {
    const [phase, ...words] = work.split(' ');
    const figures = words.map((word, place) => (place < 4 ? word : Number(word) * megabyte)).join(' ');
    const look = parseKeeperInspection(`pgaf_keeper ${work === '' ? 'idle 200 0 ' : `${phase} 200 0 60 ${figures}`}\n`);
    const at = now - (works.length - 1 - index) * apart * 1000;
    return look && withEarlierInspection(before, sample(look, {at}));
  }, undefined);
}

function seen(second: Partial<HostSnapshot>, row: Partial<MonitorNode>, primary: Partial<PostgresReading> = {}) {
  const first = host(1, {postgres: sample(primaryReading({replication: [replicationRow(3)], ...primary}))});
  const nodes = [monitorNode(1), monitorNode(2, row), monitorNode(3)];
  const {findings, nodes: rows} = assess(cluster({nodes, hosts: [first, host(2, second), host(3)]}), now);
  return {findings, own: findings.filter(({node}) => node === 'pg_node2'), node: rows[1]};
}

const sending = (sentBytes?: number): Partial<PostgresReading> => ({
  activity: {
    oldestTransactionSeconds: undefined,
    baseBackups: 1,
    ...(sentBytes !== undefined && {copied: {sentBytes, totalBytes: 1000 * megabyte}}),
  },
});

test.each<[string, readonly string[], Partial<PostgresReading>]>([
  ['waits for a checkpoint of the primary, then copies the data', ['checkpoint S 1 200 0 0 0 0'], sending()],
  ['copies the data: 25 % of 1.0 GB, about 10 min left', ['copy S 9 200 0 0 250 0'], sending(0)],
  ['copies the data: 50 % of 1.0 GB', [], sending(500 * megabyte)],
  ['rewinds its data: 300 MB', ['rewind S 1 100 0 0 200 0', 'rewind S 2 200 0 0 300 0'], {}],
  ['writes its data to disk', ['sync D 1 100 0 0 900 0', 'sync D 2 200 0 0 900 0'], {}],
  ['replays its WAL: 40 % of 800 MB, about 5 min left', ['replay R 9 200 0 160 480 960'], {}],
])('the only fix for a silent node that %s is to wait', (words, works, primary) => {
  const {own, findings} = seen({postgres: down, keeperLook: looks(100, ...works)}, joining, primary);
  expect(own[0]).toMatchObject({code: 'R23', title: `pg_node2 ${words}`, remedy: expect.stringMatching(/^Wait/)});
  expect(findings.flatMap(({moves = []}) => moves)).toEqual([]);
  expect(own.map(({code}) => code).filter(code => code !== 'next-failover-blocks')).toEqual(['R23']);
});

test('the table shows the percentage in place of a fault', () => {
  const {node} = seen({postgres: down, keeperLook: looks(5, 'copy S 9 200 0 0 250 0')}, joining, sending(0));
  expect(node?.condition).toEqual({level: 'doubtful', words: 'copy 25 %'});
});

test.each<[string, readonly string[], boolean]>([
  ['a copy that has received nothing since the last look', ['copy S 9 70 0 0 250 0', 'copy S 9 200 0 0 250 0'], true],
  ['a copy whose file is old at the first look', ['copy S 9 200 130 0 250 0'], true],
  ['a disk that does not answer', ['copy D 9 70 0 0 250 0', 'copy D 9 200 0 0 250 0'], false],
  ['a replay that asks for WAL in vain', ['replay S 8 70 0 160 480 960', 'replay S 9 200 0 160 480 960'], false],
  ['a pg_autoctl that does nothing after its copy', ['copy S 9 70 0 0 250 0', ''], true],
])('%s makes no progress, and a restart is advised only if it helps', (_, works, isAdvised) => {
  const {own, node} = seen({postgres: down, keeperLook: looks(130, ...works)}, joining, sending(0));
  expect(node?.progress).toBeUndefined();
  expect(own.some(({remedy}) => remedy.includes(':container restart pg_node2'))).toBe(isAdvised);
});

test('a node between two phases does not hang', () => {
  const {own} = seen({postgres: down, keeperLook: looks(5, 'sync D 9 190 0 0 900 0', '', '')}, joining);
  expect(own[0]?.title).toBe('pg_node2 writes its data to disk');
});

test('a server that fails at every start makes no progress', () => {
  const keeperLook = looks(5, 'replay R 1 0 0 160 160 960', 'replay R 2 1 0 160 160 960');
  expect(seen({postgres: down, keeperLook}, joining).node?.progress).toBeUndefined();
});

test('the crash recovery of a primary that nobody replaces is shown, and no restart is advised', () => {
  const first = host(1, {postgres: down, keeperLook: looks(5, 'replay R 9 200 0 160 480 960')});
  const nodes = [monitorNode(1, {...silent, reportedState: 'single', assignedState: 'single'})];
  const {findings, verdict} = assess(cluster({nodes, hosts: [first]}), now);
  expect(verdict.level).toBe('down');
  expect(findings).toContainEqual(
    expect.objectContaining({code: 'postgres-down', title: expect.stringContaining('replays its WAL: 40 %')}),
  );
  expect(findings.map(({remedy}) => remedy).join()).not.toMatch(/restart/i);
});

/** A standby that was read every 20 s at these positions in MB, while its primary is at 1100. */
function catchingUp(positions: readonly number[], row: Partial<MonitorNode> = {}) {
  const at = (megabytes: number) => lsnAt(BigInt(megabytes * megabyte));
  const postgres = positions.reduce<Sample<PostgresReading> | undefined>((before, position, index) => {
    const time = now - (positions.length - 1 - index) * 20_000;
    return withReplayRate(before, sample(standbyReading({replayLsn: at(position)}), {at: time}));
  }, undefined);
  const states = {reportedState: 'catchingup', assignedState: 'catchingup', stateAgeSeconds: 400} as const;
  return seen({postgres}, {...states, ...row}, {currentLsn: at(1100)});
}

test('a standby that catches up says how far it is, as long as it advances and is behind', () => {
  expect(catchingUp([100, 200, 300]).own[0]?.title).toBe('pg_node2 catches up: 20 % of 1.0 GB, about 3 min left');
  expect(catchingUp([100, 200, 200, 200]).node?.progress).toBeUndefined();
  expect(catchingUp([100, 600, 1099]).node?.progress).toBeUndefined();
  const secondary = {reportedState: 'secondary', assignedState: 'secondary'} as const;
  expect(catchingUp([100, 200, 300], secondary).node?.progress).toBeUndefined();
});
