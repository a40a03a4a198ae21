import type {Snapshot} from '../../snapshot.ts';
import {backupsOfWatchers} from '../containers/watcher-reading.ts';
import {isRestorable, thisMachine} from './backup-list.ts';
import type {BackupEntry} from './backup-readings.ts';

/** A daily copy of a nightly backup is never older than this while it works. */
const renewedMs = 2 * 86_400_000;

/**
 * The newest backup on this machine, unless that is a VM of the cluster. `isRenewed`: a recent backup of the present cluster has arrived without a
 * person, by the timer, or by `pgaf serve` where the VMs keep none.
 */
export function outsideCopy(
  {hosts, localBackups}: Pick<Snapshot, 'hosts' | 'localBackups'>,
  now: number,
): {takenAt: number; isRenewed: boolean} | undefined {
  if (hosts.some(({runsThisProgram}) => runsThisProgram === true)) return undefined;
  const list = localBackups?.list ?? [];
  const copies = list.filter(each => isRestorable(each) && each.places?.includes(thisMachine));
  const isOnlyHere = list.every(({places = []}) => places.every(place => place === thisMachine));
  const cameAlone = ({isFetched, isScheduled, systemIdentifier}: BackupEntry) =>
    (isFetched === true || (isScheduled === true && isOnlyHere)) && systemIdentifier === list[0]?.systemIdentifier;
  const isRenewed = copies.some(each => cameAlone(each) && now - each.takenAt < renewedMs);
  return copies[0] && {takenAt: copies[0].takenAt, isRenewed};
}

/** When the timer of any machine last had the newest backup, by the word of the watchers. Undefined if none ever had. */
export function lastFetchedAt({hosts}: Pick<Snapshot, 'hosts'>): number | undefined {
  const times = backupsOfWatchers(hosts).flatMap(({fetchedAt}) => fetchedAt ?? []);
  return times.length === 0 ? undefined : Math.max(...times);
}
