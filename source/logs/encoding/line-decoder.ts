import {getBOMEncoding} from '@exodus/bytes/encoding-lite.js';
import {LineSplitter} from '../../ssh/line-splitter.ts';
import {cutMark} from '../log-entry.ts';

/** Receives lines that arrived together. `isPlain` means that they contain only printable ASCII. */
type LineListener = (lines: readonly string[], isPlain: boolean) => void;

export type LineDecoderOptions = {
  /** The maximum length of a line, in characters. Longer lines are cut and marked. */
  longest?: number;
  /** True when reading begins in the middle of a line. That first line is then left out. */
  isCut?: boolean;
  /** The encoding of a log without a byte-order mark. Default: UTF-8. */
  encoding?: string | undefined;
};

/** The most bytes that are decoded into one string. V8 frees longer strings only in a full garbage collection, so the program would grow while it reads. */
const mostAtOnce = 64 * 1024;
const markBytes = 3;

/** Decodes the bytes of a log, however they arrive, and cuts the text into lines. */
export class LineDecoder {
  readonly #splitter: LineSplitter;
  readonly #encoding: string | undefined;
  /** The first bytes are kept until a byte-order mark would be complete. The decoder then takes their place. */
  #state: Uint8Array | InstanceType<typeof TextDecoder> = new Uint8Array();

  constructor(onLines: LineListener, {longest = 1024 * 1024, isCut = false, encoding}: LineDecoderOptions = {}) {
    let skipsLine = isCut;
    const take: LineListener = (lines, isPlain) => {
      onLines(skipsLine ? lines.slice(1) : lines, isPlain);
      skipsLine = false;
    };
    this.#splitter = new LineSplitter(take, {maxLineLength: longest, cutMark});
    this.#encoding = encoding;
  }

  push(chunk: Uint8Array): void {
    if (this.#state instanceof Uint8Array) {
      this.#state = Buffer.concat([this.#state, chunk]);
      if (this.#state.length >= markBytes) this.#decoder();
      return;
    }
    for (let from = 0; from < chunk.length; from += mostAtOnce)
      this.#splitter.pushText(this.#state.decode(chunk.subarray(from, from + mostAtOnce), {stream: true}));
  }

  /** Call this when the log has ended. The remaining bytes become its last line. */
  end(): void {
    this.#splitter.pushText(this.#decoder().decode());
    this.#splitter.end();
  }

  #decoder(): InstanceType<typeof TextDecoder> {
    const begin = this.#state;
    if (!(begin instanceof Uint8Array)) return begin;
    const decoder = new TextDecoder(getBOMEncoding(begin) ?? this.#encoding);
    this.#state = decoder;
    this.push(begin);
    return decoder;
  }
}
