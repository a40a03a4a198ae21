import type {OverflowFile} from './overflow-file.ts';

/**
 * A ring buffer for the newest bytes. With a file, the bytes that would be overwritten move to that file. The buffer is outside the JavaScript heap.
 * Old blocks in the heap would make the program grow, because the garbage collector frees them late and in parts.
 */
export class BlockMemory {
  /** The number of bytes ever appended. The position of a byte is the number of bytes appended before it. */
  end = 0;
  readonly #size: number;
  readonly #file: OverflowFile | undefined;
  /** The buffer, in pieces that are allocated on demand, so that a short log takes little memory. */
  readonly #pieces: Uint8Array[] = [];
  /** The position from which all bytes can still be read. */
  #oldest = 0;

  constructor(size: number, file?: OverflowFile) {
    this.#size = size;
    this.#file = file;
  }

  /** The position of the oldest byte that can still be read. */
  get oldest(): number {
    return Math.min(this.#oldest, this.end);
  }

  /** The number of bytes of memory that the buffer uses. */
  get bytes(): number {
    return Math.min(this.end, this.#size);
  }

  /** Appends bytes and returns the position of the first one. Without a file, a block that is larger than the buffer cannot be read again. */
  append(bytes: Uint8Array): number {
    const place = this.end;
    for (let done = 0; done < bytes.length; done += this.#size) this.#write(bytes.subarray(done, done + this.#size));
    return place;
  }

  /** Fills an array with the bytes that begin at a position. */
  read(into: Uint8Array, place: number): void {
    const inFile = Math.max(0, Math.min(into.length, this.end - this.#size - place));
    if (inFile > 0) this.#file?.read(into.subarray(0, inFile), place);
    let done = inFile;
    for (const part of this.#parts(place + inFile, into.length - inFile)) {
      into.set(part, done);
      done += part.length;
    }
  }

  #write(bytes: Uint8Array): void {
    const before = Math.max(0, this.end - this.#size);
    const after = Math.max(0, this.end + bytes.length - this.#size);
    if (after > before && !this.#moveToFile(before, after)) this.#oldest = after;
    let done = 0;
    for (const part of this.#parts(this.end, bytes.length)) {
      part.set(bytes.subarray(done, done + part.length));
      done += part.length;
    }
    this.end += bytes.length;
  }

  #moveToFile(from: number, to: number): boolean {
    let place = from;
    for (const part of this.#parts(from, to - from)) {
      if (this.#file?.write(part, place) !== true) return false;
      place += part.length;
    }
    return true;
  }

  /** The parts of the buffer that hold a range of bytes. A range has several parts if it crosses the end of a piece. */
  #parts(place: number, length: number): readonly Uint8Array[] {
    const parts: Uint8Array[] = [];
    for (let done = 0; done < length;) {
      const at = (place + done) % this.#size;
      const index = Math.floor(at / pieceBytes);
      const piece = this.#pieces[index] ?? new Uint8Array(Math.min(pieceBytes, this.#size - index * pieceBytes));
      this.#pieces[index] = piece;
      const from = at - index * pieceBytes;
      const part = piece.subarray(from, from + length - done);
      parts.push(part);
      done += part.length;
    }
    return parts;
  }
}

const pieceBytes = 1024 * 1024;
