import {Writable} from 'node:stream';
import type {ServerChannel} from 'ssh2';

/** The standard output and standard error of a program in an SSH session. Only one of them writes at a time. */
type ProcessOutput = {
  stdout: Writable;
  stderr: Writable;
  /** Ends both streams. Resolves when the channel has accepted all data, or is closed. */
  end(): Promise<void>;
};

/** The most bytes in one write to an SSH channel. The limit lets a program notice a slow reader early. */
const pieceBytes = 64 * 1024;

/**
 * Writes to an SSH channel one chunk at a time, because ssh2 mixes up the data when both outputs wait for the channel's window. With a terminal there is
 * only one output.
 */
export function processOutput(channel: ServerChannel, terminal: boolean, over: AbortSignal): ProcessOutput {
  let turn = Promise.resolve();
  const write = (target: Writable, chunk: Buffer): Promise<void> => {
    turn = turn.then(() => writeTo(channel, target, chunk, over));
    return turn;
  };
  const open = (target: Writable) =>
    new Writable({
      highWaterMark: pieceBytes,
      write(chunk: Buffer, _encoding, done) {
        void write(target, chunk).then(() => done());
      },
    });
  const stdout = open(channel);
  const stderr = terminal ? stdout : open(channel.stderr);
  return {
    stdout,
    stderr,
    async end() {
      for (const stream of new Set([stdout, stderr])) {
        if (stream.writableFinished || stream.destroyed) continue;
        await new Promise<void>(resolve => {
          stream.once('close', resolve);
          stream.end();
        });
      }
    },
  };
}

function writeTo(channel: ServerChannel, target: Writable, chunk: Buffer, over: AbortSignal): Promise<void> {
  return new Promise(resolve => {
    if (over.aborted || !channel.writable) return resolve();
    const done = () => {
      over.removeEventListener('abort', done);
      forgetWaiting(channel);
      resolve();
    };
    over.addEventListener('abort', done);
    target.write(chunk, done);
  });
}

/** Works around a bug in ssh2: it keeps a delayed chunk after sending it, and would send it again when the other output has to wait. */
function forgetWaiting(channel: ServerChannel): void {
  for (const name of ['_chunk', '_chunkcb', '_chunkErr', '_chunkcbErr']) Reflect.set(channel, name, undefined);
}
