import {Writable} from 'node:stream';
import type {Sink} from './sink.ts';

/** So many characters may wait for a busy terminal: a few frames. With more, a slow line would show the past. */
const longestBacklog = 32_000;

/**
 * The standard output that Ink gets. It never blocks, and all writes of one turn reach the terminal as one. When too much waits for a busy
 * terminal, the stream drops it. Ink's frames build on each other, so the stream then asks for a whole one.
 */
export class FrameStream extends Writable {
  readonly isTTY = true;
  columns = 1;
  rows = 1;
  readonly #sink: Sink;
  /** Behind: frames were dropped, and the terminal is still busy. Shut: the terminal belongs to another program. */
  #state: 'open' | 'behind' | 'shut' = 'shut';
  #frames = '';
  #aside = '';

  constructor(sink: Sink, repaint: () => void) {
    super({decodeStrings: false});
    this.#sink = sink;
    sink.onDrain(() => (this.#state === 'behind' ? repaint() : this.flush()));
  }

  override _write(text: string, _encoding: BufferEncoding, done: () => void): void {
    if (this.#state === 'open') {
      if (this.#frames === '') queueMicrotask(() => this.flush());
      this.#frames += text;
      if (this.#sink.busy && this.#frames.length > longestBacklog) this.restart('behind');
    }
    done();
  }

  /** Drops the frames that wait. Only an open stream takes new ones. */
  restart(state: 'open' | 'behind' | 'shut'): void {
    this.#state = state;
    this.#frames = '';
  }

  /** Sends a sequence that draws nothing. It is never dropped. */
  aside(sequence: string): void {
    this.#aside += sequence;
    queueMicrotask(() => this.flush());
  }

  flush(): void {
    if (this.#state !== 'open' || this.#sink.busy) return;
    const text = this.#aside + this.#frames;
    this.#aside = '';
    this.#frames = '';
    if (text !== '') this.#sink.write(text);
  }
}
