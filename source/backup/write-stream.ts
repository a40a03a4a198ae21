import {createHash} from 'node:crypto';
import {createWriteStream} from 'node:fs';
import type {Readable} from 'node:stream';
import {pipeline} from 'node:stream/promises';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';

export type WrittenFile = {bytes: number; sha256: string; tail: string};

const tailBytes = 8192;

/** Writes a stream to a new file that only its owner may read, and flushes it to disk. `progress` is called with the bytes so far. */
export async function writeStream(
  source: Readable,
  path: string,
  progress: (bytes: number) => void,
): Promise<Outcome<WrittenFile>> {
  const hash = createHash('sha256');
  let bytes = 0;
  let tail = Buffer.alloc(0);
  try {
    await pipeline(
      source,
      async function* (chunks: AsyncIterable<Buffer>) {
        for await (const chunk of chunks) {
          hash.update(chunk);
          bytes += chunk.length;
          tail = Buffer.concat([tail, chunk.subarray(-tailBytes)]).subarray(-tailBytes);
          progress(bytes);
          yield chunk;
        }
      },
      createWriteStream(path, {mode: 0o600, flags: 'wx', flush: true}),
    );
  } catch (error) {
    return bad('internal', `${path} cannot be written: ${errorText(error)}`, {
      remedy: 'make room there, or give another folder',
    });
  }
  return good({bytes, sha256: hash.digest('hex'), tail: tail.toString('latin1')});
}
