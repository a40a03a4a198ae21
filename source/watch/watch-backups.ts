import {newestOnWatchers, type WatcherStatus} from '../cluster/readings/watcher-reading.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import {isNothingCreated} from '../cluster/verdict/nothing-created.ts';
import {poll} from '../scheduling/poller.ts';
import type {CollectorEnvironment} from './collector.ts';

/** The first search for backups is delayed by this time, so that reading the folder does not hold up the first node table. */
const firstMs = 5000;
const everyMs = 60_000;

type Found = Pick<Snapshot, 'newestBackup' | 'localBackups' | 'backupDoubts'>;

/** Regularly reports the backups on this machine and on the watchers. Call `see` with every new snapshot. */
export function watchBackups(
  lastBackup: NonNullable<CollectorEnvironment['lastBackup']>,
  listener: (found: Found) => void,
): {see(snapshot: Snapshot): void; close(): void} {
  let hasBegun = false;
  let here: Found | undefined;
  let ofWatchers: WatcherStatus['backup'];
  const report = () => here && listener(withWatchers(here, ofWatchers));
  const poller = poll({
    async read(): Promise<Found | undefined> {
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
      const newest = newestOnWatchers(snapshot.hosts);
      if (newest?.stamp === ofWatchers?.stamp) return;
      ofWatchers = newest;
      report();
    },
    close: poller.close,
  };
}

function withWatchers(here: Found, there: WatcherStatus['backup']): Found {
  if (there === undefined) return here;
  const isNewer = there.at > (here.newestBackup ?? 0);
  const starts = [...(here.localBackups?.starts ?? []), ...(there.local.starts ?? [])].sort((a, b) => b.at - a.at);
  const [older, newer] = isNewer ? [here.localBackups, there.local] : [there.local, here.localBackups];
  return {
    ...here,
    newestBackup: Math.max(there.at, here.newestBackup ?? 0),
    localBackups: {...older, ...newer, starts},
  };
}
