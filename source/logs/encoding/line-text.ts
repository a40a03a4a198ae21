import {isAscii, isUtf8} from 'node:buffer';
import {cutMark} from '../log-entry.ts';
import {type EncodingGuess, guessEncoding} from './guess-encoding.ts';

/** Lines that arrived together; `isPlain`: they have nothing but printable ASCII. */
export type LineListener = (lines: readonly string[], isPlain: boolean) => void;

export type LineTextOptions = {
  /** Lines with more bytes are cut there, marked and counted. */
  longest?: number;
  /** The first line is half of one, and left out. */
  isCut?: boolean;
  /** Of lines that are not UTF-8. */
  encoding?: string | undefined;
  /**
   * Called with the encoding of lines that are not UTF-8, and again when more of them say that it is another one. Without it, that is the usual one
   * of Western Europe.
   */
  onGuess?: (guess: EncodingGuess) => void;
};

/**
 * Decodes whole lines. A log may have lines in two encodings, as PostgreSQL writes those of a database in its own: what is UTF-8 is read as that. To
 * guess the other one, lines are held back from the first one on that is not UTF-8, until there are enough of them.
 */
export class LineText {
  /** Lines that were cut so far. */
  truncated = 0;

  readonly #onLines: LineListener;
  readonly #longest: number;
  readonly #onGuess: LineTextOptions['onGuess'];
  /** Of lines that are not UTF-8; undefined as long as it is not known. */
  #other: OtherText | undefined;
  #guessed: string | undefined;
  /** Later lines do not change the guess. */
  #isSure: boolean;
  /** The text from which it was guessed, and what has come since then. */
  #sample = Buffer.alloc(0);
  #guessedFrom = 0;
  /** Bytes beyond the first one of the characters that UTF-8 lines had, as long as the guess may change. */
  #utf8Bytes = 0;
  #held: Buffer[] = [];
  #heldLength = 0;
  #isCut: boolean;

  constructor(onLines: LineListener, {longest = 1024 * 1024, isCut = false, encoding, onGuess}: LineTextOptions) {
    this.#isCut = isCut;
    this.#onLines = onLines;
    this.#longest = longest;
    this.#onGuess = onGuess;
    this.#isSure = encoding !== undefined || onGuess === undefined;
    if (this.#isSure) this.#other = new OtherText(encoding ?? 'windows-1252');
  }

  /** Lines without the end of the last one. Their memory may be written again later. */
  give(given: Buffer): void {
    if (this.#isCut) {
      this.#isCut = false;
      const end = given.indexOf(newline);
      if (end !== -1) this.give(given.subarray(end + 1));
      return;
    }
    const bytes = given.length > this.#longest ? withoutSurplus(given, this.#longest + 1) : given;
    if (this.#held.length > 0) {
      this.#hold(bytes);
      return;
    }
    const text = bytes.length > this.#longest ? undefined : decoded(bytes);
    if (text !== undefined) {
      const isPlain = !special.test(text);
      if (isPlain || this.#other?.looksLikeUtf8 !== true) {
        if (!this.#isSure) this.#utf8Bytes += bytes.length - text.length;
        this.#onLines(text.split('\n'), isPlain);
        return;
      }
    }
    if (this.#other !== undefined && !this.#isSure) this.#guess(bytes);
    const odd = this.#other === undefined ? this.#firstOddLine(bytes) : -1;
    if (odd !== 0) this.#onLines(this.#eachDecoded(odd === -1 ? bytes : bytes.subarray(0, odd - 1)), false);
    if (odd !== -1) this.#hold(bytes.subarray(odd));
  }

  /** Gives out what is held back: nothing more comes, or not for a while. */
  settle(): void {
    if (this.#held.length > 0) this.#decide(false);
  }

  #hold(bytes: Buffer): void {
    this.#held.push(Buffer.from(bytes), lineEnd);
    this.#heldLength += bytes.length + 1;
    if (this.#heldLength > mostHeld) this.#decide(true);
  }

  #decide(isFull: boolean): void {
    const held = Buffer.concat(this.#held).subarray(0, -1);
    this.#held = [];
    this.#heldLength = 0;
    const end = held.indexOf(newline, mostHeld);
    const first = end === -1 ? held : held.subarray(0, end);
    this.#guess(first);
    if (isFull && this.#other !== undefined) this.#isSure = true;
    this.#onLines(this.#eachDecoded(first), false);
    if (end !== -1) this.give(held.subarray(end + 1));
  }

  /** Guesses from these lines and those before. Where lines come slowly, the first ones may be too few: twice as many are asked again. */
  #guess(lines: Buffer): void {
    this.#sample = Buffer.concat([this.#sample, this.#oddText(lines)]).subarray(0, mostSample);
    const {length} = this.#sample;
    if (length === 0 || length < 2 * this.#guessedFrom) return;
    this.#guessedFrom = length;
    const guess = guessEncoding(this.#sample);
    this.#isSure = guess.isCertain || length > mostSample / 2;
    this.#other = new OtherText(guess.encoding, () => this.#isMostlyUtf8(lines));
    if (guess.encoding !== this.#guessed) this.#onGuess?.(guess);
    this.#guessed = guess.encoding;
  }

  /** Whether there is more text in UTF-8 than in another encoding. */
  #isMostlyUtf8(bytes: Buffer): boolean {
    let [utf8Bytes, otherBytes] = [this.#utf8Bytes, 0];
    for (const whole of linesOf(bytes)) {
      const line = this.#cut(whole);
      const text = decoded(line);
      if (text !== undefined) utf8Bytes += line.length - text.length;
      else if (!isDamagedUtf8(line.toString('utf8'))) otherBytes += highBytes(line) / 2;
    }
    return utf8Bytes > Math.max(otherBytes, highBytes(this.#sample) / 2);
  }

  /** The careful way: a line is too long, or in another encoding than UTF-8, and the others are not. */
  #eachDecoded(bytes: Buffer): string[] {
    const lines: string[] = [];
    for (const line of linesOf(bytes)) {
      const isCut = line.length > this.#longest;
      if (isCut) this.truncated += 1;
      lines.push(`${this.#decodedLine(this.#cut(line))}${isCut ? cutMark : ''}`);
    }
    return lines;
  }

  #cut(line: Buffer): Buffer {
    return line.length > this.#longest ? line.subarray(0, characterEnd(line, this.#longest)) : line;
  }

  /** The place of the first line that is not UTF-8; -1 when all are. */
  #firstOddLine(bytes: Buffer): number {
    for (const line of linesOf(bytes)) if (!isUtf8(this.#cut(line))) return line.byteOffset - bytes.byteOffset;
    return -1;
  }

  /** Of the lines those that are in another encoding than UTF-8, as many as are enough to guess from. */
  #oddText(bytes: Buffer): Buffer {
    const odd: Buffer[] = [];
    let length = 0;
    for (const whole of linesOf(bytes)) {
      const line = this.#cut(whole);
      if (isUtf8(line) || isDamagedUtf8(line.toString('utf8'))) continue;
      odd.push(line, lineEnd);
      length += line.length + 1;
      if (length > mostSample) break;
    }
    return Buffer.concat(odd).subarray(0, mostSample);
  }

  #decodedLine(line: Buffer): string {
    const text = decoded(line);
    if (text !== undefined && !this.#isSure) this.#utf8Bytes += line.length - text.length;
    if (text !== undefined && (this.#other?.looksLikeUtf8 !== true || !isShortUtf8(text))) return text;
    const lenient = text ?? line.toString('utf8');
    if (this.#other === undefined) return lenient;
    if (text === undefined && isDamagedUtf8(lenient, this.#other.looksLikeUtf8)) return lenient;
    const other = this.#other.decode(line);
    return text !== undefined && other.includes('\ufffd') ? text : other;
  }
}

/** The text of lines that are not UTF-8. */
class OtherText {
  /** Most characters have two bytes, which may be one of UTF-8 too. Where most text is UTF-8, they are that. */
  readonly looksLikeUtf8: boolean;
  readonly #decoder: InstanceType<typeof TextDecoder>;

  constructor(encoding: string, isMostlyUtf8 = () => false) {
    this.#decoder = new TextDecoder(encoding);
    this.looksLikeUtf8 = /^(?:gb|big5|euc|shift)/.test(this.#decoder.encoding) && !isMostlyUtf8();
  }

  decode(line: Uint8Array): string {
    return this.#decoder.decode(line);
  }
}

const mostHeld = 1024 * 1024;
const mostSample = 8 * 1024;
const newline = 10;
const lineEnd = Buffer.from('\n');
const special = /[^\n\x20-\x7e]/;

function* linesOf(bytes: Buffer): Generator<Buffer> {
  for (let from = 0; from <= bytes.length; ) {
    const found = bytes.indexOf(newline, from);
    const end = found === -1 ? bytes.length : found;
    yield bytes.subarray(from, end);
    from = end + 1;
  }
}

function highBytes(bytes: Uint8Array): number {
  return bytes.reduce((count, byte) => count + (byte >> 7), 0);
}

/** Of longer lines no more than this stays. */
function withoutSurplus(bytes: Buffer, longest: number): Buffer {
  const lines = [...linesOf(bytes)].flatMap(line => [line.subarray(0, longest), lineEnd]);
  return Buffer.concat(lines).subarray(0, -1);
}

/** The text of the bytes; undefined if they are not UTF-8. */
function decoded(bytes: Buffer): string | undefined {
  if (isAscii(bytes)) return bytes.toString('latin1');
  return isUtf8(bytes) ? bytes.toString('utf8') : undefined;
}

/** UTF-8 in which a few characters are damaged has more that are not. Pairs of other bytes look like its short ones now and then. */
function isDamagedUtf8(text: string, isDouble = false): boolean {
  const whole = text.match(isDouble ? /[^\0-\u07ff\ufffd]/gu : /[^\0-\x7f\ufffd]/gu)?.length ?? 0;
  return whole > text.split('\ufffd').length - 1;
}

/** UTF-8 with characters of two bytes at most: in a log in Chinese, Japanese or Korean it may just look like that. */
function isShortUtf8(text: string): boolean {
  return /[^\0-\x7f]/.test(text) && !/[\u0800-\uffff]/.test(text);
}

/** The end of the last character that is whole before this place. */
function characterEnd(bytes: Buffer, place: number): number {
  let end = place;
  while (end > place - 4 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end--;
  return end;
}
