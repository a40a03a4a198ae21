import {isDeepStrictEqual} from 'node:util';
import {isRestorable, mergeLists, summarizeBackups, thisMachine} from '../cluster/readings/backups/backup-list.ts';
import {backupsOfWatchers, type WatcherBackups} from '../cluster/readings/containers/watcher-reading.ts';
import {awaitsWatcher} from '../cluster/readings/timing/silent-part.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import {isNothingCreated} from '../cluster/verdict/nothing-created.ts';
import {poll} from '../scheduling/poller.ts';
import type {CollectorEnvironment} from './collector.ts';

/** The first search for backups is delayed by this time, so that reading the folder does not hold up the first node table. */
const defaultDelayMs = 5000;
const everyMs = 60_000;

type BackupReading = Pick<Snapshot, 'newestBackup' | 'localBackups' | 'backupDoubts'>;

/** Regularly reports the backups on this machine and on the watchers. Call `see` with every new snapshot. */
export function watchBackups(
  lastBackup: NonNullable<CollectorEnvironment['lastBackup']>,
  listener: (found: BackupReading) => void,
  firstMs = defaultDelayMs,
): {see(snapshot: Snapshot): void; refresh(): void; close(): void} {
  let hasBegun = false;
  let here: BackupReading | undefined;
  let ofWatchers: readonly WatcherBackups[] = [];
  /** No backup here says nothing until a watcher has answered, or all have failed to. */
  let awaitsWatchers = false;
  const report = () => here && !(awaitsWatchers && ofWatchers.length === 0) && listener(withWatchers(here, ofWatchers));
  const poller = poll({
    async read(): Promise<BackupReading | undefined> {
      hasBegun = true;
      const backupDoubts: string[] = [];
      // An unreadable folder does not prove that there is no backup, so nothing is reported after an error.
      return lastBackup(sentence => backupDoubts.push(sentence)).then(
        newest => ({newestBackup: newest?.at ?? null, localBackups: newest?.local, backupDoubts}),
        () => undefined,
      );
    },
    firstMs,
    restMs: () => everyMs,
    deliver(found) {
      here = found ?? here;
      report();
    },
  });
  return {
    see(snapshot) {
      // Only a backup distinguishes hosts that have lost the cluster from new hosts.
      if (!hasBegun && isNothingCreated(snapshot)) poller.refresh();
      const reported = backupsOfWatchers(snapshot.hosts);
      const awaits = ofWatchers.length === 0 && snapshot.hosts.some(awaitsWatcher);
      if (awaits === awaitsWatchers && isDeepStrictEqual(reported.map(revisionOf), ofWatchers.map(revisionOf))) return;
      [ofWatchers, awaitsWatchers] = [reported, awaits];
      report();
    },
    refresh: poller.refresh,
    close: poller.close,
  };
}

function revisionOf({host, stamp, local}: WatcherBackups): string {
  return `${host} ${stamp} ${local.list?.length}`;
}

function withWatchers(here: BackupReading, watchers: readonly WatcherBackups[]): BackupReading {
  const list = mergeLists([
    {place: thisMachine, entries: here.localBackups?.list ?? []},
    ...watchers.map(({host, local}) => ({place: host, entries: local.list ?? []})),
  ]);
  const newestBackup = list.length === 0 ? (here.newestBackup ?? null) : (list.find(isRestorable)?.takenAt ?? null);
  return list.length === 0 ? here : {...here, newestBackup, localBackups: summarizeBackups(list)};
}
