import {stat} from 'node:fs/promises';
import {join} from 'node:path';
import {fetchedSuffix, thisWriter} from '../../backup/backups-folder.ts';
import {storedBytesOf} from '../../backup/description.ts';
import {listBackups} from '../../backup/list-backups.ts';
import {processRuns, removeLeftovers} from '../../backup/partial-backup.ts';
import {deleteOld} from '../../backup/schedule/delete-old.ts';
import type {StoredBackup} from '../../backup/stored-backup.ts';
import {recordTestRestore} from '../../backup/tasks/backup-context.ts';
import {folderOf, newestKnown} from '../../backup/tasks/newest-backup.ts';
import {copyBackup} from '../../backup/watchers/copy-backup.ts';
import type {LocalWatcher} from '../../backup/watchers/direct-copy.ts';
import {type DiskSpaceGuard, guardDiskSpace} from '../../backup/watchers/disk-space-guard.ts';
import {backupsOfWatcher} from '../../backup/watchers/watcher-backups.ts';
import type {WatcherStatus} from '../../cluster/readings/containers/watcher-reading.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {dockerExec} from '../../docker/container-command.ts';
import {bad, errorText, good, type Outcome} from '../../outcome/outcome.ts';
import {poll} from '../../scheduling/poller.ts';
import {untilAborted} from '../../scheduling/timer.ts';
import {type BackupOwnership, openBackupOwnership} from './backup-ownership.ts';
import type {PeerWatcher, PeerWatchers} from './peers.ts';

/** `free` also waits until this watcher has copied the newest backup. */
export type SharedBackups = Pick<BackupOwnership, 'take' | 'free' | 'close'> & {
  room: DiskSpaceGuard;
  place: LocalWatcher | undefined;
  status(): Pick<WatcherStatus, 'backup' | 'backupWork' | 'room'>;
};

const [lookMs, afterFailureMs] = [5000, 60_000];

/** Copies the newest backup of another watcher, and keeps the backups of this one from filling its disk. */
export function shareBackups(
  cluster: ClusterConfiguration,
  own: string,
  peers: PeerWatchers,
  {log, now, elapsed}: {log(line: string): void; now(): number; elapsed(): number},
): SharedBackups {
  const folder = folderOf(cluster);
  let newest: WatcherStatus['backup'];
  let [isFirst, isCopying] = [true, false];
  const space = guardDiskSpace(folder, {keep: cluster.backup?.keep, log, now});
  const turns = openBackupOwnership(peers.heard, elapsed);

  async function lookHere(): Promise<void> {
    const [known, {backups}] = await Promise.all([newestKnown(cluster), listBackups(folder)]);
    const fetchedAt = await stat(`${folder}${fetchedSuffix}`).then(
      ({mtimeMs}) => mtimeMs,
      () => undefined,
    );
    newest =
      known?.at === undefined ? undefined : {at: known.at, local: known.local, stamp: stampOf(backups[0]), fetchedAt};
  }

  async function copyFrom({host, prefix}: PeerWatcher, signal: AbortSignal): Promise<Outcome<unknown>> {
    const listed = await backupsOfWatcher(host, prefix, signal);
    if (!listed.ok) return listed;
    const [backup] = listed.value;
    if (backup === undefined) return good(undefined);
    const {name, description, trial} = backup;
    if ((await listBackups(folder)).backups.every(each => each.name !== name)) {
      const made = await space.freeDiskSpace(() => storedBytesOf(description));
      isCopying = made.ok;
      const copied = made.ok ? await copyBackup(backup, folder, {hostOf: () => host, signal}) : made;
      isCopying = false;
      if (!copied.ok) return copied;
      log(`the backup ${name} was copied from ${host.name}`);
    }
    const recorded = trial === undefined ? good(undefined) : recordTestRestore({folder: join(folder, name)}, trial);
    const keep = cluster.backup?.keep;
    const machine = {writer: thisWriter(), runs: processRuns, now: Date.now};
    if (keep !== undefined) for (const line of await deleteOld(folder, name, keep, machine)) log(line);
    return recorded;
  }

  async function share(signal: AbortSignal): Promise<Outcome<unknown>> {
    // Every start of the container has the same process IDs, so an ID does not tell that a writer is gone.
    if (isFirst) for (const line of await removeLeftovers(folder, thisWriter(), () => false)) log(line);
    isFirst = false;
    await space.look();
    await lookHere();
    const ahead = peers.heard().find(({backup}) => (backup?.stamp ?? '') > (newest?.stamp ?? ''));
    if (ahead === undefined) return good(undefined);
    const copied = await copyFrom(ahead, signal);
    await lookHere();
    return copied;
  }

  const poller = poll({
    read: signal => share(signal).catch(error => bad('internal', errorText(error))),
    restMs: ({ok}) => (ok ? lookMs : afterFailureMs),
    deliver: ended => (ended.ok ? undefined : log(ended.problem.message)),
  });
  const {docker, watcher: container} = cluster.hosts.find(({name}) => name === own) ?? {};
  return {
    room: space,
    place:
      docker && container
        ? {
            host: own,
            prefix: dockerExec(docker, container, [], {interactive: true}),
            volume: container,
            user: process.getuid?.() ?? 0,
          }
        : undefined,
    // The others hear of the new backup before they hear that the work has ended.
    take: work => turns.take(signal => work(signal).finally(lookHere)),
    async free(signal) {
      await turns.free(signal);
      if (!signal.aborted) await untilAborted(poller.readAgain(), signal);
    },
    status() {
      const copies = turns.isAnywhere() || isCopying;
      return {backup: newest, room: space.news(), backupWork: turns.isOwn() ? 'takes' : copies ? 'copies' : undefined};
    },
    close() {
      poller.close();
      return turns.close();
    },
  };
}

function stampOf(backup: StoredBackup | undefined): string {
  return `${backup?.name} ${backup?.trial?.triedAt ?? ''}`;
}

/** The problem of a backup that is on one VM only, although other watchers are alive. */
export function lonelyBackup(own: WatcherStatus['backup'], heard: readonly PeerWatcher[]): Outcome<undefined> {
  if (own === undefined || heard.length === 0 || heard.some(({backup}) => (backup?.at ?? 0) >= own.at))
    return good(undefined);
  return bad('command-failed', 'the newest backup is on one VM only', {
    remedy: `read why on ${heard[0]?.host.name}: docker logs --tail 20 ${heard[0]?.prefix.at(-1)}`,
  });
}
