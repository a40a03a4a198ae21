import stringWidth from 'string-width';
import {graphemes} from './graphemes.ts';

/** Columns that a text takes in a terminal. Wide characters count two, combining marks and SGR sequences nothing. */
export function displayWidth(text: string): number {
  const plain = withoutStyles(text);
  return singleWidth.test(plain) ? plain.length : stringWidth(plain);
}

/** The text without its SGR sequences. */
export function withoutStyles(text: string): string {
  return text.includes('\u001B') ? text.replace(/\u001B\[[\d;:]*m/g, '') : text;
}

/**
 * Shortens a text to at most `columns`, ending in `ellipsis` when something was cut. SGR sequences are kept, and so is
 * everything after the cut that only closes a style.
 */
export function truncate(text: string, columns: number, ellipsis = '…'): string {
  if (columns <= 0) return '';
  if (singleWidth.test(text)) {
    if (text.length <= columns) return text;
    return displayWidth(ellipsis) > columns
      ? text.slice(0, columns)
      : text.slice(0, columns - displayWidth(ellipsis)) + ellipsis;
  }
  if (displayWidth(text) <= columns) return text;
  const mark = displayWidth(ellipsis) > columns ? '' : ellipsis;
  return cut(text, columns - displayWidth(mark), mark);
}

/** Shortens a text by cutting off its start, which suits a path or a command line. The text must not contain SGR sequences. */
export function truncateStart(text: string, columns: number, ellipsis = '…'): string {
  if (columns <= 0) return '';
  if (displayWidth(text) <= columns) return text;
  const mark = displayWidth(ellipsis) > columns ? '' : ellipsis;
  const clusters = Array.from(graphemes(text), ({segment}) => segment);
  let space = columns - displayWidth(mark);
  let start = clusters.length;
  while (start > 0) {
    const width = displayWidth(clusters[start - 1] ?? '');
    if (width > space) break;
    space -= width;
    start--;
  }
  return mark + clusters.slice(start).join('');
}

/** Pads a text with spaces on the right. A wider text stays unchanged. */
export function padEnd(text: string, columns: number): string {
  return text + ' '.repeat(Math.max(0, columns - displayWidth(text)));
}

/** Pads a text with spaces on the left. A wider text stays unchanged. */
export function padStart(text: string, columns: number): string {
  return ' '.repeat(Math.max(0, columns - displayWidth(text))) + text;
}

/** Cuts or pads a text to exactly `columns`, aligned to the left or to the right. */
export function fitTo(text: string, columns: number, align: 'left' | 'right' = 'left', ellipsis = '…'): string {
  const short = truncate(text, columns, ellipsis);
  return align === 'left' ? padEnd(short, columns) : padStart(short, columns);
}

/** Breaks a text without SGR sequences into rows of at most `columns`, at blanks where there are any. Never returns an empty list. */
export function wrapText(text: string, columns: number): readonly string[] {
  return displayWidth(text) <= columns ? [text] : wordRows(text, columns).map(row => row.trimEnd());
}

/** Wraps a text that follows `lead`, such as a dash or a number. Further rows are indented by the width of `lead`. */
export function wrapAfter(lead: string, text: string, columns: number): readonly string[] {
  const width = displayWidth(lead);
  return wrapText(text, columns - width).map((row, index) => (index === 0 ? lead : ' '.repeat(width)) + row);
}

/** The rows of `wrapText` with their trailing blanks, which may exceed the width. Joining them gives the text. */
export function wordRows(text: string, columns: number): readonly string[] {
  if (columns <= 0 || displayWidth(text) <= columns) return [text];
  const rows: string[] = [];
  let row = '';
  let width = 0;
  for (const word of text.split(/(?<= )/)) {
    for (const piece of displayWidth(word.trimEnd()) > columns ? hardRows(word, columns) : [word]) {
      if (row !== '' && piece !== ' ' && width + displayWidth(piece.trimEnd()) > columns) {
        rows.push(row);
        row = '';
        width = 0;
      }
      row += piece;
      width += displayWidth(piece);
    }
  }
  return [...rows, row];
}

/** Cuts a text without SGR sequences into rows of at most `columns`, even inside words. */
export function hardRows(text: string, columns: number): string[] {
  if (columns <= 0) return [text];
  const rows: string[] = [];
  if (plainAscii.test(text)) {
    for (let start = 0; start < text.length; start += columns) rows.push(text.slice(start, start + columns));
    return rows.length === 0 ? [''] : rows;
  }
  let row = '';
  let width = 0;
  for (const {segment} of graphemes(text)) {
    const segmentWidth = displayWidth(segment);
    if (width + segmentWidth > columns && row !== '') {
      rows.push(row);
      row = '';
      width = 0;
    }
    row += segment;
    width += segmentWidth;
  }
  rows.push(row);
  return rows;
}

const plainAscii = /^[\u0020-\u007E]*$/;
/** Matches text in which every character takes one column: ASCII, Latin, punctuation, arrows, boxes, blocks and check marks. Most texts match. */
export const singleWidth =
  /^[\u0020-\u007e\u00a0-\u00ac\u00ae-\u02ff\u2010-\u2027\u2190-\u21ff\u2500-\u25fc\u2713-\u2718]*$/;
const sgr = /(\u001B\[[\d;:]*m)/;
function cut(text: string, columns: number, mark: string): string {
  let result = '';
  let space = columns;
  let full = false;
  for (const part of text.split(sgr)) {
    if (part.startsWith('\u001B')) {
      if (!full || isClosing(part)) result += part;
      continue;
    }
    if (full) continue;
    for (const {segment} of graphemes(part)) {
      const width = displayWidth(segment);
      if (width > space) {
        full = true;
        result += mark;
        break;
      }
      result += segment;
      space -= width;
    }
  }
  return result;
}

function isClosing(sequence: string): boolean {
  return /^\u001B\[(0|2[2-9]|39|49)?m$/.test(sequence);
}
