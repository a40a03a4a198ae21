import type {BufferedEntry, EntryHint, EntryTest} from '../log-entry.ts';
import type {EntryRing} from './entry-ring.ts';
import {NumberRow} from './number-row.ts';

/** The number of entries that are tested in one step, so that a key press never waits for more. */
const atOnce = 10_000;

/**
 * The entries of a ring that pass a filter, by position, where 0 is the oldest. Positions change as entries arrive and are dropped. To keep a place,
 * remember the entry's sequence number and convert it with `positionOf`.
 */
export class LogView {
  readonly #ring: EntryRing;
  #test: EntryTest | undefined;
  #hint: EntryHint | undefined;
  /** The sequence numbers of the entries that pass the filter, oldest first. */
  #shown = new NumberRow();
  /** The entries from `#begin` up to `#testedUntil` have been tested. */
  #begin = 0;
  #testedUntil = 0;
  #hasNewer: boolean = false;

  constructor(ring: EntryRing) {
    this.#ring = ring;
  }

  /**
   * Sets the filter. Without a test, every entry except the copies is shown. With a test, only the entries near `around`, or the newest ones, are
   * tested at once. `scanBack` and `scanForward` test the others.
   */
  setFilter(
    test: EntryTest | undefined,
    {hint, around, width = atOnce}: {hint?: EntryHint | undefined; around?: number | undefined; width?: number} = {},
  ): void {
    const {first, end} = this.#ring;
    this.#test = test;
    this.#hint = hint;
    this.#shown = new NumberRow();
    this.#begin = Math.max(first, Math.min(end, (around ?? end) + width / 2) - width);
    this.#testedUntil = this.#begin;
    this.#hasNewer = test !== undefined && end - this.#begin > width;
    if (this.#hasNewer) this.scanForward(width);
  }

  /** Whether some older entries have not been tested against the filter yet. */
  get hasOlder(): boolean {
    return this.#test !== undefined && this.#begin > this.#ring.first;
  }

  /** Whether some newer entries have not been tested against the filter yet. */
  get hasNewer(): boolean {
    return this.#hasNewer;
  }

  /** Tests the next batch of older entries. */
  scanBack(width = atOnce): void {
    if (!this.hasOlder) return;
    const begin = Math.max(this.#ring.first, this.#begin - width);
    this.#shown.prepend(this.#passing(begin, this.#begin));
    this.#begin = begin;
  }

  /** Tests the next batch of newer entries. */
  scanForward(width = atOnce): void {
    const end = Math.min(this.#ring.end, this.#testedUntil + width);
    this.#take(end);
    this.#hasNewer = end < this.#ring.end;
  }

  /** The number of visible entries. */
  get count(): number {
    const {first, end, copies} = this.#ring;
    if (this.#test === undefined) return end - first - copies.size;
    this.#testNew();
    return this.#shown.length;
  }

  /** The sequence number of the entry at a position. */
  sequenceAt(position: number): number | undefined {
    if (position < 0 || position >= this.count) return undefined;
    return this.#test === undefined
      ? this.#ring.copies.withCopies(this.#ring.first + position)
      : this.#shown.at(position);
  }

  /** The position of an entry. If the filter hides that entry, returns the position of the next visible one. */
  positionOf(sequence: number): number {
    if (this.#test === undefined) {
      const {first, copies} = this.#ring;
      return Math.max(0, Math.min(this.count, sequence - first - copies.countBefore(sequence)));
    }
    this.#testNew();
    return this.#shown.firstAtLeast(sequence);
  }

  /** Up to `count` entries from a position on, oldest first. */
  window(position: number, count: number): readonly BufferedEntry[] {
    const entries: BufferedEntry[] = [];
    const end = Math.min(this.count, position + count);
    for (let index = Math.max(0, position); index < end; index++) {
      const entry = this.#ring.at(this.sequenceAt(index) ?? -1);
      if (entry !== undefined) entries.push(entry);
    }
    return entries;
  }

  /** The position of the next entry (`step` 1) or the previous one (-1) that passes a test; undefined when there is none. */
  find(from: number, step: 1 | -1, test: EntryTest, hint?: EntryHint): number | undefined {
    let place = from;
    for (let width = 16; ; width = Math.min(atOnce, width * 4)) {
      const {found, next} = this.findNear(place, step, width, test, hint);
      if (found !== undefined || next === undefined) return found;
      place = next;
    }
  }

  /** Searches only the `width` nearest entries. `next` is where to continue, undefined at the end. */
  findNear(
    from: number,
    step: 1 | -1,
    width: number,
    test: EntryTest,
    hint?: EntryHint,
  ): {found: number | undefined; next: number | undefined} {
    const [begin, end] = step === 1 ? [from + 1, from + 1 + width] : [from - width, from];
    const [first, last] = [Math.max(0, begin), Math.min(this.count, end)];
    const found = this.#findWithin(first, last, step, test, hint);
    const isOver = step === 1 ? last <= first || last === this.count : first >= last || first === 0;
    return {found, next: found !== undefined || isOver ? undefined : step === 1 ? last - 1 : first};
  }

  #findWithin(first: number, last: number, step: 1 | -1, test: EntryTest, hint?: EntryHint): number | undefined {
    if (this.#test === undefined) {
      const [begin, end] = [this.sequenceAt(first), this.sequenceAt(last - 1)];
      if (begin === undefined || end === undefined) return undefined;
      const isWanted: EntryTest = (entry, original) => original === undefined && test(entry);
      const sequence = this.#ring.passing(begin, end + 1, isWanted, hint).at(step === 1 ? 0 : -1);
      return sequence === undefined ? undefined : this.positionOf(sequence);
    }
    for (let index = 0; index < last - first; index++) {
      const position = step === 1 ? first + index : last - 1 - index;
      const entry = this.#ring.at(this.sequenceAt(position) ?? -1);
      if (entry !== undefined && test(entry)) return position;
    }
    return undefined;
  }

  /** Tests the entries that have arrived, and forgets those that the ring has dropped. */
  #testNew(): void {
    const {first, end} = this.#ring;
    if (!this.#hasNewer) this.#take(end);
    if ((this.#shown.at(0) ?? first) < first) this.#shown.drop(this.#shown.firstAtLeast(first));
  }

  #take(end: number): void {
    this.#shown.append(this.#passing(Math.max(this.#ring.first, this.#testedUntil), end));
    this.#testedUntil = end;
  }

  #passing(begin: number, end: number): readonly number[] {
    return this.#test === undefined ? [] : this.#ring.passing(begin, end, this.#test, this.#hint);
  }
}
