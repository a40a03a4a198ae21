import {Box} from 'ink';
import type {ReactNode} from 'react';
import {paragraph} from '../terminal/paragraph.ts';
import type {Tones} from '../terminal/style.ts';
import {Stack, useColumns} from './area.tsx';
import {Line} from './label.tsx';

type TextProps = {tone?: Tones; left?: number; right?: number};

/** A text in as many rows as it needs. After `limit` rows the last one is cut. */
export function Paragraph({limit, children, ...look}: TextProps & {limit?: number; children: string}): ReactNode {
  const columns = useColumns() - (look.left ?? 0) - (look.right ?? 0);
  return <Lines lines={paragraph(children, columns, limit)} {...look} />;
}

/** A text that a pure function has wrapped already, because it had to know the height. */
export function Lines({lines, ...look}: TextProps & {lines: readonly string[]}): ReactNode {
  return lines.map((line, position) => (
    <Line key={position} {...look}>
      {line}
    </Line>
  ));
}

type HangingProps = {
  /** A mark, a key or a name: what a `Line` takes. */
  lead: ReactNode;
  leadTone?: Tones;
  /** Where the lead begins, and how many columns it has. */
  left?: number;
  width: number;
  right?: number;
  children: ReactNode;
};

/** A lead, and beside it children that continue in their own column. */
export function Hanging({lead, leadTone, left = 0, width, right = 0, children}: HangingProps): ReactNode {
  const rest = useColumns() - left - width - right;
  return (
    <Box flexShrink={0}>
      <Line tone={leadTone} left={left} columns={width} cutsWords>
        {lead}
      </Line>
      <Stack columns={rest}>{children}</Stack>
    </Box>
  );
}

type SectionProps = {title: string; top?: number; bottom?: number; children?: ReactNode};

/** A dim heading, and what stands below it. */
export function Section({title, top = 0, bottom = 0, children}: SectionProps): ReactNode {
  return (
    <Stack top={top} bottom={bottom}>
      <Line tone="dim" left={1}>
        {title}
      </Line>
      {children}
    </Stack>
  );
}
