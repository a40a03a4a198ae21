import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import * as fc from 'fast-check';
import {beforeEach, expect, onTestFinished, test} from 'vitest';
import type {BackupDescription} from '../../source/backup/description.ts';
import {findBackup} from '../../source/backup/find-backup.ts';
import {markInUse} from '../../source/backup/in-use.ts';
import {isChecked} from '../../source/backup/list-backups.ts';
import {deleteOld, outdatedBackups} from '../../source/backup/schedule/delete-old.ts';
import type {TestRestore} from '../../source/backup/test-restore.ts';
import {description, failedTestRestore, passedTestRestore} from './description.ts';

const writer = {machine: 'here', process: 4711};
const finder = {now: Date.parse('2026-02-01T00:00Z'), warn: () => undefined};
let parent = '';
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'pgaf-backups-'));
  onTestFinished(() => rmSync(parent, {recursive: true}));
});

function described(day: number, more: Partial<BackupDescription> = {}): BackupDescription {
  const files = description.files.map(file => ({...file, bytes: 4}));
  return {
    ...description,
    files,
    startedAt: new Date(Date.UTC(2026, 0, day)).toISOString(),
    scheduledAs: `${day}`,
    ...more,
  };
}

/** Stores a backup of the schedule, whose name is its day. */
function store(day: number, more: Partial<BackupDescription> = {}, testRestore?: TestRestore): string {
  const folder = join(parent, `${day}`);
  mkdirSync(folder);
  for (const {name} of description.files) writeFileSync(join(folder, name), 'data');
  writeFileSync(join(folder, 'backup.json'), JSON.stringify(described(day, more)));
  if (testRestore !== undefined) writeFileSync(join(folder, 'trial.json'), JSON.stringify(testRestore));
  return folder;
}

async function leftAfter(taken: number, keep: number, {runs = true, now = Date.now()} = {}): Promise<string> {
  await deleteOld(parent, `${taken}`, keep, {writer, runs: () => runs, now: () => now});
  return readdirSync(parent).toSorted().join(' ');
}

test('the newest verified backups stay, and the older ones are deleted', async () => {
  for (const day of [1, 2, 3, 4]) store(day);
  expect(await leftAfter(4, 2)).toBe('3 4');
});

test.each<[string, () => void]>([
  ['is not checked', () => store(3, {verifiedAt: null})],
  ['has failed its test restore', () => store(3, {}, failedTestRestore)],
  ['has a file that is too short', () => truncateSync(join(store(3), 'base.tar'), 1)],
  ['has lost a file', () => rmSync(join(store(3), 'pg_wal.tar'))],
])('a backup that %s neither causes a deletion nor counts', async (_what, third) => {
  store(1);
  store(2);
  third();
  expect(await leftAfter(3, 1)).toBe('1 2 3');
  store(4);
  expect(await leftAfter(4, 2)).toBe('2 3 4');
});

test('the last backup that has passed a test restore stays until a newer one has passed', async () => {
  store(1, {}, passedTestRestore);
  store(2);
  store(3);
  expect(await leftAfter(3, 1)).toBe('1 3');
  store(4, {}, passedTestRestore);
  expect(await leftAfter(4, 1)).toBe('4');
});

test.each<[string, () => void]>([
  ['a person or an earlier version took', () => store(1, {scheduledAs: undefined})],
  ['is of another cluster', () => store(1, {cluster: 'stock'})],
  ['is of another formation', () => store(1, {formation: 'other'})],
  ['is of an earlier cluster with the same name', () => store(1, {systemIdentifier: '1'})],
  [
    'is of a later format',
    () => writeFileSync(join(store(1), 'backup.json'), JSON.stringify({...described(1), format: 4})),
  ],
  ['has a file of somebody else', () => writeFileSync(join(store(1), 'notes.txt'), '')],
  ['was taken while the clock was ahead', () => store(1, {startedAt: '2036-01-01T00:00:00.000Z'})],
])('a backup stays that %s', async (_what, first) => {
  first();
  store(2);
  store(3);
  expect(await leftAfter(3, 1)).toBe('1 3');
  expect(readdirSync(join(parent, '1'))).toContain('base.tar');
});

test('a copy, a renamed backup, a link and any other folder stay', async () => {
  cpSync(store(1), join(parent, 'copy'), {recursive: true});
  renameSync(store(2), join(parent, 'moved'));
  symlinkSync('moved', join(parent, '2'));
  mkdirSync(join(parent, 'photos'));
  store(3);
  expect(await leftAfter(3, 1)).toBe('2 3 copy moved photos');
});

test('a backup stays while it is tried or restored', async () => {
  const release = await markInUse(store(1), writer, expect.unreachable);
  store(2);
  const machine = {writer, runs: () => true, now: Date.now};
  expect(await deleteOld(parent, '2', 1, machine)).toEqual([
    expect.stringMatching(/1 is outdated, but stays: a test restore/),
  ]);
  await release();
  expect(await leftAfter(2, 1)).toBe('2');
});

test('a backup that cannot be marked as in use causes a warning with the reason', async () => {
  const warnings: string[] = [];
  const release = await markInUse(join(store(1), 'backup.json'), writer, line => warnings.push(line));
  await release();
  expect(warnings).toEqual([
    expect.stringMatching(/cannot be marked as in use: .*not a (directory|folder).*pgaf serve/),
  ]);
});

test('the in-use mark of a dead process protects no backup, and that of another machine does for a week', async () => {
  await markInUse(store(1), writer, expect.unreachable);
  await markInUse(store(2), {...writer, machine: 'there'}, expect.unreachable);
  store(3);
  expect(await leftAfter(3, 1, {runs: false})).toBe('2 3');
  expect(await leftAfter(3, 1, {runs: false, now: Date.now() + 8 * 86_400_000})).toBe('3');
});

test('retention always keeps the configured number of good backups, and the one just taken', async () => {
  const kinds = fc.record({
    isVerified: fc.boolean(),
    trial: fc.constantFrom(undefined, passedTestRestore, failedTestRestore),
  });
  await fc.assert(
    fc.property(fc.array(kinds, {minLength: 1}), fc.integer({min: 1, max: 4}), fc.nat(), (all, keep, place) => {
      const backups = all.map(({isVerified, trial}, index) => ({
        ...{name: `${20 - index}`, folder: '', ...(trial && {trial})},
        description: described(20 - index, isVerified ? {} : {verifiedAt: null}),
      }));
      const taken = backups[place % backups.length];
      if (taken === undefined) throw new Error('there is at least one');
      const outdated = outdatedBackups(backups, taken, keep);
      const left = backups.filter(each => !outdated.includes(each));
      expect(left).toContain(taken);
      expect(left.filter(isChecked).length).toBeGreaterThanOrEqual(Math.min(keep, backups.filter(isChecked).length));
    }),
  );
});

test('extra backups push out no nightly one, and two of them stay', () => {
  const of = (day: number) => ({name: `${day}`, folder: '', description: described(day, {isExtra: day > 5})});
  expect(outdatedBackups([9, 8, 7, 6, 5, 4, 3].map(of), of(9), 2).map(({name}) => name)).toEqual(['3', '6', '7']);
});

test('`latest` skips a backup that has failed its test restore, which can still be named', async () => {
  store(2, {}, failedTestRestore);
  expect(await findBackup('latest', parent, 'orders', finder)).toMatchObject({
    problem: {message: expect.stringMatching(/failed its test restore/)},
  });
  store(1);
  expect(await findBackup('latest', parent, 'orders', finder)).toMatchObject({value: {name: '1'}});
  expect(await findBackup('2', parent, 'orders', finder)).toMatchObject({value: {trial: failedTestRestore}});
});

test.each<[string, (file: string) => void]>([
  ['is cut off', file => writeFileSync(file, '{"result": "pas')],
  ['is empty', file => writeFileSync(file, '')],
  ['is of a newer pgaf', file => writeFileSync(file, '{"result": "passed with remarks"}')],
  ['cannot be opened', file => symlinkSync(file, file)],
])('a backup whose trial.json %s stays, and does not count', async (_what, damage) => {
  damage(join(store(1), 'trial.json'));
  store(2);
  damage(join(store(3), 'trial.json'));
  store(4);
  expect(await leftAfter(4, 2)).toBe('1 2 3 4');
  expect(await leftAfter(4, 1)).toBe('1 3 4');
});

test('a backup stays if a restore begins to read it just after the first check', async () => {
  const folder = store(1);
  store(2);
  await markInUse(folder, writer, expect.unreachable);
  const runs = (process: number) => {
    if (existsSync(folder))
      writeFileSync(join(folder, 'in-use-0123456789ab.json'), JSON.stringify({...writer, process: 7}));
    return process === 7;
  };
  await deleteOld(parent, '2', 1, {writer, runs, now: Date.now});
  expect(readdirSync(parent).toSorted()).toEqual(['1', '2']);
});
