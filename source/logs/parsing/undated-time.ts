const dayMs = 86_400_000;
/** A time that goes back by less than this is not the next day. When two processes write at once, the later line may have the earlier time. */
const disorderMs = 60_000;

/**
 * Gives times without a date their date. pg_autoctl writes `23:59:59` and then `00:00:01`: a time that goes back is the next
 * day's. `firstDay` is the day of the first one: milliseconds since 1970 at its midnight.
 */
export class UndatedTime {
  #day: number | undefined;
  #last: number | undefined;
  readonly #now: () => number;

  constructor(options: {firstDay?: number | undefined; now: () => number}) {
    this.#day = options.firstDay;
    this.#now = options.now;
  }

  /** Converts a time of day, in milliseconds since midnight, into milliseconds since 1970. */
  at(timeOfDay: number): number {
    this.#day ??= this.#newestDay(timeOfDay);
    if (this.#last === undefined) {
      // The first time in the log has no earlier time to compare with.
    } else if (timeOfDay < this.#last - disorderMs) {
      // Midnight has passed. The day is capped at today, because the guess for the first day may have been too late.
      this.#day = Math.min(this.#day + dayMs, this.#newestDay(timeOfDay));
    } else if (this.#last < disorderMs && timeOfDay > dayMs - disorderMs) {
      return this.#day - dayMs + timeOfDay;
    }
    this.#last = timeOfDay;
    return this.#day + timeOfDay;
  }

  /** Takes the current day from a line of the same log that has a full date. */
  learn(at: number): void {
    const timeOfDay = at % dayMs;
    this.#day = at - timeOfDay;
    this.#last = timeOfDay;
  }

  /** The latest day on which this time of day is not in the future, allowing ten minutes for clocks that differ. */
  #newestDay(timeOfDay: number): number {
    const latest = this.#now() + 600_000;
    return Math.floor((latest - timeOfDay) / dayMs) * dayMs;
  }
}
