import {createInterface} from 'node:readline';
import {type Readable, Transform} from 'node:stream';
import type {SimulatedProcess} from '../model/machines/program.ts';

/** The lines of a program's input, until it ends or the signal aborts. */
export async function* inputLines({stdin, signal}: SimulatedProcess): AsyncGenerator<string> {
  if (signal.aborted || stdin.readableEnded || stdin.destroyed) return;
  const lines = createInterface({input: stdin, signal});
  stdin.once('close', () => lines.close());
  try {
    for await (const line of lines) {
      if (signal.aborted) return;
      yield line;
    }
  } finally {
    lines.close();
  }
}

/** Returns a stream with everything after the first line of the input. */
export function afterFirstLine(stdin: Readable): Readable {
  let isTaken = false;
  return stdin.pipe(
    new Transform({
      transform(chunk: Buffer, _encoding, done) {
        const rest = isTaken ? 0 : chunk.indexOf('\n') + 1;
        isTaken ||= rest > 0;
        done(null, isTaken ? chunk.subarray(rest) : undefined);
      },
    }),
  );
}
