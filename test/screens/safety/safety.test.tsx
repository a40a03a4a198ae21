import {describe, expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {mergeLists, summarizeBackups} from '../../../source/cluster/readings/backups/backup-list.ts';
import type {BackupEntry} from '../../../source/cluster/readings/backups/backup-readings.ts';
import type {LeaderStatus} from '../../../source/cluster/readings/containers/watcher-reading.ts';
import type {HostSnapshot, Snapshot} from '../../../source/cluster/snapshot.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {type SafetyInput, safetyRows} from '../../../source/screens/safety/safety-rows.ts';
import {cluster, now, sample} from '../../cluster/example-cluster.ts';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';
import {showRunning} from '../fixtures/show.tsx';

const day = 86_400_000;
const passed = {result: 'passed', at: now, seconds: 190} as const;

function backups(place: string, days: number, more: Partial<BackupEntry> = {}): Partial<Snapshot> {
  const takenAt = now - days * day;
  const entry = {name: 'night', takenAt, endedAt: takenAt, position: 1, systemIdentifier: '7', bytes: 9};
  const list = mergeLists([{place, entries: [{...entry, isChecked: true, isEmpty: false, ...more}]}]);
  return {newestBackup: takenAt, localBackups: summarizeBackups(list)};
}

function onFirstHost(more: Partial<HostSnapshot>): Partial<Snapshot> {
  return {hosts: cluster({}).hosts.map((host, index) => (index === 0 ? {...host, ...more} : host))};
}

function leader(more: Partial<LeaderStatus>): Partial<Snapshot> {
  const lead = {since: 0, wasAlone: false, hasVerdict: true, failingReceivers: [], ...more};
  const alerts = {receivers: ['ntfy'], isServed: false};
  return {...onFirstHost({watching: sample({ageSeconds: 0, lead})}), alerts};
}

function disk(freeBytes: number, freeBefore: number): Partial<Snapshot> {
  const trend = [
    {at: now - 100_000, freeBytes: freeBefore},
    {at: now, freeBytes},
  ];
  const filesystem = {
    holds: 'data',
    device: 'sda',
    mount: '/',
    totalBytes: 1e11,
    usedBytes: 1e11 - freeBytes,
    freeBytes,
    trend,
  } as const;
  return onFirstHost({nodeDisk: sample({filesystems: [filesystem], walBytes: 0, logBytes: 0, leftovers: []})});
}

function row(id: string, changes: Partial<Snapshot>, more: Partial<SafetyInput> = {}): string {
  const snapshot = {...cluster({}), ...changes};
  const found = safetyRows({snapshot, assessment: assess(snapshot, now), now, ...more}).find(each => each.id === id);
  return `${found?.level}: ${found?.text}`;
}

describe('a row of Safety', () => {
  test.each<[string, string, Partial<Snapshot>, RegExp]>([
    ['restore', 'before pgaf has looked', {}, /^unknown: not read/],
    ['restore', 'without a backup', {newestBackup: null}, /^gap: no backup/],
    ['restore', 'with an untested backup', backups('vm1', 1), /^gap: .*no restore was ever tested/],
    [
      'restore',
      'with a tested backup',
      backups('vm1', 1, {testRestore: passed}),
      /^good: backup from 24 h ago; a test restore took 3 min/,
    ],
    ['restore', 'with a tested backup of last month', backups('vm1', 30, {testRestore: passed}), /^gap: .*30 d old/],
    [
      'restore',
      'after a scheduled backup has failed',
      {
        ...backups('vm1', 1, {testRestore: passed}),
        ...leader({problems: [{topic: 'backup', text: 'the backup failed'}]}),
      },
      /^gap: the backup failed/,
    ],
    [
      'restore',
      'after a test of only the empty first backup',
      {...backups('vm1', 2, {isEmpty: true, testRestore: passed}), newestBackup: now},
      /^gap: .*no restore was ever tested/,
    ],
    ['outside', 'with backups only on the VMs', backups('vm1', 1), /^gap: pgaf knows no copy/],
    ['outside', 'with a manual backup on this machine', backups('this machine', 1), /^gap: .*nothing has renewed it/],
    [
      'outside',
      'with a fetched backup',
      backups('this machine', 1, {isFetched: true}),
      /^good: .*24 h old, and renews/,
    ],
    ['outside', 'with a backup of `pgaf serve`', backups('this machine', 1, {isScheduled: true}), /^good/],
    ['outside', 'when the fetching has stopped', backups('this machine', 3, {isFetched: true}), /^gap: .* 3 d old/],
    [
      'outside',
      'on a VM of the cluster',
      {...backups('this machine', 1, {isFetched: true}), ...onFirstHost({runsThisProgram: true})},
      /^gap/,
    ],
    ['alerts', 'without a receiver', {hasNoReceiver: true}, /^gap: nobody gets an alert/],
    ['alerts', 'with a leading watcher', leader({}), /^good: alerts go to ntfy from/],
    [
      'alerts',
      'during a silence',
      onFirstHost({watching: sample({ageSeconds: 0, silence: {serial: 1, by: 'ada@laptop', until: now + 600_000}})}),
      /^gap: alerts are SILENCED for 10 min by ada@laptop/,
    ],
    [
      'alerts',
      'with a dead receiver',
      leader({failingReceivers: [{name: 'ntfy', why: 'refused'}]}),
      /^gap: alerts do not reach ntfy/,
    ],
    ['disk', 'after a brief growth that would take days to fill it', disk(8e10, 8.005e10), /^good: at most/],
    ['disk', 'with a disk that stays as it is', disk(8e10, 8e10), /^good: at most 20 % used/],
    ['disk', 'with a nearly empty disk that fills quickly', disk(8e10, 8.1e10), /^gap: .*full in 2 h/],
    [
      'updates',
      'with a pending reboot',
      onFirstHost({boot: sample({id: '', at: 0, needsReboot: true})}),
      /^gap: .* needs a reboot/,
    ],
  ])('%s, %s', (id, _, changes, expected) => {
    expect(row(id, changes)).toMatch(expected);
  });

  test.each([
    [{toleratesFailures: 1}, /^good/],
    [{toleratesFailures: 0}, /^gap: no redundancy/],
    [{toleratesFailures: 1, fatalMachine: 'vm3'}, /^gap: losing vm3 stops writes/],
    [{toleratesFailures: null}, /^unknown/],
  ])('the loss of a VM follows the verdict %j', (verdict, expected) => {
    const assessment = assess(cluster({}), now);
    const {fatalMachine: _, ...plain} = assessment.verdict;
    expect(row('vm', {}, {assessment: {...assessment, verdict: {...plain, ...verdict}}})).toMatch(expected);
  });

  test('drift is good only if every node has answered without a difference', () => {
    const same = (node: string) => ({node, differences: []});
    const differs = {node: 'pg_node3', differences: [{name: 'work_mem', wanted: '64MB', actual: '4MB'}]};
    const drift = (...nodes: (typeof differs)[]) => row('drift', {}, {drift: good({at: now, count: 1, nodes})});
    expect(drift(same('pg_node1'), same('pg_node2'), same('pg_node3'))).toMatch(/^good/);
    expect(drift(same('pg_node1'), same('pg_node2'))).toMatch(/^unknown: only 2 of 3/);
    expect(drift(same('pg_node1'), differs)).toBe('gap: work_mem on pg_node3: not as configured');
  });
});

test('b opens Safety, enter lists what can be done about a row, and the brackets lead to the other tabs', async () => {
  const {running, press, screen} = consoleOnSnapshots();
  const window = showRunning(running);
  press('b', 'down', 'up', 'enter');
  await window.shows(/▶ +t +What is wrong\? +triage\n +Run the fix/);
  press('escape');
  const visited = [...']]]]]]]]'].map(key => {
    press(key);
    return screen();
  });
  expect(visited).toEqual(['disk', 'events', 'log', 'sessions', 'node', 'sessions', 'map', 'safety']);
  press('escape');
  expect(screen()).toBe('cluster');
});

test('Disk gives a new table at least its size above the smallest earlier one as growth', async () => {
  const {running, press} = consoleOnSnapshots();
  const {snapshot} = running.store.getState();
  const tables = [
    {name: 'shop.clicks', bytes: 200 * 1024 ** 2},
    {name: 'shop.orders', bytes: 12 * 1024 ** 2},
  ];
  const hosts = snapshot.hosts.map(each => ({...each, tableSizes: sample({databases: [], tables})}));
  running.store.setState({snapshot: {...snapshot, hosts}});
  const window = showRunning(running);
  press('f');
  running.store.setState({earlierSizes: {at: now - 600_000, tables: [['shop.orders', 10 * 1024 ** 2]], disks: []}});
  await window.shows(/shop\.clicks +200 MB +>190 MB[\s\S]*shop\.orders +12 MB +\+2\.0 MB/);
});
