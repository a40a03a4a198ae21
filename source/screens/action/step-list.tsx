import type {ReactNode} from 'react';
import {type ActionRun, joinedSteps, type StepRun} from '../../actions/run/action-run.ts';
import type {Span} from '../../terminal/span.ts';
import {Tail, useRows} from '../../widgets/area.tsx';
import {Line} from '../../widgets/label.tsx';
import {Hanging, Paragraph} from '../../widgets/paragraph.tsx';

const marks: Readonly<Record<StepRun['state'], Span>> = {
  waiting: {text: ' '},
  running: {text: '▶', tone: 'warning'},
  watching: {text: '▶', tone: 'warning'},
  succeeded: {text: '✔', tone: 'dim'},
  skipped: {text: '✔', tone: 'dim'},
  failed: {text: '✖', tone: 'danger'},
  unknown: {text: '!', tone: 'warning'},
};

/** The progress of a long plan: the steps that have begun, and below the newest one what it does or has printed. */
export function StepList({run}: {run: ActionRun}): ReactNode {
  const rows = useRows();
  const begun = joinedSteps(run.steps)
    .filter(({state}) => state !== 'waiting')
    .slice(-rows);
  const newest = begun.at(-1);
  const isOver = newest?.state === 'succeeded' || newest?.state === 'skipped';
  const below =
    newest === undefined || isOver
      ? []
      : [...newest.output.filter(line => line.trim() !== ''), newest.note?.text ?? ''];
  return (
    <Tail>
      {begun.map(({state, title, host}, position) => (
        <Hanging key={position} lead={marks[state].text} leadTone={marks[state].tone} left={1} right={1} width={2}>
          <Line tone={state === 'succeeded' && 'dim'}>{title ?? host}</Line>
        </Hanging>
      ))}
      {below
        .filter(line => line !== '')
        .slice(-Math.max(1, Math.floor(rows / 2)))
        .map((line, position) => (
          <Hanging key={`below ${position}`} lead="│" leadTone="dim" left={1} right={1} width={2}>
            <Paragraph limit={2}>{line}</Paragraph>
          </Hanging>
        ))}
    </Tail>
  );
}
