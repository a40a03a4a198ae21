import {expect, onTestFinished, test, vi} from 'vitest';
import {backupLines} from '../../source/commands/backup/backup-text.ts';
import {transferProgress} from '../../source/commands/io/transfer-progress.ts';
import {description, failedTrial, passedTrial} from './description.ts';

test('the list of backups says how old and how large each is, and whether it was checked', () => {
  const backup = {name: '2026-01-15T031247Z', folder: '/backups/2026-01-15T031247Z', description};
  const older = {...backup, name: 'my copy', description: {...description, verifiedAt: null}};
  expect(backupLines([backup, older], Date.parse(description.startedAt) + 7_200_000)).toEqual([
    'name                age  size    pg_verifybackup  of                                       trial',
    '2026-01-15T031247Z  2 h  977 kB  checked          orders, PostgreSQL 15.18, from pg_node2  not tried',
    'my copy             2 h  977 kB  not checked      orders, PostgreSQL 15.18, from pg_node2  not tried',
  ]);
});

test('the list of backups says how each trial has ended', () => {
  const backups = [passedTrial, failedTrial].map(trial => ({name: 'one', folder: '', description, trial}));
  expect(backupLines(backups, Date.parse(passedTrial.triedAt) + 7_200_000).slice(1)).toEqual([
    expect.stringMatching(/pg_node2 {2}passed 2 h ago, in 41 s$/),
    expect.stringMatching(/pg_node2 {2}FAILED 2 h ago$/),
  ]);
});

test.each([
  [true, ['\r  copied: 2.0 MB of 4.0 MB, 2.0 MB/s\u001b[K', '\r  copied: 4.0 MB of 4.0 MB, 3.3 MB/s\u001b[K', '\n']],
  [false, ['  copied: 4.0 MB of 4.0 MB, 3.3 MB/s\n']],
])('a transfer says how far it is (on a terminal: %s)', (isTerminal, expected) => {
  const said: string[] = [];
  let now = 0;
  const io = {stderr: (text: string) => void said.push(text)};
  const progress = transferProgress('copied', io, isTerminal, () => now);
  now = 1000;
  progress.at(2 * 1024 ** 2, 4 * 1024 ** 2);
  now = 1200;
  progress.at(4 * 1024 ** 2, 4 * 1024 ** 2);
  progress.end();
  expect(said).toEqual(expected);
});

test('the rate of a transfer is that of the last seconds, also when nothing comes any more', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const said: string[] = [];
  const progress = transferProgress('copied', {stderr: text => void said.push(text)}, false, Date.now);
  vi.advanceTimersByTime(300_000);
  expect(said).toEqual([]);
  progress.at(20 * 1024 ** 2, 40 * 1024 ** 2);
  vi.advanceTimersByTime(10_000);
  expect(said).toEqual(['  copied: 20 MB of 40 MB, 2.0 MB/s\n', '  copied: 20 MB of 40 MB, 0 B/s\n']);
  progress.end();
  vi.advanceTimersByTime(60_000);
  expect(said).toHaveLength(3);
});
