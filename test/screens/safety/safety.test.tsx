import {describe, expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {mergeLists, summarizeBackups} from '../../../source/cluster/readings/backups/backup-list.ts';
import type {ArchiveBackups, BackupEntry} from '../../../source/cluster/readings/backups/backup-readings.ts';
import type {RouterAssessment} from '../../../source/cluster/readings/containers/router-reading.ts';
import type {LeaderStatus} from '../../../source/cluster/readings/containers/watcher-reading.ts';
import type {HostSnapshot, Snapshot} from '../../../source/cluster/snapshot.ts';
import {diskUsages} from '../../../source/console/disk/disk-usage.ts';
import {type SafetyInput, safetyRows, worstGaps} from '../../../source/console/safety/safety-rows.ts';
import type {SafetyTopic} from '../../../source/console/safety/safety-topics.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import {parseParameters} from '../../../source/postgres/setup/node-parameters.ts';
import {
  cluster,
  deadHost,
  failedSample,
  host,
  hostWithStoppedNode,
  monitorNode,
  monitorReading,
  now,
  primaryReading,
  sample,
} from '../../cluster/example-cluster.ts';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';
import {parameter, type SetupChanges, setupReading} from '../../snapshots/setup.ts';
import {host as exampleHost, snapshot as exampleSnapshot} from '../../snapshots/snapshot.ts';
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
  return {hosts: [host(1, more), host(2), host(3)]};
}

function leader(more: Partial<LeaderStatus>): Partial<Snapshot> {
  const lead = {since: 0, wasAlone: false, hasVerdict: true, failingReceivers: [], ...more};
  const alerts = {receivers: ['ntfy'], isServed: false};
  return {...onFirstHost({watching: sample({ageSeconds: 0, lead})}), alerts};
}

function diskReading(freeBytes: number, freeBefore: number): Partial<HostSnapshot> {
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
  return {nodeDisk: sample({filesystems: [filesystem], walBytes: 0, logBytes: 0, leftovers: []})};
}

function disk(freeBytes: number, freeBefore: number): Partial<Snapshot> {
  return {hosts: [1, 2, 3].map(id => host(id, diskReading(freeBytes, freeBefore)))};
}

function row(id: string, changes: Partial<Snapshot>, more: Partial<SafetyInput> = {}): string {
  const snapshot = {...cluster({}), ...changes};
  const found = safetyRows({snapshot, assessment: assess(snapshot, now), now, ...more}).find(each => each.id === id);
  return `${found?.level}: ${found?.text}`;
}

describe('a row of Safety', () => {
  test.each<[string, string, Partial<Snapshot>, RegExp]>([
    ['restore', 'before pgaf has looked', {}, /^unknown: not checked/],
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
    [
      'alerts',
      'in the first minute of a failing receiver',
      leader({deliveries: [{name: 'ntfy', at: null, isRetrying: true}]}),
      /^gap: the last alert has not reached ntfy/,
    ],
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
});

describe('a row of Safety with ✔', () => {
  const software = {version: 180_001, installedAt: now};
  const setup = (server: SetupChanges['server'] = {}) => ({
    nodeSetup: sample(
      setupReading(primaryReading().startedAt, {
        server: {
          software,
          ...server,
          parameters: {fsync: parameter('on'), archive_mode: parameter('on'), ...server?.parameters},
        },
      }),
    ),
  });
  const lead = {since: 0, wasAlone: false, hasVerdict: true, failingReceivers: []};
  const soundHost = (id: number) =>
    host(id, {
      ...setup(),
      ...diskReading(8e10, 8e10),
      boot: sample({id: '', at: 0, needsReboot: false}),
      ...(id === 2 && {watching: sample({ageSeconds: 0, lead})}),
    });
  const stored = {
    tool: 'pgbackrest',
    stanza: 'orders',
    status: 'ok',
    newestAt: now - day,
    oldestAt: now - 3 * day,
  } as const;
  const sound: Partial<Snapshot> = {
    hosts: [1, 2, 3].map(soundHost),
    newestBackup: null,
    archiveBackups: sample(stored),
    alerts: {receivers: ['ntfy'], isServed: false},
  };
  const same = (node: string) => ({node, parameters: []});
  const compared = {at: now, count: 1, nodes: ['pg_node1', 'pg_node2', 'pg_node3'].map(same)};
  const router = (name: string, more: Partial<RouterAssessment> = {}): RouterAssessment => ({
    ...{host: name, container: 'router', port: 5000, readPort: 5001},
    ...{state: 'running', writes: 'pg_node1', reads: [], ...more},
  });

  type Damage = Partial<Snapshot> & {drift?: SafetyInput['drift']; router?: Partial<RouterAssessment>};

  function rows({drift = good(compared), router: second, ...changes}: Damage = {}) {
    const snapshot = {...cluster(), ...sound, ...changes};
    const assessment = {...assess(snapshot, now), routers: [router('vm1'), router('vm2', second)]};
    return safetyRows({snapshot, assessment, now, drift});
  }

  const on = (id: number, more: Partial<HostSnapshot>): Damage => ({
    hosts: [1, 2, 3].map(each => ({...soundHost(each), ...(each === id && more)})),
  });
  const archive = (more: Partial<ArchiveBackups & {tool: 'pgbackrest'}>): Damage => ({
    archiveBackups: sample({...stored, ...more}),
  });
  const silentArchive = {archiveBackups: failedSample('timeout', 'no answer', {value: stored, at: now - day})};
  const {oldestAt: _, ...withoutOldest} = stored;
  const emptyArchive = {archiveBackups: sample({...withoutOldest, newestAt: null})};
  const notArchiving = on(1, setup({parameters: {archive_mode: parameter('off')}}));
  const unsafe = (id: number, name: string, value: string) => on(id, setup({parameters: {[name]: parameter(value)}}));
  const noCandidates = [1, 2, 3].map(id => monitorNode(id, id === 1 ? {} : {candidatePriority: 0}));
  const differs = {
    node: 'pg_node3',
    parameters: parseParameters({work_mem: '64MB'}, ['{"name": "work_mem", "written": "4MB"}']),
  };

  test('is every row of a sound cluster', () => {
    expect(rows().filter(({level}) => level !== 'good')).toEqual([]);
  });

  test.each<[SafetyTopic, string, Damage, RegExp]>([
    ['vm', 'no standby may be promoted', {monitor: sample(monitorReading(noCandidates))}, /^gap/],
    ['vm', 'the primary stops', on(1, hostWithStoppedNode(1)), /^(gap|not checked)/],
    ['vm', 'the monitor is silent', {monitor: failedSample('timeout', 'no answer')}, /^(gap|not checked)/],
    ['undo', 'the archive is silent', silentArchive, /^not checked: the archive/],
    ['undo', 'the archive is emptied', emptyArchive, /^gap: undo has no backup/],
    ['undo', 'archiving is turned off', notArchiving, /^not checked: no primary archives/],
    ['restore', 'the archive is silent', silentArchive, /^not checked: the archive/],
    ['restore', 'the archive is emptied', emptyArchive, /^gap: no backup/],
    ['restore', 'its backup gets old', archive({newestAt: now - 9 * day}), /^gap: .*9 d old/],
    ['outside', 'the archive is silent', silentArchive, /^not checked: the archive/],
    ['outside', 'the archive is emptied', emptyArchive, /^gap: the archive has no backup/],
    ['outside', 'WAL is missing', archive({wal: {hole: {first: '01', files: 1}, waitingSeconds: 0}}), /^gap: .*hole/],
    ['alerts', 'the leader hangs', on(2, {watching: sample({ageSeconds: 60, lead})}), /^not checked/],
    [
      'alerts',
      'the leader is blind',
      on(2, {watching: sample({ageSeconds: 0, lead: {...lead, flaw: 'pgaf cannot see orders'}})}),
      /^gap: .*cannot see/,
    ],
    [
      'alerts',
      'the test alert is missing',
      on(2, {watching: sample({ageSeconds: 0, lead: {...lead, isUntested: true}})}),
      /^gap: .*not tested/,
    ],
    ['routers', 'one is down', {router: {state: 'down', writes: null}}, /^gap: 1 of 2/],
    ['routers', 'one sends writes elsewhere', {router: {writes: 'pg_node2'}}, /^gap: 1 of 2/],
    ['routers', 'one is not read', {router: {state: 'unknown', writes: null}}, /^not checked: no reading of vm2/],
    ['disk', 'one fills', on(2, diskReading(8e10, 8.1e10)), /^gap: .*full in/],
    ['disk', 'one is not read', on(2, {nodeDisk: failedSample('timeout', 'no answer')}), /^not checked: .*-2/],
    ['disk', 'a VM is lost', on(2, deadHost(2)), /^not checked: .*-2/],
    [
      'updates',
      'an image gets old',
      on(2, setup({software: {...software, installedAt: now - 200 * day}})),
      /^gap: the image/,
    ],
    ['updates', 'a VM is not read', on(2, {boot: failedSample('timeout', 'no answer')}), /^not checked: .*-2/],
    ['updates', 'a warning hides old images', unsafe(1, 'fsync', 'off'), /^not checked: another problem/],
    ['drift', 'the primary alone has fsync off', unsafe(1, 'fsync', 'off'), /^gap: fsync is off on pg_node1/],
    [
      'drift',
      'a standby zeroes pages',
      unsafe(3, 'zero_damaged_pages', 'on'),
      /^gap: zero_damaged_pages is on on pg_node3/,
    ],
    [
      'drift',
      'the monitor has fsync off',
      on(3, {monitorSetup: setup({parameters: {fsync: parameter('off')}}).nodeSetup}),
      /^gap: fsync is off on the monitor/,
    ],
    ['drift', 'a node differs', {drift: good({...compared, nodes: [differs]})}, /^gap: work_mem on pg_node3/],
    ['drift', 'the file is invalid', {drift: bad('configuration', 'invalid')}, /^gap: invalid/],
    [
      'drift',
      'a node is not compared',
      {drift: good({...compared, nodes: [same('pg_node1')]})},
      /^not checked: only 1 of 3/,
    ],
    ['drift', 'the comparison is old', {drift: good({...compared, at: now - day})}, /^not checked/],
    ['drift', 'a VM is lost', on(2, deadHost(2)), /^not checked: .*-2/],
  ])('turns in %s when %s', (id, _what, damage, expected) => {
    const {level, text} = rows(damage).find(each => each.id === id) ?? expect.fail();
    expect(level === 'unknown' ? text : `${level}: ${text}`).toMatch(expected);
  });

  test('is no gap; the worst gap has a warning, or else loses data', () => {
    const worst = (damage: Damage) => worstGaps(rows(damage))[0]?.id;
    const chores: Damage = {...emptyArchive, hasNoReceiver: true};
    expect([worst({}), worst(chores), worst({...chores, ...unsafe(1, 'fsync', 'off')})]).toEqual([
      undefined,
      'restore',
      'drift',
    ]);
  });
});

describe('enter in Safety', () => {
  function withFirstHost(more: Partial<HostSnapshot>) {
    const started: string[] = [];
    const prepared = ['apply', 'backup'].map(usage => ({
      usage,
      help: usage,
      async prepare() {
        started.push(usage);
        return bad('cancelled', 'not now');
      },
    }));
    const before = exampleSnapshot();
    const hosts = before.hosts.map((each, index) => (index === 0 ? {...each, ...more} : each));
    return {started, ...consoleOnSnapshots({snapshot: {...before, hosts, newestBackup: null}, prepared})};
  }

  test.each([
    ['a restore is due', 2, 'backup'],
    ['the primary moves', 5, 'apply'],
  ])('on the row "%s" starts its own fix', (_row, index, command) => {
    const {press, started} = withFirstHost({router: {container: 'router', port: 5000, readPort: 5001}});
    press('b', ...Array.from({length: index}, () => 'down'), 'enter');
    expect(started).toEqual([command]);
  });

  test('on fsync = off opens the dialog of the command that turns it on; the first screen names that gap', async () => {
    const {at: readAt, ...reading} = exampleSnapshot().hosts[0]?.postgres ?? expect.fail();
    const value = setupReading('value' in reading ? reading.value.startedAt : 0, {
      server: {parameters: {fsync: parameter('off')}},
    });
    const {running, press} = withFirstHost({nodeSetup: sample(value, {at: readAt})});
    const window = showRunning(running);
    await window.shows(/SAFETY ─+ needs attention: parameters; \d more \(b\)/);
    press('b', 'G', 'enter');
    await window.shows(/Command on vm1[\s\S]*fsync = on/);
  });
});

test('b opens Safety, enter lists the commands of a row without a gap, and the brackets lead to the other tabs', async () => {
  const {running, press, screen} = consoleOnSnapshots();
  const window = showRunning(running);
  press('b', 'down', 'up', 'enter');
  await window.shows(/▶ +t +What is wrong\? +triage\n.*What has happened/);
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

test('Disk does not call the tables `other` before their sizes arrive', () => {
  const snapshot = {...cluster(), ...disk(8e10, 8e10)};
  const [first] = diskUsages({snapshot, assessment: assess(snapshot, now), now});
  expect(first?.parts.filter(({bytes}) => bytes > 0)).toEqual([{name: 'unmeasured', bytes: 2e10}]);
});

test('enter on a backup that has failed on the VMs asks the leading watcher for another', async () => {
  const lead = {since: 0, wasAlone: false, hasVerdict: true, failingReceivers: []};
  const problems = [{topic: 'backup', text: 'the backup failed'}];
  const {running, press} = consoleOnSnapshots({
    snapshot: exampleSnapshot({
      hosts: [
        exampleHost(1, {watching: sample({ageSeconds: 0, lead: {...lead, problems}})}),
        exampleHost(2),
        exampleHost(3),
      ],
    }),
  });
  press('b', 'down', 'down', 'enter');
  await showRunning(running).shows(/Retry of the backup[\s\S]*the leading watcher takes the backup on the VMs now/);
});
