import {randomUUID} from 'node:crypto';
import {closeSync, openSync, readSync, unlinkSync, writeSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';

/** Where there is room for more than in memory: /tmp often is memory. */
const folders = [process.env.TMPDIR ?? '/var/tmp', tmpdir()];

/**
 * Keeps on disk what has no room in memory. The file has no name and only its owner may read it, so it is gone when the program ends, however
 * that happens.
 */
export class OverflowFile {
  #file: number | undefined;
  #isFull: boolean = false;

  /** False when the disk has no room for the bytes, and from then on. */
  write(bytes: Uint8Array, offset: number): boolean {
    if (this.#isFull) return false;
    try {
      this.#file ??= openUnnamed();
      let written = 0;
      while (written < bytes.length)
        written += writeSync(this.#file, bytes, written, bytes.length - written, offset + written);
      return true;
    } catch {
      this.close();
      return false;
    }
  }

  read(into: Uint8Array, offset: number): void {
    let done = 0;
    while (this.#file !== undefined && done < into.length) {
      const count = readSync(this.#file, into, done, into.length - done, offset + done);
      if (count === 0) return;
      done += count;
    }
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
    this.#isFull = true;
  }
}

function openUnnamed(): number {
  let cause: unknown;
  for (const folder of folders) {
    const path = join(folder, `pgaf-${randomUUID()}`);
    try {
      const file = openSync(path, 'wx+', 0o600);
      unlinkSync(path);
      return file;
    } catch (error) {
      cause = error;
    }
  }
  throw cause;
}
