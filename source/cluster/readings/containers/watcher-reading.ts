import {current, latest, type Sample} from '../../sample.ts';
import type {PublishedOutages} from '../../writes/outage.ts';
import type {LocalBackups} from '../backups/backup-readings.ts';
import type {AlertSilence} from '../notes/silence.ts';

/** The name of a watcher's container, and of its volume. A watcher is the `pgaf serve` on a VM of the cluster. */
export function watcherName({name}: {name: string}): string {
  return `${name}_watcher`;
}

/** What a watcher says about itself. Times are by the clock of its VM. */
export type WatcherStatus = {
  /** Present while it sends the messages and takes the backups. */
  lead?: LeaderStatus | undefined;
  /** Present after it has given the lead to another watcher. */
  formerLead?: FormerLeaderStatus | undefined;
  /** Its newest usable backup. `stamp` changes with a newer one, and with a test restore. `fetchedAt`: when a timer outside the VMs last had the newest one. */
  backup?: {at: number; stamp: string; local: LocalBackups; fetchedAt?: number | undefined} | undefined;
  /** It `takes` or tests a backup, or it `copies` one, or is about to. */
  backupWork?: 'takes' | 'copies' | undefined;
  /** Present after its disk was too small for its backups. */
  room?: DiskShortageReport | undefined;
  /** The last silence that it knows as the leader, or null. Absent in the status of a watcher that knows no silences. */
  silence?: AlertSilence | null | undefined;
};

/** The last time that the disk of a watcher was too small, and how many backups it has kept then. */
export type DiskShortageReport = {kind: 'deleted' | 'emergency' | 'no-undo'; at: number; backups: number};

export type LeaderStatus = {
  since: number;
  /** When the alert state that it began with was saved; 0 without one. */
  continuesFrom?: number | undefined;
  /** It has heard no other watcher at some time in the last minute, so it may have been cut off. */
  wasAlone: boolean;
  hasVerdict: boolean;
  /** Why it might not report an incident now. */
  flaw?: string | undefined;
  failingReceivers: readonly {name: string; why: string}[];
  /** A receiver has not accepted the test alert of a bootstrap. */
  isUntested?: boolean | undefined;
  /** Its scheduled work that has failed, such as a backup. Absent in the status of an older watcher. */
  problems?: readonly {topic: string; text: string}[] | undefined;
  /** When each receiver last accepted an alert from this leader, and whether the last attempt failed. Absent in the status of an older watcher. */
  deliveries?: readonly {name: string; at: number | null; isRetrying?: boolean | undefined}[] | undefined;
  /** The outages that it has recorded. Absent in the status of an older watcher. */
  outages?: PublishedOutages | undefined;
};

/** Until when a watcher may have sent messages, and the urgency of its last one in each thread. */
export type FormerLeaderStatus = {until: number; urgencies: Readonly<Record<string, string>>};

/** A watcher writes its status every second, so an old status means that it hangs. */
export type WatcherReading = WatcherStatus & {ageSeconds: number};

/** A watcher counts as hung after this many seconds. The other watchers take over much sooner. */
export const hungSeconds = 30;

export type WatcherBackups = NonNullable<WatcherStatus['backup']> & {host: string};

/** What each watcher has last reported of its backups. The watcher with the newest backup comes last. */
export function backupsOfWatchers(
  hosts: readonly {name: string; watching?: Sample<WatcherReading> | undefined}[],
): readonly WatcherBackups[] {
  const all = hosts.flatMap(({name, watching}) => {
    const backup = latest(watching)?.value.backup;
    return backup === undefined ? [] : {...backup, host: name};
  });
  return all.toSorted((one, other) => one.stamp.localeCompare(other.stamp));
}

/** Only the console and `pgaf serve` read the backups on their own machine. Every other command has the word of the watchers. */
export function knownBackups({
  localBackups,
  hosts,
}: {
  localBackups?: LocalBackups | undefined;
  hosts: Parameters<typeof backupsOfWatchers>[0];
}): LocalBackups | undefined {
  return localBackups ?? backupsOfWatchers(hosts).at(-1)?.local;
}

/** The status of each watcher that works. */
export function workingWatchers(
  hosts: readonly {name: string; watching?: Sample<WatcherReading> | undefined}[],
): readonly (WatcherReading & {host: string})[] {
  return hosts.flatMap(({name, watching}) => {
    const reading = current(watching);
    return reading === undefined || reading.ageSeconds >= hungSeconds ? [] : [{...reading, host: name}];
  });
}

/** Why the last scheduled backup or test restore of the leading watcher has failed. */
export function failedBackup(hosts: Parameters<typeof workingWatchers>[0]): string | undefined {
  const problems = workingWatchers(hosts).flatMap(({lead}) => lead?.problems ?? []);
  return problems.find(({topic}) => topic === 'backup' || topic === 'trial')?.text;
}

/**
 * The hosts in the order in which their watchers take the lead. A new leader reads all nodes at once, which takes CPU time from an election. So
 * the monitor's host comes first: no election follows its loss.
 */
export function inOrderOfLead<Host extends {monitor?: unknown}>(hosts: readonly Host[]): readonly Host[] {
  return hosts.toSorted((one, other) => Number(one.monitor === undefined) - Number(other.monitor === undefined));
}
