import {mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {assert, describe, expect, onTestFinished, test} from 'vitest';
import type {RecoveryWindow} from '../../source/backup/archive/stanza.ts';
import {runTestRestore} from '../../source/backup/check/run-test-restore.ts';
import {findBackup} from '../../source/backup/find-backup.ts';
import {backupLines} from '../../source/backup/tasks/backup-text.ts';
import {everyBackup, newestAnywhere} from '../../source/backup/tasks/every-backup.ts';
import {newestKnown} from '../../source/backup/tasks/newest-backup.ts';
import type {TestRestore} from '../../source/backup/test-restore.ts';
import {bootstrapContextFor} from '../../source/commands/bootstrap/bootstrap-context.ts';
import {mistakenBackupWord} from '../../source/commands/command-line/backup-words.ts';
import {bad} from '../../source/outcome/outcome.ts';
import {backupsWithoutWal, undoWindowOf} from '../../source/undo/find-sources.ts';
import {archiveDoubt, backedUpCheck} from '../../source/upgrade/upgrade-guards.ts';
import {clusterOf} from '../bootstrap/fixtures.ts';
import {host} from '../snapshots/snapshot.ts';
import {description, failedTestRestore} from './description.ts';
import {mockHost} from './mock-host.ts';

// The default user on day 90: the laptop has the empty backup of the bootstrap. Each row adds backups elsewhere.

type Stored = {days: number; trial?: TestRestore};
type Places = {laptop?: Stored[]; vm1?: Stored[] | 'silent'; vm2?: Stored[] | 'silent'};

const now = Date.now();
const startOf = (days: number) => new Date(now - days * 86_400_000).toISOString();
const nameOf = (days: number) => startOf(days).replaceAll(/:|\.\d+/g, '');
const textOf = (days: number) => JSON.stringify({...description, startedAt: startOf(days), isFirst: days === 90});

function dayNinety({laptop = [], ...vms}: Places) {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-catalogue-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  for (const {days} of [{days: 90}, ...laptop]) {
    mkdirSync(join(folder, nameOf(days)));
    writeFileSync(join(folder, nameOf(days), 'backup.json'), textOf(days));
  }
  const plain = clusterOf({});
  const cluster = {...plain, backup: {folder}, hosts: plain.hosts.map(each => ({...each, watcher: 'orders_watcher'}))};
  function hostOf(name: string) {
    const stored = name === 'vm1' || name === 'vm2' ? vms[name] : undefined;
    if (stored === 'silent') return undefined;
    const lines = stored?.map(({days, trial}) => [nameOf(days), textOf(days), JSON.stringify(trial)].join('\t'));
    const {connection} = mockHost(name, command => {
      if (lines === undefined) return {stdout: ''};
      return {stdout: command.startsWith('docker ps') ? 'orders_watcher' : lines.join('\n')};
    });
    return {...connection, link: () => host(1).link};
  }
  const list = () => everyBackup(cluster, hostOf, new AbortController().signal);
  async function find(word: string) {
    const warnings: string[] = [];
    const found = await findBackup(word, folder, 'orders', {now, list, warn: line => warnings.push(line)});
    return {found, said: found.ok ? warnings.join('\n') : found.problem.message};
  }
  return {cluster, hostOf, list, find};
}

describe.each<[string, Places, number | undefined, RegExp]>([
  ['on the VMs', {vm1: [{days: 2}, {days: 1}], vm2: [{days: 1}]}, 1, /^$/],
  ['on the laptop', {laptop: [{days: 1}], vm1: [{days: 2}]}, 1, /^$/],
  ['on the VM that answers', {vm1: 'silent', vm2: [{days: 1}]}, 1, /cannot see the backups on vm1/],
  [
    'behind one that has failed',
    {vm1: [{days: 2}, {days: 1, trial: failedTestRestore}], vm2: [{days: 1}]},
    2,
    /has failed/,
  ],
  ['old, because the VMs are gone', {laptop: [{days: 60}]}, 60, /60 d old/],
  ['gone with the VMs', {}, undefined, /no backup with data.*still empty/],
  ['on VMs that do not answer', {vm1: 'silent', vm2: 'silent'}, undefined, /cannot tell.*on vm1/],
])('the newest backup is %s', (_where, places, days, said) => {
  test('`backup try` and `restore` take it as latest, or say why not', async () => {
    const latest = await dayNinety(places).find('latest');
    expect(latest.found.ok ? latest.found.value.name : undefined).toBe(days && nameOf(days));
    expect(latest.said).toMatch(said);
  });

  test('they take every name that `backup list` shows', async () => {
    const {list, find} = dayNinety(places);
    const [, ...rows] = backupLines((await list()).backups, now);
    expect(rows.at(-1)).toContain(' empty ');
    for (const [name = ''] of rows.map(row => row.split(' ')))
      expect((await find(name)).found).toMatchObject({value: {name}});
  });

  test('`connect`, `bootstrap` and `teardown` name it', async () => {
    const {cluster, hostOf} = dayNinety(places);
    expect((await newestAnywhere(cluster, hostOf))?.at).toBe(days && Date.parse(startOf(days)));
  });

  test('`undo` offers it if the WAL is gone', async () => {
    const {backups} = await dayNinety(places).list();
    expect(backupsWithoutWal(backups, [], description)[0]?.name).toBe(days && nameOf(days));
  });

  test('`upgrade` accepts it only if it is of the last day', async () => {
    const {cluster, hostOf} = dayNinety(places);
    const work = {configuration: cluster, collector: {host: hostOf}, situation: () => ({now: now - 1000})};
    const {result} = await backedUpCheck({work, found: {cluster: {}}} as never, description as never);
    expect(result).toBe(days === 1 ? 'pass' : 'fail');
  });

  test('the findings do not count the empty one, and undo still starts from it', async () => {
    const [{days: here = undefined} = {}] = places.laptop ?? [];
    const known = await newestKnown(dayNinety(places).cluster);
    const at = here && Date.parse(startOf(here));
    expect([known?.at, known?.local.checkedAt]).toEqual([at, at]);
    expect(known?.local.starts).toHaveLength(here === undefined ? 1 : 2);
  });
});

describe('the newest backup is in the archive', () => {
  const at = Date.parse(startOf(0.5));
  const backups = [{label: '20261220-104100F', at, bytes: 1e6}];
  const stanza = {name: 'orders-20261220-104100', major: 15, backups, until: now} as unknown as RecoveryWindow;

  test('`restore` takes it as the latest, and by the name that `backup list` shows', async () => {
    const {cluster, list} = dayNinety({laptop: [{days: 1}]});
    const [, row = ''] = backupLines((await list()).backups, now, {window: stanza, trial: undefined});
    const archived = {...cluster, backup: {...cluster.backup, archive: {folder: '/mnt/archive'}}};
    for (const [restore = '', name] of [
      ['latest', undefined],
      [row.split(' ')[0], stanza.name],
    ]) {
      const work = await bootstrapContextFor(archived, {verb: 'restore', backup: restore}, assert.fail);
      expect(work).toMatchObject({value: {backup: {id: expect.stringContaining('archive'), stanza: name}}});
    }
  });

  test('`undo` reaches back to it', () => {
    expect(undoWindowOf({local: [], archived: {stanza}} as never)).toBe(at);
  });

  test('`upgrade` accepts it, unless it has failed its test restore', () => {
    const archive = {
      tool: 'pgbackrest',
      stanza: '',
      status: 'ok',
      newestAt: at,
      wal: {hole: null, waitingSeconds: 0},
    } as const;
    expect(archiveDoubt(archive, undefined)).toBeUndefined();
    expect(archiveDoubt(archive, {...failedTestRestore, triedAt: startOf(0)})).toContain('failed its test restore');
  });
});

test("a watcher's backup does not fail its test restore because the connection to its VM is lost", async () => {
  const {found} = await dayNinety({vm1: [{days: 1}]}).find('latest');
  assert(found.ok);
  const tester = mockHost('vm3', command => {
    if (command.includes('stat -c %u')) return {stdout: '0 999 /data\n'};
    if (command.includes('meminfo')) return {stdout: 'MemAvailable:   4194304 kB\n'};
    if (command.includes('--entrypoint df')) return {stdout: 'overlay 1000000 1 900000 1% /\n'};
    return {stdout: 'sha256:1\n'};
  });
  const lost = {...tester.connection, session: async () => bad('closed', 'vm1 is gone')};
  const node = {node: 'pg_node3', host: 'vm3', container: 'pg_node3', port: 5432, role: 'standby'} as const;
  const tried = await runTestRestore(found.value, [node], {
    ...{host: (name: string) => (name === 'vm3' ? tester.connection : lost), docker: () => ['docker'], mark: 'abc'},
    ...{signal: new AbortController().signal, bytesPerSecond: undefined, progress: () => undefined},
    now: () => new Date(),
  });
  expect(tried).toMatchObject({ok: false, problem: {message: expect.stringContaining('vm1 is gone')}});
});

test.each([
  ['restore', 'pgaf restore latest'],
  ['verify', 'pgaf backup try'],
])('`pgaf backup %s` leads to %s, and takes no backup', (word, command) => {
  expect(mistakenBackupWord(word)?.remedy).toContain(`\`${command}\`; for a directory, write ./${word}`);
  expect(mistakenBackupWord(`./${word}`)).toBeUndefined();
});
