/** Records which log entries only repeat another entry. Copies and originals are stored as sequence numbers. */
export class CopyList {
  /** The copies in ascending order. `#originals` has the original of each copy at the same index. */
  #copies: number[] = [];
  #originals: number[] = [];

  get size(): number {
    return this.#copies.length;
  }

  add(copy: number, original: number): void {
    const index = this.countBefore(copy);
    if (this.#copies[index] === copy) return;
    this.#copies.splice(index, 0, copy);
    this.#originals.splice(index, 0, original);
  }

  originalOf(sequence: number): number | undefined {
    const index = this.countBefore(sequence);
    return this.#copies[index] === sequence ? this.#originals[index] : undefined;
  }

  copiesOf(original: number): readonly number[] {
    return this.#copies.filter((_, index) => this.#originals[index] === original);
  }

  hasBetween(begin: number, end: number): boolean {
    return (this.#copies[this.countBefore(begin)] ?? end) < end;
  }

  countBefore(sequence: number): number {
    return this.#firstWhere(copy => copy >= sequence);
  }

  /** Converts an entry number that skips the copies into a sequence number, which counts them. */
  withCopies(number: number): number {
    return number + this.#firstWhere((copy, index) => copy - index > number);
  }

  /** Forgets the entries before `first`. A copy whose original is forgotten becomes an ordinary entry. */
  forgetBefore(first: number): void {
    if (!this.#originals.some((original, index) => original < first || (this.#copies[index] ?? first) < first)) return;
    const kept = this.#copies.map((copy, index) => ({copy, original: this.#originals[index] ?? 0}));
    const left = kept.filter(({copy, original}) => copy >= first && original >= first);
    this.#copies = left.map(({copy}) => copy);
    this.#originals = left.map(({original}) => original);
  }

  /** Binary search for the first index at which a condition holds. */
  #firstWhere(holds: (copy: number, index: number) => boolean): number {
    let [low, high] = [0, this.#copies.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (holds(this.#copies[middle] ?? 0, middle)) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
