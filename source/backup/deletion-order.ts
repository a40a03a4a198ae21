import {oldBackupSeconds} from '../cluster/readings/backups/backup-readings.ts';
import {databaseBytesOf} from './description.ts';
import {isChecked} from './list-backups.ts';
import type {StoredBackup} from './stored-backup.ts';

/* The one rule for which backups pgaf may delete unasked, and in which order. `backups` has the newest first. */

/** A backup with what its description cannot say: that its files are incomplete, or that a wrong clock makes it look like the newest. */
export type ExaminedBackup = StoredBackup & {isDamaged?: boolean; isMisdated?: boolean};

const worths = {damaged: 0, failed: 1, unverified: 2, doubtful: 3, good: 4} as const;

/** A weekly test restore may be missed once. */
const mostLagMs = 2 * oldBackupSeconds * 1000;

/**
 * The backups that may go, in the order in which they do. Only those of the schedule do, unless they were renamed. The best backup of every cluster stays,
 * and the best `kept` of the cluster that the newest is from.
 */
export function deletable<Backup extends ExaminedBackup>(backups: readonly Backup[], kept = 1): readonly Backup[] {
  const clusters = [...Map.groupBy(backups, clusterOf).values()];
  const best = new Set(clusters.flatMap((own, index) => leastWorthFirst(own).slice(index === 0 ? -kept : -1)));
  return leastWorthFirst(backups).filter(each => isOfSchedule(each) && !best.has(each));
}

export function isOfSchedule({name, description}: StoredBackup): boolean {
  return description.scheduledAs === name;
}

/** An upgrade or a new bootstrap makes another cluster, also under the same name. */
export function clusterOf({description: {cluster, formation, systemIdentifier}}: StoredBackup): string {
  return JSON.stringify([cluster, formation, systemIdentifier]);
}

/** Of equal worth, the oldest goes first. The last two are the newest good backup, and the newest that has passed a test restore. */
function leastWorthFirst<Backup extends ExaminedBackup>(backups: readonly Backup[]): readonly Backup[] {
  const sorted = backups.toReversed().sort((one, other) => worthOf(one) - worthOf(other));
  const [tested, newest] = [newestTested(backups), sorted.at(-1)];
  if (tested === undefined || newest === undefined || tested === newest) return sorted;
  const others = sorted.filter(each => each !== tested && each !== newest);
  return canStandIn(tested, newest) ? [...others, newest, tested] : [...others, tested, newest];
}

export function newestTested<Backup extends ExaminedBackup>(backups: readonly Backup[]): Backup | undefined {
  return backups.find(backup => backup.trial?.result === 'passed' && worthOf(backup) === worths.good);
}

function worthOf(backup: ExaminedBackup): number {
  if (backup.isDamaged === true) return worths.damaged;
  if (backup.trial?.result === 'failed') return worths.failed;
  // The unreadable record may be that of a passed test restore.
  if (backup.unreadTrial !== undefined) return worths.doubtful;
  if (!isChecked(backup)) return worths.unverified;
  return backup.isMisdated === true ? worths.doubtful : worths.good;
}

/** Whether an older backup has about the data of the newest. A new cluster has its first test restore while it is still empty. */
function canStandIn({description: older}: StoredBackup, {description: newest}: StoredBackup): boolean {
  return (
    older.systemIdentifier === newest.systemIdentifier &&
    databaseBytesOf(older) >= databaseBytesOf(newest) / 2 &&
    Date.parse(newest.startedAt) - Date.parse(older.startedAt) <= mostLagMs
  );
}
