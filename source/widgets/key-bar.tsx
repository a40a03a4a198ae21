import {Box} from 'ink';
import type {ReactNode} from 'react';
import {textWidth} from '../terminal/span.ts';
import {useColumns} from './area.tsx';
import {Phrase} from './label.tsx';

/** A key and what it does here. */
export type KeyHint = {
  readonly key: string;
  readonly label: string;
  /** It is dim, because it does nothing now. */
  readonly disabled?: boolean;
  /** When not all fit, those with the lowest weight go first, and of these the last one. Default: 0. */
  readonly weight?: number;
};

const gap = 2;

/** The keys that work here, in one row. A key that does not fit goes whole. */
export function KeyBar({hints}: {hints: readonly KeyHint[]}): ReactNode {
  return (
    <Box height={1} flexShrink={0} columnGap={gap} aria-role="toolbar">
      {fitting(hints, useColumns()).map(({key, label, disabled = false}) => (
        <Phrase
          key={`${key} ${label}`}
          spans={[
            {text: key, tone: disabled ? 'dim' : 'bold'},
            {text: ` ${label}`, tone: disabled && 'dim'},
          ]}
        />
      ))}
    </Box>
  );
}

function fitting(hints: readonly KeyHint[], columns: number): readonly KeyHint[] {
  const kept = hints.toSorted((one, other) => (other.weight ?? 0) - (one.weight ?? 0));
  while (kept.reduce((sum, {key, label}) => sum + textWidth(`${key} ${label}`) + gap, -gap) > columns) kept.pop();
  return hints.filter(hint => kept.includes(hint));
}
