/** A monotonic clock in milliseconds, and a call after a delay. `after` returns the function that cancels the call. */
export type Timer = {now(): number; after(milliseconds: number, run: () => void): () => void};

/** The timer of this machine. Tests pass their own. */
export const machineTimer: Timer = {
  now: () => performance.now(),
  after(milliseconds, run) {
    const timer = setTimeout(run, milliseconds);
    return () => clearTimeout(timer);
  },
};

/** One call after a delay. A new call replaces the one that still waits. */
export class DelayedCall {
  #cancel: (() => void) | undefined;

  set(milliseconds: number, run: () => void): void {
    this.clear();
    this.#cancel = machineTimer.after(milliseconds, run);
  }

  clear(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}

/** Resolves with the result of a promise, or with undefined if the promise takes longer than `milliseconds`. */
export async function withinMs<T>(answer: Promise<T>, milliseconds: number): Promise<T | undefined> {
  const limit = Promise.withResolvers<undefined>();
  const timer = setTimeout(() => limit.resolve(undefined), milliseconds);
  try {
    return await Promise.race([answer, limit.promise]);
  } finally {
    clearTimeout(timer);
  }
}

/** Resolves with the result of a promise, or with undefined if the signal aborts first. */
export function untilAborted<T>(answer: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const giveUp = () => resolve(undefined);
    signal.addEventListener('abort', giveUp);
    if (signal.aborted) giveUp();
    void answer.then(resolve, reject).finally(() => signal.removeEventListener('abort', giveUp));
  });
}
