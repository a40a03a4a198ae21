import {displayWidth, truncate, truncateStart} from '../terminal/width.ts';
import {safeLine} from '../text/safe-line.ts';

/** Shortens a name to `columns` by cutting out its middle, because similar names usually differ at the end. */
export function shortName(name: string, columns: number): string {
  const clean = safeLine(name);
  if (displayWidth(clean) <= columns) return clean;
  const start = Math.floor(columns / 2);
  return `${truncate(clean, start)}${truncateStart(clean, columns - start, '')}`;
}
