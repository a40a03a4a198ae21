import {Box, type BoxProps} from 'ink';
import type {ReactNode} from 'react';
import {paint, type Tones} from '../terminal/style.ts';
import {drawable, useAppearance} from './appearance.ts';
import {Area} from './area.tsx';

/** The marks of a border, in a tone and in the characters that the terminal has. */
export function useBorder(tone: Tones): NonNullable<BoxProps['borderStyle']> {
  const appearance = useAppearance();
  const edge = (mark: string) => paint(drawable(mark, appearance), tone, appearance.style);
  return {
    topLeft: edge('┌'),
    top: edge('─'),
    topRight: edge('┐'),
    left: edge('│'),
    right: edge('│'),
    bottomLeft: edge('└'),
    bottom: edge('─'),
    bottomRight: edge('┘'),
  };
}

/** An area with a dim line at its left side, which takes one of its columns. */
export function SideArea({columns, rows, children}: {columns: number; rows: number; children: ReactNode}): ReactNode {
  return (
    <Box flexShrink={0} borderStyle={useBorder('dim')} borderTop={false} borderRight={false} borderBottom={false}>
      <Area columns={columns - 1} rows={rows}>
        {children}
      </Area>
    </Box>
  );
}
