/** How long a step of a connection may take. */
type StepLimits = {
  /** Without a sign of life from the other side. */
  silenceMs: number;
  /** In all. */
  longestMs: number;
};

/**
 * Ends a step when the other side is silent, or never comes to its end. It stands still while a person is asked: their time is not the
 * server's.
 */
export class StepDeadline {
  readonly #limits: StepLimits;
  readonly #expired: (limitMs: number) => void;
  #timer: NodeJS.Timeout | undefined;
  #silenceMs: number;
  #remainingMs: number;
  #startedAt = 0;
  #pauses = 0;
  #isOver: boolean = false;

  /** `expired` gets the limit that was reached. */
  constructor(limits: StepLimits, expired: (limitMs: number) => void) {
    this.#limits = limits;
    this.#silenceMs = limits.silenceMs;
    this.#remainingMs = limits.longestMs;
    this.#expired = expired;
    this.#run();
  }

  /** The other side has given a sign of life. */
  heard(): void {
    this.#hold();
    this.#silenceMs = this.#limits.silenceMs;
    if (this.#pauses === 0) this.#run();
  }

  /** Stands still until the task has ended. */
  async during<T>(task: () => Promise<T>): Promise<T> {
    if (this.#pauses++ === 0) this.#hold();
    try {
      return await task();
    } finally {
      if (--this.#pauses === 0) this.#run();
    }
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#isOver = true;
  }

  #run(): void {
    if (this.#isOver) return;
    this.#startedAt = performance.now();
    const isSilence = this.#silenceMs <= this.#remainingMs;
    this.#timer = setTimeout(
      () => {
        this.cancel();
        this.#expired(isSilence ? this.#limits.silenceMs : this.#limits.longestMs);
      },
      Math.min(this.#silenceMs, this.#remainingMs),
    );
  }

  #hold(): void {
    if (this.#timer === undefined) return;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const passedMs = performance.now() - this.#startedAt;
    this.#silenceMs = Math.max(0, this.#silenceMs - passedMs);
    this.#remainingMs = Math.max(0, this.#remainingMs - passedMs);
  }
}
