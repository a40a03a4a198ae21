import type {Snapshot} from '../cluster/snapshot.ts';
import {isNothingCreated} from '../cluster/verdict/nothing-created.ts';
import {poll} from '../scheduling/poller.ts';
import type {CollectorEnvironment} from './collector.ts';

/** The first search for backups is delayed by this time, so that reading the folder does not hold up the first node table. */
const firstMs = 5000;
const everyMs = 60_000;

type Found = Pick<Snapshot, 'newestBackup' | 'localBackups' | 'backupDoubts'>;

/** Regularly reports the backups on this machine. Call `see` with every new snapshot. */
export function watchBackups(
  lastBackup: NonNullable<CollectorEnvironment['lastBackup']>,
  listener: (found: Found) => void,
): {see(snapshot: Snapshot): void; close(): void} {
  let hasBegun = false;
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
    deliver: found => found && listener(found),
  });
  return {
    // Only a backup distinguishes hosts that have lost the cluster from new hosts.
    see: snapshot => (!hasBegun && isNothingCreated(snapshot) ? poller.refresh() : undefined),
    close: poller.close,
  };
}
