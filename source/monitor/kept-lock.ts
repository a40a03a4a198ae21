import type {FormationLock} from './formation-lock.ts';

/** A lock that pgaf keeps until `release`, or that somebody else holds. `unknown`: the monitor does not answer yet, as when an action starts it. */
export type KeptLock = {kind: 'held' | 'unknown'; release(): void} | {kind: 'taken'; by: string};

/**
 * Takes a lock and keeps it until it is released. If the monitor does not answer, or the connection is lost, the lock is taken as soon as the monitor
 * answers again. If somebody else holds the lock by then, the function reports that once and keeps trying.
 */
export async function keepLock(
  take: () => Promise<FormationLock>,
  monitorSpeaks: () => Promise<void>,
  report: (by: string) => void,
): Promise<KeptLock> {
  const first = await take();
  if (first.kind === 'taken') return first;
  const released = Promise.withResolvers<'released'>();
  const keep = async () => {
    let lock: FormationLock = first;
    let reported = false;
    while (
      (await Promise.race([released.promise, lock.kind === 'held' ? lock.lost : monitorSpeaks()])) !== 'released'
    ) {
      if (lock.kind === 'held') lock.release();
      lock = lock.kind === 'held' ? {kind: 'unknown'} : await take();
      if (lock.kind === 'taken' && !reported) report(lock.by);
      reported ||= lock.kind === 'taken';
    }
    if (lock.kind === 'held') lock.release();
  };
  void keep();
  return {kind: first.kind, release: () => released.resolve('released')};
}
