import {safeLine} from '../text/safe-line.ts';
import {textWidth} from './span.ts';
import {displayWidth, truncate, withoutStyles, wrapText} from './width.ts';

/** A word that is longer than this may be cut, instead of being dropped completely. */
const longWord = 40;

/** Cuts a sanitized text after the last whole word that fits in `columns`, and adds an ellipsis. SGR sequences are kept. */
export function cutAtWord(text: string, columns: number, ellipsis = '…'): string {
  if (displayWidth(text) <= columns) return text;
  const cut = truncate(withoutStyles(text), columns, ellipsis);
  const kept = cut.endsWith(ellipsis) ? cut.slice(0, -ellipsis.length) : '';
  const end = kept.trimEnd().length < kept.length ? kept.length : kept.lastIndexOf(' ') + 1;
  if (end <= 1 || kept.length - end > longWord) return truncate(text, columns, ellipsis);
  const mark = ` ${ellipsis}`;
  return truncate(text, displayWidth(kept.slice(0, end).trimEnd() + mark), mark);
}

/** Sanitizes external text, and wraps it into lines of at most `columns`. The text is cut after `limit` lines. */
export function paragraph(text: string, columns: number, limit = Number.POSITIVE_INFINITY): readonly string[] {
  const width = Math.max(1, columns);
  const lines = wrapText(safeLine(text), width);
  if (lines.length <= limit) return lines;
  return limit <= 0 ? [] : [...lines.slice(0, limit - 1), cutAtWord(lines.slice(limit - 1).join(' '), width)];
}

/** Joins items into lines, with as many whole items on each line as fit. */
export function packed(items: readonly string[], separator: string, columns: number): readonly string[] {
  const lines: string[] = [];
  for (const item of items) {
    const last = lines.at(-1);
    const longer = `${last}${separator}${item}`;
    if (last !== undefined && textWidth(longer) <= columns) lines[lines.length - 1] = longer;
    else lines.push(item);
  }
  return lines.flatMap(line => paragraph(line, columns));
}
