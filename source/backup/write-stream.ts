import {createHash} from 'node:crypto';
import {createWriteStream} from 'node:fs';
import type {Readable} from 'node:stream';
import {pipeline} from 'node:stream/promises';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';

export type WrittenFile = {bytes: number; sha256: string};

/** Stores a stream in a new file of this machine that only its owner may read. */
export async function writeStream(source: Readable, path: string): Promise<Outcome<WrittenFile>> {
  const hash = createHash('sha256');
  let bytes = 0;
  try {
    await pipeline(
      source,
      async function* (chunks: AsyncIterable<Buffer>) {
        for await (const chunk of chunks) {
          hash.update(chunk);
          bytes += chunk.length;
          yield chunk;
        }
      },
      createWriteStream(path, {mode: 0o600, flags: 'wx', flush: true}),
    );
  } catch (error) {
    return bad('internal', `${path} cannot be written: ${errorText(error)}`, {
      remedy: 'free disk space there, or give another directory',
    });
  }
  return good({bytes, sha256: hash.digest('hex')});
}
