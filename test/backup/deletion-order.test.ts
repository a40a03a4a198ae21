import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {deletable, type ExaminedBackup} from '../../source/backup/deletion-order.ts';
import {outdatedBackups} from '../../source/backup/schedule/delete-old.ts';
import {deletionsForNewBackup, deletionsForUndo} from '../../source/backup/watchers/choose-deletions.ts';
import {description, failedTestRestore, passedTestRestore} from './description.ts';

/** From the least worth to the most. Only the newest `passed` one is worth more than a `verified` one. */
const conditions = ['truncated', 'failed', 'unverified', 'verified', 'passed'] as const;
type Condition = (typeof conditions)[number];
type Night = {condition: Condition; bytes?: number; daysAgo?: number; systemIdentifier?: string};

/** One backup for each night, the newest first. A name has the condition and the position. */
function backupsOf(nights: readonly Night[]): readonly ExaminedBackup[] {
  return nights.map(({condition, bytes = 100, daysAgo, systemIdentifier = description.systemIdentifier}, index) => {
    const at = new Date(Date.UTC(2026, 6, -(daysAgo ?? index))).toISOString();
    const name = `${condition} ${index}`;
    return {
      name,
      folder: name,
      description: {
        ...description,
        ...{systemIdentifier, scheduledAs: name, startedAt: at, verifiedAt: condition === 'unverified' ? null : at},
        files: description.files.map((file, place) => ({...file, bytes: place === 0 ? bytes : 0})),
      },
      isDamaged: condition === 'truncated',
      ...(condition === 'passed' && {trial: passedTestRestore}),
      ...(condition === 'failed' && {trial: failedTestRestore}),
    };
  });
}

const anyBackups = fc
  .array(fc.record({condition: fc.constantFrom(...conditions), bytes: fc.integer({min: 60, max: 100})}), {maxLength: 9})
  .map(backupsOf);
const anyDisk = fc.nat(700).map(freeBytes => ({freeBytes, usedBytes: 1000 - freeBytes}));

const namesOf = (backups: readonly {name: string}[]) => backups.map(({name}) => name);

/** The names in the order in which the manual says that they go. */
function expectedOrder(backups: readonly ExaminedBackup[]): readonly string[] {
  const names = namesOf(backups).reverse();
  const tested = names.findLast(name => name.startsWith('passed'));
  const having = (pattern: RegExp) => names.filter(name => pattern.test(name) && name !== tested);
  return [
    ...[/^truncated/, /^failed/, /^unverified/, /^(verified|passed)/].flatMap(having),
    ...(tested === undefined ? [] : [tested]),
  ];
}

test('a full disk deletes failed and unverified backups first, and keeps the newest that passed its test restore', async () => {
  await fc.assert(
    fc.property(anyBackups, backups => {
      expect(namesOf(deletable(backups))).toEqual(expectedOrder(backups).slice(0, -1));
    }),
  );
});

test('the space for a new backup is taken in the same order, and never costs the last backup', async () => {
  await fc.assert(
    fc.property(anyBackups, anyDisk, fc.nat(600), (backups, disk, bytes) => {
      const doomed = namesOf(deletionsForNewBackup(backups, disk, bytes).doomed);
      expect(doomed).toEqual(expectedOrder(backups).slice(0, -1).slice(0, doomed.length));
    }),
  );
});

test('the space for an undo is taken in the same order, and costs neither the best two nor the backup that has just arrived', async () => {
  await fc.assert(
    fc.property(anyBackups, anyDisk, (backups, disk) => {
      const doomed = namesOf(deletionsForUndo(backups, disk).doomed);
      const mayGo = expectedOrder(backups)
        .slice(0, -2)
        .filter(name => name !== backups[0]?.name);
      expect(doomed).toEqual(mayGo.slice(0, doomed.length));
    }),
  );
});

test('retention deletes in the same order, and never the backup that a full disk would keep', async () => {
  await fc.assert(
    fc.property(anyBackups, fc.integer({min: 1, max: 4}), (all, keep) => {
      const backups = all.filter(({isDamaged}) => !isDamaged);
      const outdated = backups[0] === undefined ? [] : namesOf(outdatedBackups(backups, backups[0], keep));
      expect(outdated).toEqual(namesOf(deletable(backups)).filter(name => outdated.includes(name)));
    }),
  );
});

test.each<[string, Partial<Night>]>([
  ['was taken before the data was imported', {bytes: 10}],
  ['is three weeks older', {daysAgo: 21}],
])('a backup that passed its test restore but %s goes just before the newest verified one', (_what, tested) => {
  const backups = backupsOf([{condition: 'verified'}, {condition: 'verified'}, {condition: 'passed', ...tested}]);
  expect(namesOf(deletable(backups))).toEqual(['verified 1', 'passed 2']);
});

test('a former cluster keeps its best backup, and loses the others first', () => {
  const former = {systemIdentifier: '1'};
  const backups = backupsOf([
    {condition: 'passed'},
    {condition: 'verified'},
    {condition: 'verified'},
    {condition: 'failed', ...former},
    {condition: 'verified', ...former},
    {condition: 'verified', ...former},
  ]);
  expect(namesOf(deletable(backups))).toEqual(['failed 3', 'verified 5', 'verified 2', 'verified 1']);
  expect(namesOf(deletable(backups, 2))).toEqual(['failed 3', 'verified 5', 'verified 2']);
});

test('no want of disk space costs a renamed or a manual backup, or the last one of a cluster', async () => {
  const origins = fc.record({
    owner: fc.constantFrom('schedule', 'renamed', 'manual'),
    cluster: fc.constantFrom('1', '2'),
  });
  await fc.assert(
    fc.property(
      anyBackups,
      fc.array(origins, {minLength: 9, maxLength: 9}),
      anyDisk,
      fc.nat(600),
      (nights, origin, disk, bytes) => {
        const backups = nights.map((backup, index) => {
          const {owner, cluster} = origin[index] ?? expect.unreachable();
          const name = `${owner} ${cluster} ${backup.name}`;
          const scheduledAs = {schedule: name, renamed: backup.name, manual: undefined}[owner];
          return {...backup, name, description: {...backup.description, systemIdentifier: cluster, scheduledAs}};
        });
        const clustersOf = (names: readonly string[]) => new Set(names.map(name => name.split(' ')[1]));
        for (const doomed of [
          deletable(backups),
          deletionsForNewBackup(backups, disk, bytes).doomed,
          deletionsForUndo(backups, disk).doomed,
        ].map(namesOf)) {
          expect(doomed.filter(name => !name.startsWith('schedule'))).toEqual([]);
          expect(clustersOf(namesOf(backups).filter(name => !doomed.includes(name)))).toEqual(
            clustersOf(namesOf(backups)),
          );
        }
      },
    ),
  );
});
