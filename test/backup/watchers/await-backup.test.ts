import {expect, test} from 'vitest';
import {awaitWatchersBackup} from '../../../source/backup/watchers/await-backup.ts';
import type {WatcherStatus} from '../../../source/cluster/readings/containers/watcher-reading.ts';
import {current} from '../../../source/cluster/sample.ts';
import {readingOf} from '../../../source/simulator/model/observer.ts';
import {sample} from '../../cluster/example-cluster.ts';
import {settledWorld} from '../../simulator/settled-world.ts';

const restoredAt = 5000;
const backupAt = (at: number) => ({at, stamp: '', local: {starts: []}});

async function awaited(statusAt: (second: number) => WatcherStatus) {
  const snapshot = readingOf(settledWorld(1));
  let seconds = 0;
  const nextSecond = async () => {
    seconds += 1;
    const hosts = snapshot.hosts.map((host, place) => {
      const setup = current(host.nodeSetup);
      return {
        ...host,
        ...(setup?.server && {nodeSetup: sample({...setup, server: {...setup.server, dataSince: restoredAt}})}),
        watching: sample({ageSeconds: 0, ...(place === 0 && statusAt(seconds))}),
      };
    });
    return {...snapshot, hosts};
  };
  const outcome = await awaitWatchersBackup(nextSecond, {note: () => undefined, signal: new AbortController().signal});
  return {...outcome, seconds};
}

test('a restore waits while a watcher takes its backup', async () => {
  const outcome = await awaited(second => (second < 600 ? {backupWork: 'takes'} : {backup: backupAt(restoredAt + 1)}));
  expect(outcome).toEqual({ok: true, value: 'A new backup is on vm1.', seconds: 600});
});

test('a backup from before the restore does not count', async () => {
  expect(await awaited(() => ({backup: backupAt(restoredAt - 1)}))).toMatchObject({ok: false, seconds: 90});
});

test('the wait for a backup that hangs ends after an hour', async () => {
  expect(await awaited(() => ({backupWork: 'takes'}))).toMatchObject({ok: false, seconds: 3600});
});
