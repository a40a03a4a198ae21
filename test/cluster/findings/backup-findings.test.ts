import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import type {ArchiveBackups} from '../../../source/cluster/readings/backups/backup-readings.ts';
import type {Snapshot} from '../../../source/cluster/snapshot.ts';
import {type SetupChanges, setupReading} from '../../snapshots/setup.ts';
import {cluster, failedSample, now, sample} from '../example-cluster.ts';

const day = 86_400_000;

test.each([
  ['none was found', null, ['no-backup']],
  ['there is one', now - 3_600_000, []],
  ['the newest is from last month', now - 30 * 86_400_000, ['no-backup']],
  ['nobody has looked', undefined, []],
])('a missing backup is always reported, and the cluster stays healthy: %s', (_, newestBackup, codes) => {
  const {findings, verdict} = assess({...cluster({}), ...(newestBackup === undefined ? {} : {newestBackup})}, now);
  expect(findings.map(({code}) => code).filter(code => code === 'no-backup')).toEqual(codes);
  expect(verdict.level).toBe('healthy');
});

const inArchive = (newestAt: number | null, status = 'ok') =>
  sample<ArchiveBackups>({tool: 'pgbackrest', stanza: 'orders', newestAt, status});

test.each<[string, Partial<Snapshot>, RegExp]>([
  ['pgBackRest has one', {archiveBackups: inArchive(now - 7.5 * day)}, /^$/],
  ['that of pgBackRest is old', {archiveBackups: inArchive(now - 30 * day)}, /^no-backup .*pgBackRest is 30 d old/],
  [
    'pgBackRest has none',
    {archiveBackups: inArchive(null), newestBackup: now},
    /^no-base-backup .*stanza orders.*`pgaf archive backup`/,
  ],
  [
    'the archive was never created',
    {archiveBackups: inArchive(null, 'missing stanza path')},
    /missing stanza path.*`pgaf archive backup`/,
  ],
  ['another program archives', {archiveBackups: sample({tool: 'other'})}, /^no-backup .*does not call pgBackRest/],
  ['pgBackRest fails', {archiveBackups: failedSample('timeout', 'it hangs')}, /^no-backup .*cannot tell.*it hangs/],
  [
    'a trial has failed',
    {newestBackup: now, localBackups: {failed: {name: 'one', reason: 'why'}}},
    /^backup-failed-trial/,
  ],
])('archived WAL alone does not count as a backup, and the cluster stays healthy: %s', (_, more, expected) => {
  const {findings, verdict} = assess({...cluster({}), newestBackup: null, ...more}, now);
  const said = findings
    .filter(({code}) => code.includes('backup'))
    .map(({code, title, evidence, remedy}) => [code, title, ...evidence, remedy].join(' '));
  expect(said.join('\n')).toMatch(expected);
  expect(verdict.level).toBe('healthy');
});

test('a hole in the archive is a warning, also beside a recent backup', () => {
  const wal = {hole: {first: '000000010000000000000007', files: 2}, waitingSeconds: 0};
  const archiveBackups = sample<ArchiveBackups>({
    tool: 'pgbackrest',
    stanza: 'orders',
    newestAt: now,
    status: 'ok',
    wal,
  });
  const [first] = assess({...cluster({}), newestBackup: now, archiveBackups}, now).findings;
  expect(first).toMatchObject({
    code: 'archive-hole',
    severity: 'warning',
    evidence: [expect.stringMatching(/2 WAL files .*07$/)],
  });
});

function foundWith(setups: readonly SetupChanges[], more: Partial<Snapshot> = {}) {
  const plain = cluster({});
  const hosts = plain.hosts.map((host, index) => ({
    ...host,
    nodeSetup: sample(setupReading(0, setups[index] ?? setups[0] ?? {})),
  }));
  return assess({...plain, hosts, ...more}, now).findings;
}

test('a damaged node is a warning with its repair, until it has new data', () => {
  const localBackups = {damaged: [{node: 'pg_node2', at: now - day, reason: 'a wrong checksum'}]};
  const damage = (dataSince: number) =>
    foundWith([{server: {dataSince}}], {localBackups}).filter(({code}) => code === 'damaged-node');
  expect(damage(now - 90 * day)).toMatchObject([{severity: 'warning', moves: [{action: 'reclone', node: 'pg_node2'}]}]);
  expect(damage(now)).toEqual([]);
});

test('a command that reads no backups gets the damaged nodes from the watchers', () => {
  const local = {damaged: [{node: 'pg_node2', at: now - day, reason: 'a wrong checksum'}]};
  const plain = cluster({});
  const watching = sample({ageSeconds: 1, backup: {at: now - day, stamp: '', local}});
  const nodeSetup = sample(setupReading(0, {server: {dataSince: now - 90 * day}}));
  const {findings} = assess({...plain, hosts: plain.hosts.map(host => ({...host, watching, nodeSetup}))}, now);
  expect(findings).toContainEqual(expect.objectContaining({code: 'damaged-node', node: 'pg_node2'}));
});

test.each([
  [[true], undefined],
  [[false], 'info'],
  [[true, false], 'warning'],
])('the finding for data checksums %j is %s', (all, severity) => {
  const findings = foundWith(all.map(hasChecksums => ({hasChecksums})));
  expect(findings.find(({code}) => code === 'no-checksums')?.severity).toBe(severity);
});

test.each([
  [1, []],
  [5, ['no timer has fetched a backup from the VMs for 5 d']],
])('the watchers know that the timer of another machine has last fetched %i days ago', (days, titles) => {
  const watching = sample({ageSeconds: 0, backup: {at: now, stamp: '', local: {}, fetchedAt: now - days * day}});
  const snapshot = cluster({});
  const hosts = snapshot.hosts.map(host => ({...host, watching}));
  const {findings} = assess({...snapshot, hosts, newestBackup: now}, now);
  expect(findings.filter(({code}) => code === 'no-outside-copy').map(({title}) => title)).toEqual(titles);
});
