/** Wakes a loop that waits for a change. `ring()` ends the current wait, or else the next one if the loop is not waiting. */
export class WakeUp {
  #rung: boolean = false;
  #resolve: (() => void) | undefined;

  ring(): void {
    this.#rung = true;
    this.#resolve?.();
  }

  /** Clears a pending ring, because the loop is about to do the work anyway. */
  forget(): void {
    this.#rung = false;
  }

  /** Waits for `ring()`, for at most `limit` milliseconds or until the signal `limit` aborts. Returns whether `ring()` was called. */
  async wait(limit: number | AbortSignal): Promise<boolean> {
    const isOver = typeof limit === 'number' ? limit <= 0 : limit.aborted;
    if (!this.#rung && !isOver) {
      const {promise, resolve} = Promise.withResolvers<void>();
      this.#resolve = resolve;
      const forgetLimit = atLimit(limit, () => resolve());
      await promise;
      forgetLimit();
      this.#resolve = undefined;
    }
    const rang = this.#rung;
    this.#rung = false;
    return rang;
  }
}

/** Calls back once when the time is over or the signal aborts. Returns a function that cancels the call. */
function atLimit(limit: number | AbortSignal, then: () => void): () => void {
  if (typeof limit === 'number') {
    const timer = setTimeout(then, limit);
    return () => clearTimeout(timer);
  }
  limit.addEventListener('abort', then);
  return () => limit.removeEventListener('abort', then);
}
