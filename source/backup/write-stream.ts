import {createHash} from 'node:crypto';
import {createWriteStream} from 'node:fs';
import type {Readable, Writable} from 'node:stream';
import {finished, pipeline} from 'node:stream/promises';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';
import {decompressorOf} from './compression.ts';

/** `tail` is the end of the unpacked content. `fault` says why the file cannot be decompressed. */
export type WrittenFile = {
  bytes: number;
  sha256: string;
  unpackedBytes: number;
  tail: string;
  fault: string | undefined;
};

const tailBytes = 8192;

/** Writes a compressed stream into a new file that only its owner may read, and flushes it to disk. `progress` is called with the unpacked bytes so far. */
export async function writeStream(
  source: Readable,
  path: string,
  progress: (bytes: number) => void,
): Promise<Outcome<WrittenFile>> {
  const hash = createHash('sha256');
  let [bytes, unpackedBytes] = [0, 0];
  let tail = Buffer.alloc(0);
  const unpacking = decompressorOf(path).on('data', (chunk: Buffer) => {
    unpackedBytes += chunk.length;
    tail = Buffer.concat([tail, chunk.subarray(-tailBytes)]).subarray(-tailBytes);
    progress(unpackedBytes);
  });
  // A stream that breaks off is no fault of this machine. Its sender knows the reason.
  const fault = finished(unpacking).then(() => undefined, errorText);
  try {
    await pipeline(
      source,
      async function* (chunks: AsyncIterable<Buffer>) {
        for await (const chunk of chunks) {
          hash.update(chunk);
          bytes += chunk.length;
          yield chunk;
          if (!unpacking.destroyed && !unpacking.write(chunk)) await drained(unpacking);
        }
      },
      createWriteStream(path, {mode: 0o600, flags: 'wx', flush: true}),
    );
  } catch (error) {
    unpacking.destroy();
    return bad('internal', `${path} cannot be written: ${errorText(error)}`, {
      remedy: 'free disk space there, or give another directory',
    });
  }
  unpacking.end();
  const reason = await fault;
  return good({bytes, unpackedBytes, sha256: hash.digest('hex'), tail: tail.toString('latin1'), fault: reason});
}

/** Resolves when a stream takes more, or never will. */
function drained(stream: Writable): Promise<void> {
  return new Promise(resolve => {
    const goOn = () => {
      stream.off('drain', goOn).off('close', goOn);
      resolve();
    };
    stream.on('drain', goOn).on('close', goOn);
  });
}
