import type {Check, Step} from '../../actions/action.ts';
import {checkSentence} from '../../actions/checks/check.ts';
import {type ActionRun, mayRun} from '../../actions/run/action-run.ts';
import {paragraph} from '../../terminal/paragraph.ts';
import {textWidth} from '../../terminal/span.ts';
import {counted} from '../../text/words.ts';
import {shellLine} from '../command-line.ts';

/** The level of detail of a confirmation. The commands, the problems and the input field are always shown. */
type Detail = {
  hasGaps: boolean;
  meaning: number;
  passed: 'evidence' | 'titles' | 'sentence' | 'count';
  remedyRows: number;
  /** If set, a long command begins on the same row as its host, to save rows. */
  isDense?: true;
};

/** The levels of detail for a confirmation, from the most detailed to the most compact. */
const details: readonly Detail[] = [
  {hasGaps: true, meaning: 4, passed: 'evidence', remedyRows: 3},
  {hasGaps: true, meaning: 3, passed: 'titles', remedyRows: 3},
  {hasGaps: true, meaning: 3, passed: 'sentence', remedyRows: 3},
  // Drop the names of passed checks before the blank rows, because the gaps make the dialog easier to scan.
  {hasGaps: true, meaning: 3, passed: 'count', remedyRows: 3},
  {hasGaps: true, meaning: 2, passed: 'count', remedyRows: 2},
  {hasGaps: false, meaning: 3, passed: 'count', remedyRows: 3},
  {hasGaps: false, meaning: 2, passed: 'count', remedyRows: 2},
  {hasGaps: false, meaning: 1, passed: 'count', remedyRows: 1},
  {hasGaps: false, meaning: 1, passed: 'count', remedyRows: 0},
  {hasGaps: false, meaning: 1, passed: 'count', remedyRows: 0, isDense: true},
];

/** The layout of a command, which is never shortened. `first` is the part beside the host, and `rest` are the lines below. */
export type CommandLayout = {host: string; first: string; note: string; rest: readonly string[]; indent: number};

/** The layout of one check, or of the line that counts the passed checks. */
export type CheckLayout = {
  result: Check['result'];
  isCount: boolean;
  lines: readonly string[];
  evidence: string;
  remedy: readonly string[];
};

/** A confirmation with its texts wrapped, and the rows that it takes. */
export type ConfirmationLayout = {
  gap: number;
  meaning: readonly (readonly string[])[];
  commands: readonly CommandLayout[];
  checks: readonly CheckLayout[];
  /** The reason why the action is refused. It is shown instead of the input field. */
  refusal: readonly string[] | undefined;
  height: number;
};

/** In a smaller window nothing can be confirmed, because the dialog could not be read. */
export const smallestWindow = {columns: 60, rows: 16};

/** The most detailed layout of a confirmation that fits in `height` rows; the smallest one when none fits. */
export function fittingConfirmation(run: ActionRun, columns: number, height: number): ConfirmationLayout {
  const forms = details.map(detail => layOut(run, columns, detail));
  return (
    forms.find(form => form.height <= height) ?? forms.reduce((one, other) => (other.height < one.height ? other : one))
  );
}

function layOut(run: ActionRun, columns: number, detail: Detail): ConfirmationLayout {
  const {plan} = run;
  const gap = detail.hasGaps ? 1 : 0;
  const meaning = plan.meaning
    .slice(0, detail.meaning)
    .map(line => paragraph(line, columns - 4, detail.meaning === 1 ? 1 : 3));
  const commands = plan.steps.map(step => layOutCommand(step, columns, detail));
  const checks = layOutChecks(run.checks, columns, detail);
  const refusal = mayRun(run) ? undefined : paragraph(refusalWords(run.checks), columns - 2);
  const height = [
    plan.change === undefined ? 1 : 2,
    4 * gap,
    meaning.flat().length,
    Math.max(1, commands.flatMap(({first, rest}) => [first, ...rest]).length),
    checks.flatMap(({lines, remedy}) => [...lines, ...remedy]).length,
    refusal?.length ?? 1,
  ].reduce((sum, rows) => sum + rows);
  return {gap, meaning, commands, checks, refusal, height};
}

/** Lays out the command of a step. The step's title follows as a shell comment if there is room. */
function layOutCommand(step: Step, columns: number, {isDense}: Detail): CommandLayout {
  const [host, command] = [`on ${step.host}:`, shellLine(step.argv)];
  const fits = (text: string) => 1 + textWidth(`${host} ${text}`) <= columns;
  const noteAfter = (text: string) =>
    step.title !== undefined && fits(`${text}  # ${step.title}`) ? `  # ${step.title}` : '';
  if (fits(command)) return {host, first: command, note: noteAfter(command), rest: [], indent: 0};
  const [first = '', ...rest] = paragraph(`${host} ${command}`, columns - 2);
  if (isDense === true && first.startsWith(host))
    return {host, first: first.slice(host.length + 1), note: '', rest, indent: 0};
  return {host, first: '', note: noteAfter(''), rest: paragraph(command, columns - 4), indent: 2};
}

function layOutChecks(checks: readonly Check[], columns: number, detail: Detail): readonly CheckLayout[] {
  const wrong = checks
    .filter(({result}) => result !== 'pass')
    .map(check => ({
      ...{result: check.result, isCount: false, evidence: ''},
      lines: paragraph(checkSentence(check), columns - 4),
      remedy: check.remedy === undefined ? [] : paragraph(check.remedy, columns - 6, detail.remedyRows),
    }));
  const passed = checks.filter(({result}) => result === 'pass');
  const plain = {result: 'pass', isCount: false, evidence: '', remedy: []} as const;
  if (passed.length === 0) return wrong;
  if (detail.passed === 'evidence' || detail.passed === 'titles') {
    const each = passed.map(({title, evidence}) => ({
      ...plain,
      lines: paragraph(title, columns - 4, 1),
      evidence: detail.passed === 'evidence' ? evidence : '',
    }));
    return [...wrong, ...each];
  }
  const count = `${counted(passed.length, 'other check')} passed`;
  const words = detail.passed === 'count' ? count : `${count}: ${passed.map(({title}) => title).join('; ')}`;
  return [...wrong, {...plain, isCount: true, lines: paragraph(words, columns - 4)}];
}

function refusalWords(checks: readonly Check[]): string {
  const failed = checks.filter(({result}) => result === 'fail').length;
  const why = {0: 'there is nothing to run', 1: 'one check failed'}[failed] ?? `${failed} checks failed`;
  return `Refused: ${why}. Nothing was started; esc goes back.`;
}
