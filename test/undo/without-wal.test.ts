import {assert, expect, test} from 'vitest';
import type {StoredBackup} from '../../source/backup/stored-backup.ts';
import {momentAt} from '../../source/commands/undo/undo.ts';
import {enteredTime} from '../../source/config/entered-time.ts';
import {good} from '../../source/outcome/outcome.ts';
import {backupsWithoutWal, backupWithoutWalAt, offerOfBackup} from '../../source/undo/find-sources.ts';
import type {Undo} from '../../source/undo/open-undo.ts';
import {description, failedTestRestore} from '../backup/description.ts';

const endOfDay = (day: number) => `2026-01-${day}T02:31:00.400Z`;
const backupOf = (day: number, more: Partial<StoredBackup['description']> = {}): StoredBackup => ({
  ...{name: `${day}`, folder: ''},
  description: {...description, completeUntil: endOfDay(day), ...more},
});
const backups = [
  backupOf(15),
  {...backupOf(14), trial: failedTestRestore},
  backupOf(13, {systemIdentifier: 'another'}),
  backupOf(12),
  backupOf(11, {isFirst: true}),
];
const withoutWal = backupsWithoutWal(backups, [], description);
const nameAt = (time: number) =>
  backupWithoutWalAt({local: [], archived: undefined, former: [], wals: [], withoutWal}, time)?.name;

test('without WAL, a time means the last backup before it that has sound data of this cluster', () => {
  expect([15, 14, 13, 12, 11].map(day => nameAt(Date.parse(`2026-01-${day}T12:00Z`)))).toEqual([
    '15',
    '12',
    '12',
    '12',
    undefined,
  ]);
});

test('the time in the offer of a backup leads to that backup', () => {
  const [, typed = ''] = /--at "(.*)"/.exec(offerOfBackup(Date.parse(endOfDay(15)))) ?? [];
  const time = enteredTime('--at', typed, Date.parse('2026-01-16'));
  assert(time.ok);
  expect(nameAt(time.value.at)).toBe('15');
});

test('the data of a backup comes back only under a new name, and with its own time', async () => {
  const backupAt = Date.parse(endOfDay(15));
  const {unreachable} = expect;
  const undo: Undo = {
    after: async () => good({backupAt}),
    list: () => unreachable(),
    copy: () => unreachable(),
    leftovers: () => unreachable(),
    close: () => unreachable(),
  };
  const time = enteredTime('--at', '20m', Date.parse('2026-01-16'));
  assert(time.ok);
  const notes: string[] = [];
  const tools = {signal: new AbortController().signal, note: (line: string) => void notes.push(line), transferred() {}};
  const asked = {time: time.value, database: 'shop', table: 'my orders'};
  expect(await momentAt(undo, asked, {newName: false, newDatabase: false}, tools)).toMatchObject({
    problem: {
      remedy: expect.stringContaining(`"2026-01-15 02:31:01 UTC" --database shop --table 'my orders' --new-name`),
    },
  });
  expect(await momentAt(undo, asked, {newName: true, newDatabase: false}, tools)).toMatchObject({
    value: {at: backupAt, lsn: undefined, span: undefined},
  });
  expect(notes).toEqual([expect.stringContaining('the data is that of 2026-01-15 02:31:00 UTC')]);
});
