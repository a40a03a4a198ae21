import {constants, gunzipSync} from 'node:zlib';
import type {Level} from '../cluster/assessment.ts';
import {levelOfLine, timeOfLine} from './recording.ts';

/** Where a line of a recording is, with the facts that choose and sort lines. The text stays packed, because it is forty times as large. */
export type StoredLine = {at: number; level: Level | undefined; part: Buffer; start: number; end: number};

/** How many unpacked parts are kept. The lines of consoles that wrote at the same time alternate between parts. */
const keptParts = 8;
/** The time and the level are within this many bytes of the start of a line. */
const headBytes = 80;
const [lineFeed, carriageReturn] = [0x0a, 0x0d];
const lost = {plain: Buffer.alloc(0), isWhole: false};
const byteOrderMark = Buffer.from('\ufeff');

/** Finds the lines of a recording in the bytes of a file. `isWhole` is false if a part is damaged. */
export function storedLines(bytes: Buffer): {lines: readonly StoredLine[]; isWhole: boolean} {
  const isPacked = isCompressed(bytes) || bytes.includes(partMark);
  const lines: StoredLine[] = [];
  let isWhole = true;
  for (const part of isPacked ? partsOf(bytes) : [bytes]) {
    const unpacked = isPacked && !isCompressed(part) ? lost : unpack(part);
    const {plain} = unpacked;
    isWhole &&= unpacked.isWhole;
    for (let start = plain.subarray(0, 3).equals(byteOrderMark) ? 3 : 0; start < plain.length;) {
      const next = plain.indexOf(lineFeed, start);
      const end = next === -1 ? plain.length : next;
      if (end > start && plain.subarray(start, end).includes('"format"')) {
        const head = plain.toString('latin1', start, Math.min(end, start + headBytes));
        lines.push({at: timeOfLine(head) ?? 0, level: levelOfLine(head), part, start, end});
      }
      start = end + 1;
    }
  }
  return {lines, isWhole};
}

/** Returns a function that gives the text of a line. It unpacks each part only once while lines are read in their order. */
export function lineReader(): (line: StoredLine) => string {
  const kept = new Map<Buffer, Buffer>();
  return ({part, start, end}) => {
    const plain = kept.get(part) ?? unpack(part).plain;
    kept.delete(part);
    kept.set(part, plain);
    const [oldest] = kept.keys();
    if (kept.size > keptParts && oldest !== undefined) kept.delete(oldest);
    return plain.toString('utf8', start, end);
  };
}

function isCompressed([first, second]: Buffer): boolean {
  return first === 0x1f && second === 0x8b;
}

/** The first bytes of every gzip member that `packLines` writes. */
const partMark = Buffer.from('1f8b080000000000', 'hex');

export function partsOf(bytes: Buffer): readonly Buffer[] {
  const parts: Buffer[] = [];
  for (let from = 0; from < bytes.length;) {
    const next = bytes.indexOf(partMark, from + 1);
    const end = next === -1 ? bytes.length : next;
    parts.push(bytes.subarray(from, end));
    from = end;
  }
  return parts;
}

/** Unpacks as much of a part as possible. It checks the length itself, because zlib ignores the zero bytes that a power cut leaves. */
function unpack(part: Buffer): {plain: Buffer; isWhole: boolean} {
  if (!isCompressed(part)) return {plain: withLineFeeds(part), isWhole: true};
  try {
    const plain = gunzipSync(part, {finishFlush: constants.Z_SYNC_FLUSH, chunkSize: 256 * 1024});
    return {plain: withLineFeeds(plain), isWhole: part.readUInt32LE(part.length - 4) === plain.length};
  } catch {
    return lost;
  }
}

/** Turns the other bytes that end a line into line feeds, in place: a carriage return, and the padding of a tarball. */
function withLineFeeds(plain: Buffer): Buffer {
  for (const byte of plain.toString('latin1', 257, 262) === 'ustar' ? [carriageReturn, 0] : [carriageReturn])
    for (let at = plain.indexOf(byte); at !== -1; at = plain.indexOf(byte, at + 1)) plain[at] = lineFeed;
  return plain;
}
