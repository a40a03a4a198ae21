import type {Span} from '../terminal/span.ts';
import type {Tone} from '../terminal/style.ts';
import {displayWidth, fitTo, singleWidth, truncate, wrapText} from '../terminal/width.ts';
import {safeLine} from '../text/safe-line.ts';
import type {Appearance} from './appearance.ts';
import {toAscii} from './ascii.ts';

/** One row of a screen, as data: it becomes a string in `rowText` and nowhere else, so that nothing from outside reaches the terminal raw. */
export type Row = readonly Span[];

export function painted(text: string, ...tone: readonly Tone[]): Span {
  return {text, tone};
}

/** The same span with one more meaning. */
export function also(span: Span, ...tones: readonly Tone[]): Span {
  const before = span.tone === undefined ? [] : typeof span.tone === 'string' ? [span.tone] : span.tone;
  return {text: span.text, tone: [...before, ...tones]};
}

/** The row as a string of at most `columns`: cleaned, cut with an ellipsis, coloured. `cut`: where, for texts whose every character counts. */
export function rowText(row: Row, columns: number, appearance: Appearance, cut = cutAtWord): string {
  // Most rows are harmless and fit.
  const plain = row.reduce((text, span) => text + span.text, '');
  if (appearance.unicode && plain.length <= columns && singleWidth.test(plain))
    return row.reduce((text, span) => text + paint(span, appearance), '');
  const clean = row.map(span => ({...span, text: safeLine(span.text)}));
  const shown = appearance.unicode ? clean : clean.map(span => ({...span, text: toAscii(span.text)}));
  return cutRow(shown, columns, appearance.unicode ? '…' : '~', cut)
    .map(span => paint(span, appearance))
    .join('');
}

/** Columns that a row takes when nothing is cut. */
export function rowWidth(row: Row): number {
  return row.reduce((sum, {text}) => sum + (singleWidth.test(text) ? text.length : displayWidth(safeLine(text))), 0);
}

function paint({text, tone}: Span, {style}: Appearance): string {
  if (tone === undefined) return text;
  const tones = typeof tone === 'string' ? [tone] : tone;
  return tones.reduce((painted, name) => style[name](painted), text);
}

/** A text in exactly `columns`, cleaned before it is measured. */
export function cell(text: string, columns: number, align: 'left' | 'right' = 'left'): string {
  return fitTo(safeLine(text), columns, align);
}

/** Two rows in one: `left` from the left edge, `right` up to the right one. When both do not fit, `left` is cut. */
export function spread(left: Row, right: Row, columns: number): Row {
  const rightWidth = rowWidth(right);
  const room = Math.max(0, columns - rightWidth - (right.length === 0 ? 0 : 1));
  const kept = cutRow(left, room);
  return [...kept, {text: ' '.repeat(Math.max(0, columns - rowWidth(kept) - rightWidth))}, ...right];
}

/** The first `columns` of a row, ending in an ellipsis when something was cut. */
export function cutRow(row: Row, columns: number, ellipsis = '…', cut = cutAtWord): Row {
  if (rowWidth(row) <= columns) return row;
  const kept: Span[] = [];
  let room = columns;
  for (const span of row) {
    if (room <= 0) break;
    const clean = safeLine(span.text);
    const fits = displayWidth(clean) < room;
    // The blank makes a text that would just fit give way to the ellipsis: something follows it.
    const text = fits ? clean : cut(`${clean} `, room, ellipsis);
    kept.push({...span, text});
    room -= displayWidth(text);
    if (!fits) break;
  }
  return kept;
}

/** Words longer than this are cut themselves. */
const longWord = 40;

/** The first whole words of a cleaned text in at most `columns`, with an ellipsis for the others. */
export function cutAtWord(text: string, columns: number, ellipsis = '…'): string {
  const cut = truncate(text, columns, ellipsis);
  if (cut === text || !cut.endsWith(ellipsis)) return cut;
  const kept = cut.slice(0, -ellipsis.length);
  const end = kept.trimEnd().length < kept.length ? kept.length : kept.lastIndexOf(' ') + 1;
  return end > 1 && kept.length - end <= longWord ? `${kept.slice(0, end).trimEnd()} ${ellipsis}` : cut;
}

/** Cleaned text in lines of at most `columns`, each after the same indentation; at most `limit` lines, the last one cut. */
export function paragraph(
  text: string,
  columns: number,
  indent = '',
  limit = Number.POSITIVE_INFINITY,
): readonly string[] {
  const width = Math.max(1, columns - displayWidth(indent));
  const lines = wrapText(safeLine(text), width);
  if (lines.length <= limit) return lines.map(line => indent + line);
  const kept = lines.slice(0, Math.max(0, limit - 1));
  const rest = lines.slice(Math.max(0, limit - 1)).join(' ');
  return limit <= 0 ? [] : [...kept, cutAtWord(rest, width)].map(line => indent + line);
}

/** Words that stay whole, as many on each line as fit. */
export function packed(items: readonly string[], separator: string, columns: number): readonly string[] {
  const lines: string[] = [];
  for (const item of items) {
    const last = lines.at(-1);
    const longer = `${last}${separator}${item}`;
    if (last !== undefined && displayWidth(safeLine(longer)) <= columns) lines[lines.length - 1] = longer;
    else lines.push(item);
  }
  return lines.flatMap(line => paragraph(line, columns));
}

/** The part of a list that a window of `height` rows shows, scrolled down by `scroll` or as far as there is something. */
export function visibleRows(
  rows: readonly Row[],
  height: number,
  scroll: number,
): {rows: readonly Row[]; scroll: number; limit: number} {
  const limit = Math.max(0, rows.length - height);
  const at = Math.max(0, Math.min(scroll, limit));
  return {rows: rows.slice(at, at + height), scroll: at, limit};
}

export const blankRow: Row = [];
