/** How long a step of a connection may take. */
type StepLimits = {
  /** The longest time without any data from the server. */
  silenceMs: number;
  /** The longest time for the whole step. */
  longestMs: number;
};

/**
 * The deadline of one step of a connection. It expires when the server is silent for too long, or the whole step takes too long. It pauses while the
 * user answers a question.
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

  /** `expired` is called at the deadline, with the time limit that was exceeded. */
  constructor(limits: StepLimits, expired: (limitMs: number) => void) {
    this.#limits = limits;
    this.#silenceMs = limits.silenceMs;
    this.#remainingMs = limits.longestMs;
    this.#expired = expired;
    this.#run();
  }

  /** Restarts the limit for silence, because the server has sent data. */
  heard(): void {
    this.#hold();
    this.#silenceMs = this.#limits.silenceMs;
    if (this.#pauses === 0) this.#run();
  }

  /** Runs a task with the deadline paused. */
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
