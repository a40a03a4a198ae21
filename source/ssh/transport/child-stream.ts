import type {ChildProcess} from 'node:child_process';
import {Duplex, type Readable, type Writable} from 'node:stream';

/** The input and the output of a local process as one stream. Destroying it calls `end`, which has to end the process. */
export class ChildStream extends Duplex {
  readonly #input: Writable;
  readonly #output: Readable;
  readonly #end: () => void;

  constructor({stdin, stdout}: {stdin: Writable; stdout: Readable}, end: () => void) {
    super({allowHalfOpen: false});
    this.#input = stdin;
    this.#output = stdout;
    this.#end = end;
    // A process that has ended takes no more input; its end is what is reported.
    stdin.on('error', ignoreLateError);
    stdout.on('error', ignoreLateError);
    stdout.on('data', (chunk: Buffer) => {
      if (!this.destroyed && !this.push(chunk)) stdout.pause();
    });
  }

  /** The process has ended: so does the stream, with the reason when there is one. */
  over(error?: Error): void {
    if (error === undefined) this.push(null);
    else this.destroy(error);
  }

  override _read(): void {
    this.#output.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    // Called back with an error as well, which the end of the process explains.
    this.#input.write(chunk, () => done());
  }

  override _final(done: () => void): void {
    this.#input.end();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#end();
    this.#output.resume();
    done(error);
  }
}

/** Keeps the end of what a process writes to standard error. */
export function errorWords(child: Pick<ChildProcess, 'stderr'>): {all(): string; lastLine(): string} {
  let text = '';
  child.stderr?.setEncoding('utf8').on('data', (more: string) => {
    text = (text + more).slice(-8192);
  });
  return {
    all: () => text.trim(),
    lastLine: () =>
      text
        .trim()
        .split(/[\r\n]+/)
        .at(-1)
        ?.trim() ?? '',
  };
}

function ignoreLateError() {}
