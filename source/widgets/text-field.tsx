import {Box} from 'ink';
import type {ReactNode} from 'react';
import {type Span, spansWidth} from '../terminal/span.ts';
import type {Tones} from '../terminal/style.ts';
import {truncateStart} from '../terminal/width.ts';
import {safeLine} from '../text/safe-line.ts';
import {useColumns} from './area.tsx';
import {Label, Line, Phrase} from './label.tsx';

type TextFieldProps = {
  /** What stands before the typed text. */
  prompt: readonly Span[];
  value: string;
  tone?: Tones;
  /** Follows the cursor, as far as there is room. */
  note?: Span | undefined;
  /** Stands at the right edge while there is room. */
  help?: string;
};

/** A line that is being typed. Its end and the cursor always show. The store has the text, and the bindings change it. */
export function TextField({prompt, value, tone, note, help = ''}: TextFieldProps): ReactNode {
  const columns = useColumns();
  const shown = truncateStart(safeLine(value), Math.max(1, columns - spansWidth(prompt) - 2), '');
  const isRoomy = spansWidth([...prompt, {text: shown}, {text: help}]) + 3 <= columns;
  return (
    <Box flexShrink={0} aria-role="textbox">
      <Line aside={isRoomy ? help : ''}>
        <Phrase spans={prompt} />
        <Label tone={tone}>{shown}</Label>
        <Label tone="inverse"> </Label>
        {note !== undefined && <Phrase spans={[note]} />}
      </Line>
    </Box>
  );
}
