import {existsSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {beforeEach, describe, expect, onTestFinished, test} from 'vitest';
import {backupName, backupsFolder} from '../../source/backup/backups-folder.ts';
import {findBackup} from '../../source/backup/find-backup.ts';
import {listBackups, newestBackup} from '../../source/backup/list-backups.ts';
import {beginPartial, removeLeftovers, roomFor} from '../../source/backup/partial-backup.ts';
import {parseRate} from '../../source/config/rate.ts';
import {description} from './description.ts';

const writer = {machine: 'here', process: 4711};
let folder = '';
beforeEach(() => {
  folder = join(mkdtempSync(join(tmpdir(), 'pgaf-backups-')), 'backups');
  onTestFinished(() => rmSync(join(folder, '..'), {recursive: true}));
});

async function store(name: string, startedAt: string, cluster = 'orders') {
  const partial = await beginPartial(folder, name, writer);
  if (!partial.ok) throw new Error(partial.problem.message);
  return partial.value.finish({...description, startedAt, cluster});
}

describe('a backup', () => {
  test('gets its name when it is complete, in a folder that only its owner may read', async () => {
    const partial = await beginPartial(folder, 'one', writer);
    expect((await listBackups(folder)).backups).toEqual([]);
    expect(statSync(folder).mode & 0o777).toBe(0o700);
    if (partial.ok) await partial.value.finish(description);
    expect((await listBackups(folder)).backups).toMatchObject([{name: 'one', description}]);
    expect(existsSync(join(folder, 'one/writer.json'))).toBe(false);
  });

  test('is listed before older ones, and the newest of a cluster is found', async () => {
    await store('old', '2026-01-01T00:00:00.000Z');
    await store('new', '2026-01-03T00:00:00.000Z');
    await store('other', '2026-01-04T00:00:00.000Z', 'stock');
    const {backups} = await listBackups(folder);
    expect(backups.map(({name}) => name)).toEqual(['other', 'new', 'old']);
    expect(newestBackup(backups, 'orders')?.name).toBe('new');
    expect(newestBackup([], 'orders')).toBeUndefined();
  });

  test('of a newer format is named and left alone', async () => {
    mkdirSync(join(folder, 'later'), {recursive: true});
    writeFileSync(join(folder, 'later/backup.json'), JSON.stringify({...description, format: 2}));
    expect(await listBackups(folder)).toMatchObject({backups: [], unread: [expect.stringMatching(/later: format: /)]});
    expect(await findBackup('later', folder, 'orders')).toMatchObject({ok: false, problem: {kind: 'configuration'}});
  });

  test('that cannot be read is reported with the reason, and not as missing', async () => {
    // root can read every file, so a folder takes the place of the unreadable file.
    mkdirSync(join(folder, 'closed/backup.json'), {recursive: true});
    expect(await listBackups(folder)).toMatchObject({backups: [], unread: [expect.stringMatching(/closed: EISDIR/)]});
    expect(await findBackup('closed', folder, 'orders')).toMatchObject({
      ok: false,
      problem: {message: expect.stringContaining('cannot be read: EISDIR')},
    });
  });

  test('is found by its name or by its folder', async () => {
    await store('one', description.startedAt);
    expect(await findBackup('one', folder, 'orders')).toMatchObject({ok: true, value: {name: 'one'}});
    expect(await findBackup(join(folder, 'one'), '/nowhere', 'orders')).toMatchObject({ok: true, value: {name: 'one'}});
    expect(await findBackup('two', folder, 'orders')).toMatchObject({ok: false});
  });
});

describe('what an interrupted backup has left', () => {
  test('is removed when its process is gone, and stays when somebody else may still write it', async () => {
    await beginPartial(folder, 'dead', {machine: 'here', process: 1000});
    await beginPartial(folder, 'alive', {machine: 'here', process: 2000});
    await beginPartial(folder, 'elsewhere', {machine: 'there', process: 1000});
    mkdirSync(join(folder, 'strange.partial'));
    const lines = await removeLeftovers(folder, writer, process => process === 2000);
    expect(lines.map(line => line.slice(folder.length + 1)).sort()).toEqual([
      'alive.partial stays: process 2000 may still write it',
      'dead.partial, left by an interrupted backup, was removed',
      'elsewhere.partial stays: it was written on there',
      'strange.partial stays: it does not say which program writes it',
    ]);
    expect(existsSync(join(folder, 'dead.partial'))).toBe(false);
    expect(existsSync(join(folder, 'alive.partial'))).toBe(true);
  });
});

test('a folder without room says how much is missing', async () => {
  expect(await roomFor(tmpdir(), 1000)).toMatchObject({ok: true});
  expect(await roomFor(tmpdir(), 1e18)).toMatchObject({
    ok: false,
    problem: {remedy: expect.stringMatching(/PB more room/)},
  });
});

test('backups are in the data folder of the person, by the time at which they were begun', () => {
  expect(backupsFolder('orders', {XDG_DATA_HOME: '/data'})).toBe('/data/pgaf/backups/orders');
  expect(backupsFolder('orders', {XDG_DATA_HOME: 'data', HOME: '/home/me'})).toMatch(
    /\.local\/share\/pgaf\/backups\/orders$/,
  );
  expect(backupName(new Date('2026-12-20T10:41:20.123Z'))).toBe('2026-12-20T104120Z');
});

test.each([
  ['50M', 52_428_800],
  ['32k', 32_768],
])('--rate %s is %d bytes a second', (text, bytesPerSecond) => {
  expect(parseRate(text)).toEqual({ok: true, value: {text, bytesPerSecond}});
});

test.each(['50', '1k', '2000M', 'fast', '5 M'])('--rate %s is refused', text => {
  expect(parseRate(text)).toMatchObject({ok: false});
});
