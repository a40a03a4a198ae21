import type {ReactNode} from 'react';
import {bootstrapConfirmation} from '../../console/bootstrap/bootstrap-keys.ts';
import {type BootstrapPage, type BootstrapQuestion, refusalOf} from '../../console/bootstrap/bootstrap-state.ts';
import {paragraph} from '../../terminal/paragraph.ts';
import type {Tones} from '../../terminal/style.ts';
import {Area, Stack, useColumns, useRows} from '../../widgets/area.tsx';
import {Line} from '../../widgets/label.tsx';
import {Hanging, Lines, Paragraph} from '../../widgets/paragraph.tsx';
import {ConfirmField} from '../action/confirmation.tsx';
import {useConsole} from '../hooks.tsx';

const leastColumns = 60;

/** The layouts of a bootstrap plan, from the most detailed to the most compact. All show the steps, the problems and the input field. */
const forms = [
  {gap: 1, matrix: 'full'},
  {gap: 1, matrix: 'short'},
  {gap: 0, matrix: 'short'},
  // The most compact layout has no table of checks, and joins the steps into one paragraph.
  {gap: 0, matrix: undefined},
] as const;

type PlanLayout = {
  gap: number;
  matrix: readonly string[];
  wrong: readonly {left: number; tone: Tones; lines: readonly string[]}[];
  steps: readonly {mark: string; lines: readonly string[]}[];
  /** The height in rows, including the gap above the input field. */
  height: number;
};

/** Whether the whole bootstrap plan fits in the window. The user can confirm it only then. */
export function bootstrapFits(page: BootstrapPage, {columns, rows}: {columns: number; rows: number}): boolean {
  return columns >= leastColumns && forms.some(form => layOut(page, columns, form).height + 1 <= rows);
}

/** Shows the host checks, the steps of a bootstrap, and the confirmation field or the reason why it cannot start. */
export function PlanConfirmation({question}: {question: BootstrapQuestion}): ReactNode {
  const [columns, rows] = [useColumns(), useRows()];
  const refusal = useConsole(state => refusalOf(question, state.snapshot));
  const expected = useConsole(state => bootstrapConfirmation(state.snapshot.cluster));
  const refused = refusal === undefined ? undefined : paragraph(refusal, columns - 2);
  const room = rows - (refused?.length ?? 1);
  const fitting = forms.map(form => layOut(question, columns, form)).find(({height}) => height <= room);
  if (refused === undefined && (fitting === undefined || !bootstrapFits(question, {columns, rows})))
    return (
      <Paragraph left={1} right={1} limit={rows} tone="warning">
        This window is too small to show the whole plan, and nothing can be confirmed here: make it larger, or run `pgaf
        bootstrap`.
      </Paragraph>
    );
  return (
    <>
      <Area rows={fitting?.height ?? room - 1}>
        <Plan {...(fitting ?? layOut(question, columns, forms[2]))} />
      </Area>
      <Stack left={1}>
        {fitting === undefined && room > 0 && <Line tone="dim">… tab shows all of it</Line>}
        {refused === undefined ? (
          <ConfirmField expected={expected} typed={question.typed} idle={question.armed ? '' : '(read it first)'} />
        ) : (
          <Lines lines={refused} tone="bold" />
        )}
      </Stack>
    </>
  );
}

function Plan({gap, matrix, wrong, steps}: PlanLayout): ReactNode {
  return (
    <>
      <Lines lines={matrix} left={1} />
      {wrong.map((problem, position) => (
        <Lines key={position} {...problem} />
      ))}
      <Stack top={gap}>
        {steps.map(({mark, lines}, position) => (
          <Hanging key={position} lead={mark} leadTone="dim" width={mark.length}>
            <Lines lines={lines} />
          </Hanging>
        ))}
      </Stack>
    </>
  );
}

function layOut(page: BootstrapPage, columns: number, form: (typeof forms)[number]): PlanLayout {
  const step = (mark: string, sentence: string) => ({mark, lines: paragraph(sentence, columns - mark.length - 1)});
  const matrix = form.matrix === undefined ? [] : page.matrix[form.matrix];
  // A problem line gets the colour of its mark. Its remedy is indented below it.
  const wrong = page.wrong.map(line => {
    const left = line.startsWith(' ') ? 3 : 1;
    const tone: Tones = line.startsWith('✖') ? 'danger' : line.startsWith('!') && 'warning';
    return {left, tone, lines: paragraph(line.trim(), columns - 1 - left)};
  });
  const steps = [
    ...(form.matrix === undefined
      ? [step(' ', page.sentences.join(' '))]
      : page.sentences.map((sentence, index) => step(`${String(index + 1).padStart(3)}. `, sentence))),
    ...page.later.map(sentence => step('  -  ', sentence)),
  ];
  const height = matrix.length + [...wrong, ...steps].flatMap(({lines}) => lines).length + 2 * form.gap;
  return {gap: form.gap, matrix, wrong, steps, height};
}
