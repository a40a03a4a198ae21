import {randomUUID} from 'node:crypto';
import {closeSync, openSync, readSync, unlinkSync, writeSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';

/** The folders to try for the overflow file. /var/tmp comes before /tmp, because /tmp is often in memory. */
const folders = [process.env.TMPDIR ?? '/var/tmp', tmpdir()];

/**
 * Keeps on disk what does not fit in memory. Only its owner may read the file. The file is unlinked at once, so it disappears however the program
 * ends.
 */
export class OverflowFile {
  #file: number | undefined;
  #isFull: boolean = false;

  /** Writes bytes at an offset. Returns false if that fails, as on a full disk, and on every later call. */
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
