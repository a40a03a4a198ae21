import {Box} from 'ink';
import type {ReactNode} from 'react';
import {Line} from './label.tsx';

/** The bar characters, from the lowest to the highest. */
export const bars: readonly string[] = [...'▁▂▃▄▅▆▇█'];

type SparklineProps = {
  /** The values, newest last. null means unknown, and is drawn as a blank so that it never looks like a low bar. */
  values: ReadonlyArray<number | null>;
  columns: number;
  /** The value of a full-height bar, unless a visible value is larger. It keeps noise from looking like peaks. */
  ceiling?: number;
};

/** Draws values as a row of bars, with the newest at the right. It is hidden from screen readers. */
export function Sparkline({values, columns, ceiling = 0}: SparklineProps): ReactNode {
  const shown = columns <= 0 ? [] : values.slice(-columns);
  const highest = shown.reduce<number>((most, value) => Math.max(most, value ?? 0), ceiling);
  return (
    <Box flexShrink={0} aria-hidden>
      <Line columns={columns} align="right">
        {shown.map(value => bar(value, highest)).join('')}
      </Line>
    </Box>
  );
}

function bar(value: number | null, highest: number): string {
  if (value === null || !Number.isFinite(value)) return ' ';
  // Round up, so that any value above zero looks different from zero.
  const level = value <= 0 || highest <= 0 ? 0 : Math.ceil((value / highest) * (bars.length - 1));
  return bars[Math.min(bars.length - 1, level)] ?? ' ';
}
