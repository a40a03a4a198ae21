import {isAscii, isUtf8} from 'node:buffer';
import {cutMark} from '../log-entry.ts';
import {type EncodingGuess, guessEncoding} from './guess-encoding.ts';

/** Receives lines that arrived together. `isPlain` means that they contain only printable ASCII. */
export type LineListener = (lines: readonly string[], isPlain: boolean) => void;

export type LineTextOptions = {
  /** The maximum length of a line, in bytes. Longer lines are cut, marked and counted. */
  longest?: number;
  /** True when reading begins in the middle of a line. That first line is then left out. */
  isCut?: boolean;
  /** The encoding of the lines that are not UTF-8. */
  encoding?: string | undefined;
  /**
   * Called with the guessed encoding of lines that are not UTF-8, and again if later lines change the guess. Without this callback and without
   * `encoding`, such lines are read as windows-1252.
   */
  onGuess?: (guess: EncodingGuess) => void;
};

/**
 * Decodes whole lines. A log may mix two encodings, because PostgreSQL logs in the encoding of each database. Valid UTF-8 is read as UTF-8. From the
 * first line that is not UTF-8, lines are held back until there are enough to guess the other encoding.
 */
export class LineText {
  /** The number of lines that were cut because they were too long. */
  truncated = 0;

  readonly #onLines: LineListener;
  readonly #longest: number;
  readonly #onGuess: LineTextOptions['onGuess'];
  /** The decoder for lines that are not UTF-8. Undefined until their encoding is known. */
  #other: OtherText | undefined;
  #guessed: string | undefined;
  /** True when the encoding is settled, so that later lines do not change the guess. */
  #isSure: boolean;
  /** The lines from which the encoding was guessed, and the lines that were not UTF-8 since then. */
  #sample = Buffer.alloc(0);
  #guessedFrom = 0;
  /** The number of continuation bytes in the UTF-8 lines. It is counted only while the guess may still change. */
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

  /** Takes whole lines without the final line feed. The caller may reuse their memory afterwards. */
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

  /** Emits the lines that are held back. Call this when the log has ended or paused. */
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

  /** Guesses the encoding from these lines and the earlier ones. The first lines may be too few, so it guesses again when the sample doubles. */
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

  /** The slow path: decodes the lines one by one, because some are too long or are not UTF-8. */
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

  /** The byte offset of the first line that is not UTF-8; -1 when all lines are UTF-8. */
  #firstOddLine(bytes: Buffer): number {
    for (const line of linesOf(bytes)) if (!isUtf8(this.#cut(line))) return line.byteOffset - bytes.byteOffset;
    return -1;
  }

  /** The lines that are not UTF-8, up to the size of the sample for a guess. */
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

/** Decodes the lines that are not UTF-8. */
class OtherText {
  /** Whether text in this double-byte encoding can pass for valid UTF-8. False if most of the log really is UTF-8. */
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
  for (let from = 0; from <= bytes.length;) {
    const found = bytes.indexOf(newline, from);
    const end = found === -1 ? bytes.length : found;
    yield bytes.subarray(from, end);
    from = end + 1;
  }
}

function highBytes(bytes: Uint8Array): number {
  return bytes.reduce((count, byte) => count + (byte >> 7), 0);
}

/** Cuts each line to at most `longest` bytes. */
function withoutSurplus(bytes: Buffer, longest: number): Buffer {
  const lines = [...linesOf(bytes)].flatMap(line => [line.subarray(0, longest), lineEnd]);
  return Buffer.concat(lines).subarray(0, -1);
}

/** The text of the bytes; undefined if they are not UTF-8. */
function decoded(bytes: Buffer): string | undefined {
  if (isAscii(bytes)) return bytes.toString('latin1');
  return isUtf8(bytes) ? bytes.toString('utf8') : undefined;
}

/** Whether a text is damaged UTF-8, with more valid than invalid characters. `isDouble` ignores two-byte ones, which may be chance. */
function isDamagedUtf8(text: string, isDouble = false): boolean {
  const whole = text.match(isDouble ? /[^\0-\u07ff\ufffd]/gu : /[^\0-\x7f\ufffd]/gu)?.length ?? 0;
  return whole > text.split('\ufffd').length - 1;
}

/** Whether a text has UTF-8 characters of at most two bytes. Chinese, Japanese or Korean in another encoding can look like that by chance. */
function isShortUtf8(text: string): boolean {
  return /[^\0-\x7f]/.test(text) && !/[\u0800-\uffff]/.test(text);
}

/** The end of the last complete UTF-8 character at or before a byte offset. */
function characterEnd(bytes: Buffer, place: number): number {
  let end = place;
  while (end > place - 4 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end--;
  return end;
}
