import {expect, test} from 'vitest';
import {summarizeBackups} from '../../source/cluster/readings/backups/backup-list.ts';
import type {BackupEntry, LocalBackups} from '../../source/cluster/readings/backups/backup-readings.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {watchBackups} from '../../source/watch/watch-backups.ts';
import {cluster, container, host, sample} from '../cluster/example-cluster.ts';

const entry = (takenAt: number, more: Partial<BackupEntry> = {}): BackupEntry => ({
  ...{name: `backup-${takenAt}`, takenAt, endedAt: takenAt + 1, position: takenAt, systemIdentifier: '7', bytes: 9},
  ...{isChecked: true, isEmpty: false, ...more},
});

/** The first reading with these backups on this machine, and these summaries on vm1, vm2 and so on. */
async function readingOf(here: BackupEntry[], ...watchers: {at: number; local: LocalBackups}[]) {
  const {promise, resolve} = Promise.withResolvers<Pick<Snapshot, 'newestBackup' | 'localBackups'>>();
  const watch = watchBackups(async () => watcher(...here), resolve, 0);
  const hosts = watchers.map((backup, index) =>
    host(index + 1, {
      name: `vm${index + 1}`,
      watching: sample({ageSeconds: 0, backup: {...backup, stamp: `${backup.at}`}}),
    }),
  );
  watch.see({...cluster({}), hosts});
  return promise.finally(watch.close);
}

const watcher = (...list: BackupEntry[]) => ({at: list[0]?.takenAt ?? 0, local: summarizeBackups(list)});

test('the copies of a backup on this machine and on the watchers are one entry with all places', async () => {
  const {newestBackup, localBackups} = await readingOf([entry(20)], watcher(entry(30), entry(20)), watcher(entry(20)));
  expect(newestBackup).toBe(30);
  expect(localBackups?.list?.map(({takenAt, places}) => [takenAt, places])).toEqual([
    [30, ['vm1']],
    [20, ['this machine', 'vm1', 'vm2']],
  ]);
});

test('a failed test restore of one copy counts for all copies, as in backup list', async () => {
  const failed = entry(30, {isChecked: false, testRestore: {result: 'failed', at: 40, reason: 'a wrong checksum'}});
  const {newestBackup, localBackups} = await readingOf([entry(30), entry(20)], watcher(failed));
  expect(newestBackup).toBe(20);
  expect(localBackups).toMatchObject({checkedAt: 20, failed: {name: 'backup-30', reason: 'a wrong checksum'}});
});

test('"no backup" is not reported while the first answer of a running watcher is still to come', async () => {
  const reports: unknown[] = [];
  const read = Promise.withResolvers();
  const watch = watchBackups(
    async () => void read.resolve(0),
    ({newestBackup}) => reports.push(newestBackup),
    0,
  );
  const containers = sample([container('shop_watcher')]);
  const see = (more: object) =>
    watch.see({...cluster({}), hosts: [host(1, {watcher: 'shop_watcher', containers, ...more})]});
  see({});
  await read.promise;
  await new Promise(resolve => setImmediate(resolve));
  see({watching: sample({ageSeconds: 0, backup: {...watcher(entry(30)), stamp: '30'}})});
  watch.close();
  expect(reports).toEqual([30]);
});
