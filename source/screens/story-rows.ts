import type {StoryItem} from '../console/incident/story-items.ts';
import type {Failover} from '../triage/story/failover-reason.ts';
import {failoverWords} from '../triage/triage-text.ts';
import type {Appearance} from './appearance.ts';
import {packed, painted, paragraph, type Row, rowWidth, spread} from './row.ts';

/** From this width on, who tells it stands at the end of each line. */
const wide = 100;

/** How the story looks: when, and what happened; a change of the primary summed up in a block. `isDated`: with month and day. */
export function storyRows(
  item: StoryItem,
  {columns, isDated}: {columns: number; isDated: boolean},
  appearance: Appearance,
): readonly Row[] {
  const timeWidth = 1 + 'HH:MM:SS'.length + (isDated ? 'MM-DD '.length : 0);
  if (item.kind === 'failover') return failoverRows(item.failover, columns, timeWidth);
  const {at, until, times, text, tone, source} = item.line;
  const {day, timeOfDay} = appearance;
  const when = ` ${isDated ? `${day(at)} ` : ''}${timeOfDay(at)}`;
  const teller = columns >= wide ? [painted(` ${source} `, 'dim')] : [];
  const words = times === 1 ? text : `${text} (${times} times until ${timeOfDay(until)})`;
  const lines = paragraph(words, columns - timeWidth - 4 - rowWidth(teller));
  return lines.map((line, index): Row => {
    const start =
      index === 0
        ? [painted(when, 'dim'), tone === 'bad' ? painted(' ! ', 'bold', 'warning') : {text: '   '}]
        : [{text: ' '.repeat(timeWidth + 3)}];
    const row: Row = [...start, painted(line, ...(tone === 'bad' ? (['warning'] as const) : []))];
    return index === 0 && teller.length > 0 ? spread(row, teller, columns) : row;
  });
}

function failoverRows(failover: Failover, columns: number, timeWidth: number): readonly Row[] {
  const {title, reason, phases, loss} = failoverWords(failover);
  const edge = painted(`${' '.repeat(timeWidth)} │ `, 'dim');
  const room = columns - timeWidth - 4;
  const isOpen = failover.endedAt === null;
  const inDanger = isOpen || failover.dataLoss.possible === true;
  return [
    ...paragraph(title, room).map(
      (line): Row => [edge, painted(line, 'bold', ...(inDanger ? (['danger'] as const) : []))],
    ),
    ...[
      ...(reason === null ? [] : paragraph(reason, room)),
      ...packed(phases, ', ', room),
      ...paragraph(loss, room),
    ].map((text): Row => [edge, {text}]),
  ];
}
