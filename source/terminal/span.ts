import {safeLine} from '../text/safe-line.ts';
import type {Tones} from './style.ts';
import {displayWidth} from './width.ts';

/** A piece of text and its tone, as data. It may hold text from outside, which is made safe when it is drawn. */
export type Span = {readonly text: string; readonly tone?: Tones};

/** Columns that a text from outside takes once it is safe to draw. */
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
