import {Readable} from 'node:stream';
import {outputMark} from './login-shell.ts';

const mark = Buffer.from(outputMark);

/** A greeting is shorter. Without the mark by then, everything is taken for the command's output. */
const longestGreeting = 1024 * 1024;

/**
 * One output of a command without what the login shell printed before it (a .bashrc with an `echo`). From the mark on, bytes pass unchanged.
 * When the mark never comes, no command was started: then the text stays, because it says why ("This account is not available").
 */
export class OwnOutput extends Readable {
  readonly #source: Readable;
  /** What came before the mark; undefined once it was found. */
  #greeting: Buffer | undefined = Buffer.alloc(0);

  constructor(source: Readable) {
    super();
    this.#source = source;
    source.on('data', (chunk: Buffer) => {
      if (this.destroyed) return;
      const own = this.#greeting === undefined ? chunk : this.#afterMark(this.#greeting, chunk);
      if (own.length > 0 && !this.push(own)) source.pause();
    });
    const end = () => {
      if (this.#greeting !== undefined && this.#greeting.length > 0) this.push(this.#greeting);
      this.#greeting = undefined;
      this.push(null);
    };
    source.on('end', end);
    // A channel that was cut off has no end of its own.
    source.on('close', () => {
      if (source.destroyed || source.readableLength === 0) end();
    });
  }

  override _read(): void {
    this.#source.resume();
  }

  /** What is still to come is read and thrown away: a channel is only over when it is read. */
  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#source.resume();
    done(error);
  }

  #afterMark(before: Buffer, chunk: Buffer): Buffer {
    const all = Buffer.concat([before, chunk]);
    // The mark may have begun in an earlier chunk; what lies before that was searched then.
    const at = all.indexOf(mark, Math.max(0, before.length - mark.length));
    this.#greeting = at >= 0 || all.length > longestGreeting ? undefined : all;
    if (at >= 0) return all.subarray(at + mark.length);
    return this.#greeting === undefined ? all : Buffer.alloc(0);
  }
}
