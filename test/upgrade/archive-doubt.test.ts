import {expect, test} from 'vitest';
import type {TestRestore} from '../../source/backup/test-restore.ts';
import type {ArchiveBackups} from '../../source/cluster/readings/backups/backup-readings.ts';
import {archiveDoubt} from '../../source/upgrade/upgrade-guards.ts';

const newestAt = Date.parse('2026-12-20T02:30:00Z');
const unlisted = {tool: 'pgbackrest', stanza: 'orders', newestAt, status: 'ok'} as const;
const whole = {...unlisted, wal: {hole: null, waitingSeconds: 2}};
const failedOn = (day: number): TestRestore => ({result: 'failed', triedAt: `2026-12-${day}T04:00:00Z`, reason: 'why'});

test.each<[string, ArchiveBackups, TestRestore | undefined, RegExp]>([
  ['has all WAL', whole, undefined, /^$/],
  ['has a backup since its failed trial', whole, failedOn(19), /^$/],
  ['has failed its test restore', whole, failedOn(21), /failed its test restore/],
  ['has failed for a week', {...whole, wal: {hole: null, waitingSeconds: 604_800}}, undefined, /waited .* for 7 d/],
  ['has a hole', {...whole, wal: {hole: {first: 'A', files: 1}, waitingSeconds: 0}}, undefined, /lacks the WAL file A/],
  ['cannot be listed', unlisted, undefined, /cannot tell/],
  ['has no backup', {...unlisted, newestAt: null}, undefined, /no backup/],
])(
  'an archive counts as the verified backup of an upgrade only when it is sound: if it %s',
  (_, archive, testRestore, doubt) => {
    expect(archiveDoubt(archive, testRestore) ?? '').toMatch(doubt);
  },
);
