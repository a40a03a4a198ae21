import {latest} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {duration} from '../../text/duration.ts';

/** The ages of the newest backup and of the last one that has passed a trial; undefined if no backup is known. */
export function backupWords({localBackups, archiveBackups}: Snapshot, now: number): string | undefined {
  // Show no seconds in a backup's age, because they would cause a redraw every second.
  const age = (at: number) => (now - at < 120_000 ? '<2 min' : duration((now - at) / 1000));
  const {checkedAt, tried} = localBackups ?? {};
  const archived = latest(archiveBackups)?.value.newestAt;
  const trial =
    tried === undefined
      ? 'none was tried'
      : `last tried one ${age(tried.takenAt)} old, restored in ${duration(tried.seconds)}`;
  const parts = [
    ...(checkedAt === undefined ? [] : [`backup ${age(checkedAt)} old; ${trial}`]),
    ...(typeof archived === 'number' ? [`backup of pgBackRest ${age(archived)} old`] : []),
  ];
  return parts.length === 0 ? undefined : parts.join('; ');
}
