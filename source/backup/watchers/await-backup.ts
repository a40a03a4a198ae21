import type {StepTools} from '../../actions/action.ts';
import {dataSince} from '../../cluster/readings/backups/data-since.ts';
import {workingWatchers} from '../../cluster/readings/containers/watcher-reading.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {fewNames} from '../../text/words.ts';

/** Only the seconds in which no watcher works on a backup count. They cover one retry of the schedule. */
const patienceSeconds = 90;
/** A watcher reports no progress, so a backup that hangs looks like a long one. */
const longestSeconds = 3600;

/** Waits until a watcher has a backup of the cluster's present files. `nextSecond` returns the cluster as it is a second later. */
export async function awaitWatchersBackup(
  nextSecond: () => Promise<Pick<Snapshot, 'hosts'>>,
  {note, signal}: Pick<StepTools, 'note' | 'signal'>,
): Promise<Outcome<string>> {
  let noted: string | undefined;
  for (let [seconds, idleSeconds] = [0, 0]; idleSeconds < patienceSeconds; seconds++) {
    if (seconds === longestSeconds) return bad('timeout', `the watcher on ${noted} has not finished within an hour`);
    const snapshot = await nextSecond();
    if (signal.aborted) return bad('cancelled', 'the wait was interrupted, and the watchers continue');
    const since = dataSince(snapshot) ?? Number.POSITIVE_INFINITY;
    const watchers = workingWatchers(snapshot.hosts);
    const hosts = watchers.flatMap(({host, backup}) => ((backup?.at ?? 0) >= since ? host : []));
    if (hosts.length > 0) return good(`A new backup is on ${fewNames(hosts)}.`);
    const backupHost = watchers.find(({backupWork}) => backupWork === 'takes')?.host;
    if (backupHost === undefined) idleSeconds += 1;
    else if (backupHost !== noted) note(`the watcher on ${backupHost} takes it; the restore itself is complete`);
    noted = backupHost ?? noted;
  }
  return bad('timeout', 'no watcher has reported one');
}
