import {mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {listBackups} from '../../../source/backup/list-backups.ts';
import {copyBackup} from '../../../source/backup/watchers/copy-backup.ts';
import {guardDiskSpace} from '../../../source/backup/watchers/disk-space-guard.ts';
import {description, failedTestRestore} from '../description.ts';

type Condition = 'good' | 'unverified' | 'failed' | 'truncated' | 'future';

/** Stores backups of 200 bytes, the oldest first. Their names are their positions. */
function stored(conditions: readonly Condition[]): string {
  const parent = mkdtempSync(join(tmpdir(), 'pgaf-last-'));
  onTestFinished(() => rmSync(parent, {recursive: true}));
  for (const [index, condition] of conditions.entries()) {
    const write = (name: string, text: string) => writeFileSync(join(parent, `${index}`, name), text);
    const at = new Date(Date.UTC(condition === 'future' ? 2036 : 2026, 0, 1 + index)).toISOString();
    const files = description.files.map(file => ({...file, bytes: 100}));
    const verifiedAt = condition === 'unverified' ? null : at;
    mkdirSync(join(parent, `${index}`));
    const times = {startedAt: at, endedAt: at, verifiedAt};
    write('backup.json', JSON.stringify({...description, files, ...times, scheduledAs: `${index}`}));
    for (const {name} of files) write(name, 'x'.repeat(condition === 'truncated' ? 1 : 100));
    if (condition === 'failed') write('trial.json', JSON.stringify(failedTestRestore));
  }
  return parent;
}

function diskSpaceOn(folder: string, freeBytes: number) {
  const disk = async () => ({freeBytes, usedBytes: 1000 - freeBytes});
  return guardDiskSpace(folder, {keep: 7, log: () => undefined, now: () => Date.UTC(2026, 1), disk});
}

test.each<[readonly Condition[], string]>([
  [['good'], '0'],
  [['unverified'], '0'],
  [['good', 'good', 'good'], '2'],
  [['good', 'unverified'], '0'],
  [['good', 'failed'], '0'],
  [['good', 'truncated'], '0'],
  [['good', 'future'], '0'],
  [['unverified', 'failed'], '0'],
])('of the backups %j, a disk that stays full keeps number %s', async (conditions, kept) => {
  const folder = stored(conditions);
  const space = diskSpaceOn(folder, 0);
  for (let look = 0; look < 5; look++) await space.look();
  expect(readdirSync(folder)).toEqual([kept]);
});

test('a new backup is refused if only the last one could make space for it', async () => {
  const folder = stored(['good']);
  expect([(await diskSpaceOn(folder, 250).freeDiskSpace(() => 200)).ok, readdirSync(folder)]).toEqual([false, ['0']]);
});

test('a running backup has to stop before the disk is full', async () => {
  const spaces = [90, 110].map(free => diskSpaceOn(stored([]), free));
  for (const space of spaces) await space.look();
  expect(spaces.map(space => space.isShort())).toEqual([true, false]);
});

test('a watcher stores no copy whose checksum is wrong', async () => {
  const [backup] = (await listBackups(stored(['good']))).backups;
  const target = stored([]);
  const copied =
    backup && (await copyBackup(backup, target, {hostOf: () => undefined, signal: new AbortController().signal}));
  expect([copied, readdirSync(target)]).toMatchObject([
    {problem: {message: expect.stringContaining('has changed')}},
    [],
  ]);
});
