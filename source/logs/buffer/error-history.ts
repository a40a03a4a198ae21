/** The number of errors in each of several time intervals of equal length, oldest first. */
export type ErrorCounts = {counts: readonly number[]; total: number; spanMs: number};

const mostParts = 16;

/** Counts errors over time. When the intervals no longer cover the time, each pair of intervals is merged into one. */
export class ErrorHistory {
  #begin = Number.NaN;
  #partMs = 5000;
  #counts: number[] = [];
  #total = 0;

  add(at: number, isError: boolean): void {
    if (Number.isNaN(this.#begin)) this.#begin = at;
    const passed = Math.max(0, at - this.#begin);
    while (passed >= mostParts * this.#partMs) this.#join();
    const part = Math.floor(passed / this.#partMs);
    while (this.#counts.length <= part) this.#counts.push(0);
    if (!isError) return;
    this.#counts[part] = (this.#counts[part] ?? 0) + 1;
    this.#total += 1;
  }

  get counts(): ErrorCounts {
    return {counts: [...this.#counts], total: this.#total, spanMs: this.#counts.length * this.#partMs};
  }

  #join(): void {
    this.#partMs *= 2;
    const half = Math.ceil(this.#counts.length / 2);
    this.#counts = Array.from({length: half}, (_, part) => {
      return (this.#counts[2 * part] ?? 0) + (this.#counts[2 * part + 1] ?? 0);
    });
  }
}
