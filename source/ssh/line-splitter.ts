import {StringDecoder} from 'node:string_decoder';

/**
 * Cuts a stream of bytes into lines, however the bytes arrive: UTF-8 is decoded across chunks, `\n` and `\r\n` end a line, and a line
 * longer than `maxLineLength` characters is cut there and ends with `cutMark`. Lines come in batches, one a chunk;
 * `plain` says that a batch holds nothing but printable ASCII.
 */
export class LineSplitter {
  readonly #onLines: (lines: string[], plain: boolean) => void;
  readonly #maxLineLength: number;
  readonly #cutMark: string;
  readonly #decoder = new StringDecoder('utf8');
  /** The beginning of the line that has not ended yet. */
  #partial = '';
  #partialIsCut: boolean = false;

  constructor(
    onLines: (lines: string[], plain: boolean) => void,
    options: {maxLineLength?: number; cutMark?: string} = {},
  ) {
    this.#cutMark = options.cutMark ?? '';
    this.#onLines = onLines;
    this.#maxLineLength = options.maxLineLength ?? 16_384;
  }

  push(chunk: Buffer): void {
    this.pushText(this.#decoder.write(chunk));
  }

  /** Call this when the stream has ended. The remaining text becomes its last line. */
  end(): void {
    this.pushText(this.#decoder.end());
    if (this.#partial !== '' || this.#partialIsCut) this.pushText('\n');
  }

  /** Discards the incomplete last line, after the stream was interrupted. */
  reset(): void {
    this.#decoder.end();
    this.#partial = '';
    this.#partialIsCut = false;
  }

  /** Takes text that the caller has decoded. */
  pushText(text: string): void {
    const first = text.indexOf('\n');
    if (first === -1) {
      this.#keep(text);
      return;
    }
    this.#keep(text.slice(0, first));
    const lines = [this.#finish()];
    let from = first + 1;
    for (let end = text.indexOf('\n', from); end !== -1; end = text.indexOf('\n', from)) {
      const stop = end > from && text.charCodeAt(end - 1) === carriageReturn ? end - 1 : end;
      lines.push(this.#cut(text.slice(from, stop)));
      from = end + 1;
    }
    const plain = !special.test(text) && !special.test(lines[0] ?? '');
    this.#keep(text.slice(from));
    this.#onLines(lines, plain);
  }

  #keep(text: string): void {
    // Keep one character over the limit, because it may be the \r of a \r\n.
    const space = this.#maxLineLength + 1 - this.#partial.length;
    if (text.length > space) this.#partialIsCut = true;
    this.#partial += text.length > space ? text.slice(0, Math.max(0, space)) : text;
  }

  #finish(): string {
    const line = !this.#partialIsCut && this.#partial.endsWith('\r') ? this.#partial.slice(0, -1) : this.#partial;
    this.#partial = '';
    this.#partialIsCut = false;
    return this.#cut(line);
  }

  #cut(line: string): string {
    if (line.length <= this.#maxLineLength) return line;
    return line.slice(0, this.#maxLineLength).toWellFormed() + this.#cutMark;
  }
}

const carriageReturn = 13;
const special = /[^\n\x20-\x7e]/;
