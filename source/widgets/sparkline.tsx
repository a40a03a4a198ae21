import {Box} from 'ink';
import type {ReactNode} from 'react';
import {Line} from './label.tsx';

/** From the lowest to the highest. */
export const bars: readonly string[] = [...'▁▂▃▄▅▆▇█'];

type SparklineProps = {
  /** The newest last. null is unknown: it stays blank, and never looks like a low bar. */
  values: ReadonlyArray<number | null>;
  columns: number;
  /** The value of the highest bar, unless a larger one shows. It keeps noise from looking like peaks. */
  ceiling?: number;
};

/** Values as a row of bars, the newest at the right. A screen reader does not get it. */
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
  // Whatever is more than zero stands out from zero, however small.
  const level = value <= 0 || highest <= 0 ? 0 : Math.ceil((value / highest) * (bars.length - 1));
  return bars[Math.min(bars.length - 1, level)] ?? ' ';
}
