import {compareStamps} from '../parsing/timestamp.ts';

/**
 * The read position in a container's stdout or stderr: the timestamp of the newest line, and how many lines had that timestamp. After `rewind()`, this
 * position identifies the lines that arrive a second time.
 */
export class ResumePoint {
  #stamp: string | undefined;
  #count = 0;
  /** Whether the stream is repeating old lines. `#repeated` counts the lines with the timestamp `#stamp` that have come again. */
  #repeating: boolean = false;
  #repeated = 0;

  get stamp(): string | undefined {
    return this.#stamp;
  }

  /** Call this before the stream is read again from an earlier time. */
  rewind(): void {
    this.#repeating = this.#stamp !== undefined;
    this.#repeated = 0;
  }

  /** Takes the next line's timestamp; false when that line was read before. */
  accept(stamp: string): boolean {
    if (this.#repeating && this.#stamp !== undefined) {
      const order = compareStamps(stamp, this.#stamp);
      if (order < 0) return false;
      if (order === 0 && this.#repeated < this.#count) {
        this.#repeated += 1;
        return false;
      }
      this.#repeating = false;
    }
    if (stamp === this.#stamp) {
      this.#count += 1;
    } else {
      this.#stamp = stamp;
      this.#count = 1;
    }
    return true;
  }
}
