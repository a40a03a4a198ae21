import {setTimeout} from 'node:timers/promises';
import type {WatcherStatus} from '../../cluster/readings/containers/watcher-reading.ts';

/** A backup belongs to the watcher that has begun it, whoever leads afterwards. The next leader waits for it. */
export type BackupOwnership = {
  /** Runs a backup or a test restore. Its signal aborts only when the watcher ends. */
  take<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T>;
  /** Resolves when no watcher takes one. */
  free(signal: AbortSignal): Promise<void>;
  isOwn(): boolean;
  /** Call this every second. It is true a little longer than the work lasts, until the other watchers have begun their copies. */
  isAnywhere(): boolean;
  close(): Promise<unknown>;
};

/** A watcher that is busy with a backup may be silent for a while. One that hangs must not stop the backups for ever. */
const [silentMs, lingerMs, longestWaitMs] = [60_000, 15_000, 6 * 3_600_000];

export function openBackupOwnership(
  heard: () => readonly (Pick<WatcherStatus, 'backupWork'> & {rank: number})[],
  elapsed: () => number,
  pollMs = 1000,
): BackupOwnership {
  const closing = new AbortController();
  const running = new Set<Promise<unknown>>();
  const busyAt = new Map<number, number>();
  let lastAt = Number.NEGATIVE_INFINITY;

  function isTaken(): boolean {
    for (const {rank, backupWork} of heard())
      busyAt.set(rank, backupWork === 'takes' ? elapsed() : Number.NEGATIVE_INFINITY);
    const isBusy = running.size > 0 || [...busyAt.values()].some(at => elapsed() - at < silentMs);
    if (isBusy) lastAt = elapsed();
    return isBusy;
  }

  return {
    take(work) {
      const ended = work(closing.signal);
      running.add(ended);
      return ended.finally(() => running.delete(ended));
    },
    async free(signal) {
      for (const began = elapsed(); isTaken() && !signal.aborted && elapsed() - began < longestWaitMs;)
        await setTimeout(pollMs);
    },
    isOwn: () => running.size > 0,
    isAnywhere: () => isTaken() || elapsed() - lastAt < lingerMs,
    close() {
      closing.abort();
      return Promise.allSettled(running);
    },
  };
}
