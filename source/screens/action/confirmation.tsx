import {Box} from 'ink';
import type {ReactNode} from 'react';
import type {Check} from '../../actions/action.ts';
import type {ActionRun} from '../../actions/run/action-run.ts';
import {textWidth} from '../../terminal/span.ts';
import type {Tones} from '../../terminal/style.ts';
import {Stack, useColumns} from '../../widgets/area.tsx';
import {Label, Line} from '../../widgets/label.tsx';
import {Hanging, Lines} from '../../widgets/paragraph.tsx';
import {TextField} from '../../widgets/text-field.tsx';
import type {CheckLayout, CommandLayout, ConfirmationLayout} from './confirmation-layout.ts';

type ConfirmationProps = {run: ActionRun; layout: ConfirmationLayout; expected: string};

/** The confirmation of an action: its effect, its commands, its checks, and the input field. */
export function Confirmation({
  run,
  layout: {gap, meaning, commands, checks, refusal},
  expected,
}: ConfirmationProps): ReactNode {
  const {title, kind} = run.action;
  const {change} = run.plan;
  const hasHelp = textWidth(` ${title}  ${kind.help}`) <= useColumns();
  return (
    <Stack left={1}>
      <Line>
        <Label tone="bold">{title}</Label>
        {hasHelp ? `  ${kind.help}` : ''}
      </Line>
      {change !== undefined && (
        <Line>
          {`${change.what}: ${change.from} → `}
          <Label tone="bold">{change.to}</Label>
        </Line>
      )}
      <Stack top={gap}>
        {meaning.flatMap((lines, sentence) =>
          lines.map((line, row) => (
            <Line key={`${sentence} ${row}`} left={row === 0 ? 0 : 2}>
              {line}
            </Line>
          )),
        )}
      </Stack>
      <Stack top={gap}>
        {commands.length === 0 && <Line tone="warning">there is nothing to run</Line>}
        {commands.map((command, position) => (
          <Command key={position} {...command} />
        ))}
      </Stack>
      <Box flexDirection="column" marginY={gap} aria-role="list">
        {checks.map((check, position) => (
          <CheckItem key={position} {...check} />
        ))}
      </Box>
      {refusal === undefined ? (
        <ConfirmField
          expected={expected}
          typed={run.typed}
          idle={run.armed ? '(anything else cancels)' : '(read it first)'}
        />
      ) : (
        <Lines lines={refusal} tone={['danger', 'bold']} />
      )}
    </Stack>
  );
}

function Command({host, first, note, rest, indent}: CommandLayout): ReactNode {
  return (
    <>
      <Line>
        <Label tone="dim">{`${host} `}</Label>
        <Label tone="bold">{first}</Label>
        <Label tone="dim">{note}</Label>
      </Line>
      <Lines lines={rest} left={indent} tone="bold" />
    </>
  );
}

const checkStyles: Readonly<Record<Check['result'], {mark: string; word: string; tone: Tones}>> = {
  fail: {mark: '✖', word: 'failed', tone: ['danger', 'bold']},
  warn: {mark: '!', word: 'warning', tone: ['warning', 'bold']},
  pass: {mark: '✔', word: 'passed', tone: []},
};

function CheckItem({result, isCount, lines, evidence, remedy}: CheckLayout): ReactNode {
  const {mark, word, tone} = checkStyles[result];
  return (
    <Box flexDirection="column" aria-role="listitem" aria-label={`${word}: ${[...lines, ...remedy].join(' ')}`}>
      <Hanging lead={mark} leadTone={tone} width={2}>
        {evidence === '' ? (
          <Lines lines={lines} tone={isCount ? 'dim' : tone} />
        ) : (
          <Line>
            {lines.join(' ')}
            <Label tone="dim">{`  ${evidence}`}</Label>
          </Line>
        )}
        <Lines lines={remedy} left={2} />
      </Hanging>
    </Box>
  );
}

/** The field in which the user types the name that confirms an action or a bootstrap. The hint `idle` is shown until the first key. */
export function ConfirmField({expected, typed, idle}: {expected: string; typed: string; idle: string}): ReactNode {
  const isWrong = !expected.startsWith(typed);
  const prompt = [{text: 'Type '}, {text: expected, tone: 'bold'} as const, {text: ' and press enter to start it: '}];
  const note = `  ${isWrong ? 'does not match' : typed === '' ? idle : ''}`;
  const hasRoom = textWidth(`${prompt.map(({text}) => text).join('')}${typed} ${note}`) <= useColumns();
  return (
    <TextField
      prompt={prompt}
      value={typed}
      tone={isWrong ? 'warning' : 'bold'}
      note={hasRoom ? {text: note, tone: isWrong ? 'warning' : 'dim'} : undefined}
    />
  );
}
