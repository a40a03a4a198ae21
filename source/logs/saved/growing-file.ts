import {type FileHandle, open, stat} from 'node:fs/promises';
import {Readable} from 'node:stream';
import {setTimeout as delay} from 'node:timers/promises';

const pollMs = 300;

type GrowingFileListener = {
  /** Called when the existing content of the file has been read. */
  caughtUp(): void;
  /** Called when the file was emptied, or another file has taken its name, as after a rotation. */
  replaced(): void;
};

/** The bytes of a file and all that are written to it later, through rotations, until the stream is destroyed. */
export function growingFile(path: string, listener: GrowingFileListener): Readable {
  const bytes = growingBytes(path, listener, () => stream.destroyed);
  const stream: Readable = Readable.from(bytes, {objectMode: false});
  return stream;
}

/** Yields a growing file's bytes. It polls `isDestroyed`: a stream ends a generator only at a `yield`, and a quiet file reaches none. */
async function* growingBytes(
  path: string,
  listener: GrowingFileListener,
  isDestroyed: () => boolean,
): AsyncGenerator<Buffer> {
  let file = await open(path);
  let position = 0;
  let isNew = true;
  try {
    while (!isDestroyed()) {
      const {bytesRead, buffer} = await file.read(Buffer.alloc(64 * 1024), 0, 64 * 1024, position);
      position += bytesRead;
      if (bytesRead > 0) {
        yield buffer.subarray(0, bytesRead);
        continue;
      }
      if (isNew) listener.caughtUp();
      isNew = false;
      await delay(pollMs, undefined, {ref: false});
      if (!(await isReplaced(path, file, position)) || isDestroyed()) continue;
      await file.close();
      file = await open(path);
      position = 0;
      listener.replaced();
    }
  } finally {
    await file.close();
  }
}

async function isReplaced(path: string, file: FileHandle, position: number): Promise<boolean> {
  try {
    const [named, own] = await Promise.all([stat(path), file.stat()]);
    // The old file may have grown before it was rotated, so it is read to its end first.
    return named.ino === own.ino ? named.size < position : own.size <= position;
  } catch {
    // During a rotation, no file may have that name for a moment.
    return false;
  }
}
