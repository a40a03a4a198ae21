import type {Style} from '../terminal/style.ts';
import {displayWidth} from '../terminal/width.ts';

/** A key and what it does here. */
export type KeyHint = {
  readonly key: string;
  readonly label: string;
  /** Shown, but greyed: it does nothing now. */
  readonly disabled?: boolean;
  /** Stays when there is no room for all, as `?` does. */
  readonly keep?: boolean;
};

/** The keys that work here as one row, at most `width` wide. What does not fit goes, the last first, never half of one. */
export function keyBar(hints: readonly KeyHint[], width: number, style: Style): string {
  const shown = [...hints];
  let needed = shown.reduce((sum, hint) => sum + hintWidth(hint), -gap.length);
  while (needed > width && shown.length > 0) {
    // -1, where all are to be kept, is the last one.
    const index = shown.findLastIndex(hint => hint.keep !== true);
    for (const dropped of shown.splice(index, 1)) needed -= hintWidth(dropped);
  }
  return shown
    .map(({key, label, disabled}) => (disabled === true ? style.dim(`${key} ${label}`) : `${style.bold(key)} ${label}`))
    .join(gap);
}

const gap = '  ';

function hintWidth({key, label}: KeyHint): number {
  return displayWidth(`${key} ${label}${gap}`);
}
