/** The log entries that the user has marked, by sequence number. */
export class LogMarks {
  #marked = new Set<number>();

  has(sequence: number): boolean {
    return this.#marked.has(sequence);
  }

  toggle(sequence: number): void {
    if (!this.#marked.delete(sequence)) this.#marked.add(sequence);
  }

  /** The next (1) or the previous (-1) marked log entry; undefined when there is none. */
  next(from: number, step: 1 | -1): number | undefined {
    const beyond = [...this.#marked].filter(sequence => (sequence - from) * step > 0);
    return beyond.length === 0 ? undefined : step === 1 ? Math.min(...beyond) : Math.max(...beyond);
  }

  /** The mark that is closest to a sequence number. */
  nearest(to: number): number | undefined {
    return [...this.#marked].sort((one, other) => Math.abs(one - to) - Math.abs(other - to))[0];
  }

  /** Renumbers the marks after the log was read again, because the same entries then have other sequence numbers. */
  move(numberOf: (sequence: number) => number | undefined): void {
    this.#marked = new Set([...this.#marked].map(numberOf).filter(sequence => sequence !== undefined));
  }
}
