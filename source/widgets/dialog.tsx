import {Box, Text} from 'ink';
import type {ReactNode} from 'react';
import {cutAtWord} from '../terminal/paragraph.ts';
import type {Tones} from '../terminal/style.ts';
import {safeLine} from '../text/safe-line.ts';
import {Area, useColumns, useRows} from './area.tsx';
import {useBorder} from './border.tsx';
import {Label} from './label.tsx';

/** Full-width rows that cover whatever was drawn before them. */
export function Overlay({top, rows, children}: {top: number; rows: number; children: ReactNode}): ReactNode {
  const width = useColumns();
  if (rows <= 0) return null;
  return (
    <Box position="absolute" top={top}>
      <Box position="absolute" aria-hidden>
        <Text>{Array.from({length: rows}, () => ' '.repeat(width)).join('\n')}</Text>
      </Box>
      <Area rows={rows}>{children}</Area>
    </Box>
  );
}

type DialogProps = {
  title: string;
  /** The hint for the keys that answer the dialog. It is drawn in the bottom border. */
  keys: string;
  /** The size of the content. The dialog is cut to its `Area`. */
  columns: number;
  rows: number;
  tone?: Tones;
  children: ReactNode;
};

/** A dialog box that is drawn over the screen, a little above its middle. */
export function Dialog({title, keys, columns, rows, tone, children}: DialogProps): ReactNode {
  const window = {columns: useColumns(), rows: useRows()};
  const [width, height] = [Math.min(columns + 4, window.columns), Math.min(rows + 2, window.rows)];
  const border = useBorder(tone);
  const inEdge = (text: string) => ` ${cutAtWord(safeLine(text), width - 6)} `;
  return (
    <Overlay top={Math.floor((window.rows - height) / 3)} rows={height}>
      <Box
        flexDirection="column"
        borderStyle={border}
        paddingX={1}
        width={width}
        height={height}
        marginLeft={Math.floor((window.columns - width) / 2)}
      >
        <Box position="absolute" left={1} top={-1}>
          <Label tone={[tone, 'bold']}>{inEdge(title)}</Label>
        </Box>
        <Area columns={width - 4} rows={height - 2}>
          {children}
        </Area>
        <Box position="absolute" left={1} top={height - 2}>
          <Label tone={tone}>{inEdge(keys)}</Label>
        </Box>
      </Box>
    </Overlay>
  );
}
