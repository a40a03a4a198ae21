import {safeLine} from '../text/safe-line.ts';
import type {Tones} from './style.ts';
import {displayWidth} from './width.ts';

/** A piece of text and its tone (its style). The text may be untrusted, because it is sanitized when it is drawn. */
export type Span = {readonly text: string; readonly tone?: Tones};

/** The number of columns that an external text takes after it is sanitized. */
export function textWidth(text: string): number {
  return displayWidth(safeLine(text));
}

export function spansWidth(spans: readonly Span[]): number {
  return spans.reduce((sum, {text}) => sum + textWidth(text), 0);
}

/** The width of the widest text, within the limits. */
export function widestOf(texts: readonly string[], least = 0, most = Number.POSITIVE_INFINITY): number {
  return Math.min(
    most,
    texts.reduce((width, text) => Math.max(width, textWidth(text)), least),
  );
}
