import {createHash} from 'node:crypto';
import {mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {backupName} from '../../../source/backup/backups-folder.ts';
import {entryOf, listBackups} from '../../../source/backup/list-backups.ts';
import {fetchNewest, isFetchDue} from '../../../source/backup/watchers/fetch-backup.ts';
import {description, failedTestRestore} from '../description.ts';
import {mockHost} from '../mock-host.ts';

const nightOf = (day: number) => new Date(Date.UTC(2026, 0, day, 2, 30));
const nameOf = (day: number) => backupName(nightOf(day));

function machines() {
  const root = mkdtempSync(join(tmpdir(), 'pgaf-fetch-'));
  onTestFinished(() => rmSync(root, {recursive: true}));
  const folder = join(root, 'laptop');

  function store(vm: string, day: number, {isVerified = true, content = 'data', hasFailed = false} = {}): void {
    const [name, at] = [nameOf(day), nightOf(day).toISOString()];
    const write = (file: string, text: string) => writeFileSync(join(root, vm, name, file), text);
    const sha256 = createHash('sha256').update('data').digest('hex');
    const files = description.files.map(file => ({...file, bytes: 4, sha256}));
    const times = {startedAt: at, endedAt: at, verifiedAt: isVerified ? at : null};
    mkdirSync(join(root, vm, name), {recursive: true});
    write('backup.json', JSON.stringify({...description, files, ...times, scheduledAs: name}));
    for (const file of files) write(file.name, content);
    if (hasFailed) write('trial.json', JSON.stringify(failedTestRestore));
  }

  const at = (day: number, hours: number) => ({
    cluster: {name: description.cluster, backup: {keep: 2}},
    folder,
    now: () => nightOf(day).getTime() + hours * 3_600_000,
    hostOf: () => undefined,
    signal: new AbortController().signal,
    say: () => undefined,
  });
  async function fetch(day: number, isTyped = false) {
    const lists = await Promise.all(['vm1', 'vm2'].map(vm => listBackups(join(root, vm))));
    return fetchNewest(
      lists.flatMap(({backups}) => backups),
      {...at(day, 1), isTyped},
    );
  }
  return {folder, store, fetch, at};
}

test('fetches the newest verified backup, marks it, and is due again a day after it was taken', async () => {
  const {folder, store, fetch, at} = machines();
  store('vm1', 1);
  store('vm1', 2);
  store('vm1', 3, {hasFailed: true});
  store('vm1', 4, {isVerified: false});
  expect(await isFetchDue(at(2, 1))).toBe(true);
  expect(await fetch(4)).toMatchObject({ok: true});
  expect((await listBackups(folder)).backups.map(entryOf)).toMatchObject([{name: nameOf(2), isFetched: true}]);
  expect([await isFetchDue(at(2, 5)), await isFetchDue(at(3, 0))]).toEqual([false, true]);
});

test("takes another VM's copy if the first is damaged, and stores nothing if all are", async () => {
  const {folder, store, fetch} = machines();
  store('vm1', 1, {content: 'rot!'});
  expect([(await fetch(1)).ok, readdirSync(folder)]).toEqual([false, []]);
  store('vm2', 1);
  expect([(await fetch(1)).ok, readdirSync(folder)]).toEqual([true, [nameOf(1)]]);
});

test('keeps as many copies as `keep` says', async () => {
  const {folder, store, fetch} = machines();
  for (const day of [1, 2, 3]) {
    store('vm1', day);
    await fetch(day);
  }
  expect(readdirSync(folder)).toEqual([nameOf(2), nameOf(3)]);
});

test('a copy learns that its backup has failed a later test restore', async () => {
  const {folder, store, fetch} = machines();
  store('vm1', 1);
  await fetch(1);
  store('vm1', 1, {hasFailed: true});
  await fetch(2);
  expect((await listBackups(folder)).backups).toMatchObject([{trial: {result: 'failed'}}]);
});

test('a copy that a person has fetched does not count as one that renews itself', async () => {
  const {folder, store, fetch} = machines();
  store('vm1', 1);
  await fetch(1, true);
  expect((await listBackups(folder)).backups.map(each => entryOf(each).isFetched)).toEqual([undefined]);
});

test('the timer tells the watchers that this machine has their newest backup, and a person does not', async () => {
  const {folder, store, fetch, at} = machines();
  store('vm1', 1);
  await fetch(1);
  const {connection, commands} = mockHost('vm1', () => ({stdout: ''}));
  const offered = (await listBackups(folder)).backups.map(each => ({...each, watcher: {host: 'vm1', prefix: ['in']}}));
  for (const isTyped of [true, false]) await fetchNewest(offered, {...at(2, 1), hostOf: () => connection, isTyped});
  expect(commands).toEqual(['in touch /var/lib/postgres/backups.fetched']);
});
