import {mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import * as fc from 'fast-check';
import {expect, onTestFinished, test} from 'vitest';
import {backupName, thisWriter} from '../../../source/backup/backups-folder.ts';
import type {BackupDescription} from '../../../source/backup/description.ts';
import {markInUse} from '../../../source/backup/in-use.ts';
import {deletionsForNewBackup, nextBytes} from '../../../source/backup/watchers/choose-deletions.ts';
import {guardDiskSpace} from '../../../source/backup/watchers/disk-space-guard.ts';
import {mostDatabaseBytes, walSizesFor} from '../../../source/cluster/disk-budget.ts';
import {description} from '../description.ts';

const [gigabyte, hour] = [1024 ** 3, 3_600_000];

function described(time: number, bytes: number, isChecked = true): BackupDescription {
  const at = new Date(time).toISOString();
  const files = [
    {name: 'base.tar.gz', bytes, unpackedBytes: 3 * bytes, sha256: ''},
    {name: 'pg_wal.tar.gz', bytes: 0, sha256: ''},
  ] as const;
  const times = {startedAt: at, endedAt: at, verifiedAt: isChecked ? at : null};
  return {...description, format: 2, ...times, scheduledAs: backupName(new Date(time)), files: [...files]};
}

/** A VM with 3 GB of system and images, all WAL that it keeps, and `keep: 7`. The sizes are in GB. */
function machine(total: number, database: number) {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-room-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const wal = walSizesFor(total * gigabyte);
  const state = {now: 1e12, peak: 0};
  const names = () => readdirSync(folder).sort();
  const free = () =>
    total - 3 - database - (wal.wal_keep_size + wal.max_wal_size) / 1024 - (names().length * database) / 3 - state.peak;
  const disk = async () => ({freeBytes: free() * gigabyte, usedBytes: (total - free()) * gigabyte});
  const space = guardDiskSpace(folder, {keep: 7, log: () => undefined, now: () => state.now, disk});
  async function backUp() {
    const made = await space.freeDiskSpace(stored => nextBytes(stored, database * gigabyte));
    if (!made.ok) return false;
    const own = join(folder, backupName(new Date(state.now)));
    mkdirSync(own);
    writeFileSync(join(own, 'backup.json'), JSON.stringify(described(state.now, (database * gigabyte) / 3)));
    for (const name of names().slice(0, -7)) rmSync(join(folder, name), {recursive: true});
    await space.look();
    return true;
  }
  async function nights(count: number) {
    for (let night = 0; night < count; night++) {
      state.now += 24 * hour;
      await space.look();
      expect(await backUp()).toBe(true);
    }
    state.now += hour;
  }
  return {folder, state, names, free, room: space, backUp, nights, keptWal: wal.wal_keep_size / 1024};
}

test.each([
  [20, 0.5, 7],
  [20, 1.1, 7],
  [40, 3, 7],
  [20, 3.3, 2],
  [200, 33, 5],
])('a disk of %d GB with %d GB of data has disk space for an undo, and %i backups', async (total, database, count) => {
  const vm = machine(total, database);
  await vm.nights(9);
  expect(vm.free() - 2 * database).toBeGreaterThan(total / 10);
  expect([vm.names().length, vm.room.news()?.kind]).toEqual([count, count === 7 ? undefined : 'deleted']);
});

test.each([10, 20, 80, 1000])(
  'the size that a plan allows on %i GB leaves disk space for an undo with all kept WAL',
  async total => {
    const disk = {usedBytes: 3 * gigabyte, freeBytes: (total - 3) * gigabyte};
    const database = (0.999 * mostDatabaseBytes(disk, walSizesFor(total * gigabyte), 2)) / gigabyte;
    const vm = machine(total, database);
    await vm.nights(4);
    expect(vm.free() - 2 * database - vm.keptWal).toBeGreaterThan(total / 10);
    expect(vm.names()).toHaveLength(2);
  },
);

test('a database that is too large for an undo keeps its backups, and raises an alert', async () => {
  const vm = machine(200, 50);
  await vm.nights(9);
  expect([vm.names().length, vm.room.news()?.kind]).toEqual([5, 'no-undo']);
});

test('a short peak of disk usage deletes no backup until it has lasted for hours', async () => {
  const vm = machine(40, 3);
  await vm.nights(7);
  vm.state.peak = vm.free() - 5;
  await vm.room.look();
  expect([await vm.backUp(), vm.names().length, vm.room.news()]).toEqual([false, 7, undefined]);
  vm.state.now += 7 * hour;
  expect([await vm.backUp(), vm.names().length]).toEqual([true, 2]);
});

test('a disk that is nearly full costs as few backups as it must, and none that is in use', async () => {
  const vm = machine(40, 3);
  await vm.nights(7);
  const before = vm.names();
  await markInUse(join(vm.folder, before[0] ?? ''), thisWriter(), expect.unreachable);
  vm.state.peak = vm.free() - 1;
  for (let look = 0; look < 5; look++) await vm.room.look();
  expect([vm.names(), vm.room.news()]).toMatchObject([before.toSpliced(1, 1), {kind: 'emergency', backups: 6}]);
});

test('a full disk does not cost the backup that was renamed to keep it', async () => {
  const vm = machine(40, 3);
  await vm.nights(7);
  const before = vm.names();
  renameSync(join(vm.folder, before[0] ?? ''), join(vm.folder, 'before-the-migration'));
  vm.state.peak = 40;
  for (let look = 0; look < 8; look++) await vm.room.look();
  expect(vm.names()).toEqual([before.at(-1), 'before-the-migration']);
});

test('a new backup leaves a fifth of the disk free, and never costs the newest good one', async () => {
  const stored = fc.array(fc.tuple(fc.integer({min: 1, max: 100}), fc.boolean()), {maxLength: 8});
  await fc.assert(
    fc.property(stored, fc.nat(500), fc.nat(200), (all, freeBytes, bytes) => {
      const backups = all.map(([size, isChecked], index) => ({
        name: `${index}`,
        folder: '',
        description: {...described(1e12 - index, size, isChecked), scheduledAs: `${index}`},
      }));
      const {doomed, lackingBytes} = deletionsForNewBackup(backups, {freeBytes, usedBytes: 1000 - freeBytes}, bytes);
      const freed = doomed.reduce((sum, {name}) => sum + (all[Number(name)]?.[0] ?? 0), 0);
      expect(doomed).not.toContain(backups[all.findIndex(([, isChecked]) => isChecked)] ?? backups[0]);
      if (lackingBytes === 0) expect(freeBytes + freed - bytes).toBeGreaterThanOrEqual(200);
      if (freeBytes - bytes >= 200 || lackingBytes > 0) expect(doomed).toEqual([]);
    }),
  );
});
