import {displayWidth, truncate, truncateStart} from '../terminal/width.ts';
import {safeLine} from '../text/safe-line.ts';

/** A name in at most `columns`. A long one loses its middle: what tells names apart mostly stands at the end. */
export function shortName(name: string, columns: number): string {
  const clean = safeLine(name);
  if (displayWidth(clean) <= columns) return clean;
  const start = Math.floor(columns / 2);
  return `${truncate(clean, start)}${truncateStart(clean, columns - start, '')}`;
}
