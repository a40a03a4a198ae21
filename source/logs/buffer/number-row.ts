/** A bitmap for a range of consecutive integers. `start` is the position in the row of the first integer whose bit is set. */
type Block = {start: number; bits: Uint32Array};

/**
 * A sorted list of integers (a row) that grows at both ends. It is stored as a bitmap with one bit for every integer in its range, so that ten million
 * numbers take little more than a megabyte.
 */
export class NumberRow {
  #blocks: Block[] = [];
  /** The index of the first stored block, where block 0 is the one that begins with the integer 0. */
  #first = 0;
  /** The positions of the row's start and end, counted from the first number that was ever added. */
  #begin = 0;
  #end = 0;

  get length(): number {
    return this.#end - this.#begin;
  }

  at(index: number): number | undefined {
    if (index < 0 || index >= this.length) return undefined;
    const place = this.#begin + index;
    let low = 0;
    let high = this.#blocks.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((this.#blocks[middle]?.start ?? 0) <= place) low = middle;
      else high = middle - 1;
    }
    const {start, bits} = this.#blocks[low] ?? nothing;
    return (this.#first + low) * blockSize + bitAt(bits, place - start);
  }

  /** Appends numbers. They must be greater than every number in the row. */
  append(more: readonly number[]): void {
    for (const number of more) {
      const block = this.#blockOf(number);
      while (this.#blocks.length <= block) this.#blocks.push(newBlock(this.#end));
      this.#set(block, number);
      this.#end += 1;
    }
  }

  /** Prepends numbers. They must be less than every number in the row. */
  prepend(more: readonly number[]): void {
    for (const number of more.toReversed()) {
      const block = this.#blockOf(number);
      if (this.#blocks.length === 0) this.#blocks.push(newBlock(this.#begin));
      for (let missing = -block; missing > 0; missing--) {
        this.#blocks.unshift(newBlock(this.#begin));
        this.#first -= 1;
      }
      this.#set(0, number);
      this.#begin -= 1;
      const [first] = this.#blocks;
      if (first !== undefined) first.start = this.#begin;
    }
  }

  /** Removes the first `count` numbers. */
  drop(count: number): void {
    const first = this.at(count);
    if (first === undefined) {
      this.#blocks = [];
      this.#begin = this.#end;
      return;
    }
    const surplus = this.#blockOf(first);
    this.#blocks.splice(0, surplus);
    this.#first += surplus;
    this.#begin += count;
    const [block] = this.#blocks;
    if (block === undefined) return;
    block.start = this.#begin;
    const place = first - this.#first * blockSize;
    block.bits.fill(0, 0, place >> 5);
    block.bits[place >> 5] = (block.bits[place >> 5] ?? 0) & (-1 << (place & 31));
  }

  /** Index of the first number that is at least `wanted`. */
  firstAtLeast(wanted: number): number {
    if (this.length === 0) return 0;
    const index = this.#blockOf(wanted);
    const block = this.#blocks[Math.max(0, index)];
    if (block === undefined) return this.length;
    const before = index < 0 ? 0 : countBefore(block.bits, wanted - (this.#first + index) * blockSize);
    return block.start - this.#begin + before;
  }

  /** The index of the block that holds a number. In an empty row, that block becomes the first one. */
  #blockOf(number: number): number {
    const block = Math.floor(number / blockSize);
    if (this.#blocks.length === 0) this.#first = block;
    return block - this.#first;
  }

  #set(index: number, number: number): void {
    const {bits} = this.#blocks[index] ?? nothing;
    const place = number - (this.#first + index) * blockSize;
    bits[place >> 5] = (bits[place >> 5] ?? 0) | (1 << (place & 31));
  }
}

const blockSize = 4096;
const nothing: Block = {start: 0, bits: new Uint32Array(0)};

function newBlock(start: number): Block {
  return {start, bits: new Uint32Array(blockSize / 32)};
}

/** The index of a set bit in a bitmap. `before` is the number of set bits that come before the wanted one. */
function bitAt(bits: Uint32Array, before: number): number {
  let left = before;
  for (let index = 0; index < bits.length; index++) {
    let word = bits[index] ?? 0;
    const count = countBits(word);
    if (left < count) {
      for (; left > 0; left--) word &= word - 1;
      return index * 32 + 31 - Math.clz32(word & -word);
    }
    left -= count;
  }
  return 0;
}

/** The number of set bits before a given index of a bitmap. */
function countBefore(bits: Uint32Array, place: number): number {
  let count = 0;
  for (let index = 0; index < place >> 5; index++) count += countBits(bits[index] ?? 0);
  return count + countBits((bits[place >> 5] ?? 0) & ~(-1 << (place & 31)));
}

function countBits(word: number): number {
  const pairs = word - ((word >>> 1) & 0x55555555);
  const fours = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}
