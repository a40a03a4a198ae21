import type {Check} from '../../actions/action.ts';
import {paragraph} from '../../terminal/paragraph.ts';
import {type Span, textWidth} from '../../terminal/span.ts';
import type {Tones} from '../../terminal/style.ts';

/** One row of a dialog. `spoken` replaces it for a screen reader. */
export type DialogRow = {spans: readonly Span[]; spoken?: string};

/** What a dialog asks the user to confirm, as rows that fit its width. */
export type DialogContent = {
  title: readonly DialogRow[];
  /** What will happen. */
  effects: readonly DialogRow[];
  /** The warnings and the failed checks. */
  doubts: readonly DialogRow[];
  /** The passed checks and the commands, with one row for each of the two. */
  proof: readonly DialogRow[];
  /** The same in full, while the user has opened them. */
  details?: readonly DialogRow[] | undefined;
  /** Why nothing can be confirmed. It is shown instead of the input field. */
  refusal: string | undefined;
};

/** The size of a screen, and the height of the window around it. */
export type ScreenSize = {columns: number; rows: number; windowRows: number};

/** In a smaller window nothing can be confirmed, because the dialog could not be read. */
export const smallestWindow = {columns: 60, rows: 16};

export function isTooSmall({columns, windowRows}: ScreenSize): boolean {
  return columns < smallestWindow.columns || windowRows < smallestWindow.rows;
}

type ProposalView = {
  shown: readonly DialogRow[];
  /** The number of rows above and below those that are shown. */
  above: number;
  below: number;
  refusal: readonly string[] | undefined;
  /** Whether the user has scrolled to the last effect and the last doubt. */
  isRead: boolean;
};

/** The part of a proposal that the space shows at a scroll position. Below it are a row that counts the rest, and the input field or the refusal. */
export function viewOf(proposal: DialogContent, {columns, rows}: ScreenSize, scroll = 0): ProposalView {
  const {title, effects, doubts, proof, details} = proposal;
  const refusal = proposal.refusal === undefined ? undefined : paragraph(proposal.refusal, columns - 2);
  const space = Math.max(1, rows - 1 - (refusal?.length ?? 1));
  // A refusal begins with its reason, because nothing will happen.
  const point = refusal === undefined ? [title, effects, doubts] : [title, doubts, effects];
  // The blank rows go only if the user then need not scroll.
  const hasGaps = joined([...point, proof], true).length <= space || joined(point, false).length > space;
  const all = joined([...point, details ?? proof], hasGaps);
  const above = Math.max(0, Math.min(scroll, all.length - space));
  const shown = all.slice(above, above + space);
  const isRead = above + space >= joined(point, hasGaps).length;
  return {shown, above, below: all.length - above - shown.length, refusal, isRead};
}

/** Whether the dialog shows its input field. Keys count only then. */
export function mayConfirm(proposal: DialogContent, space: ScreenSize, scroll = 0): boolean {
  return proposal.refusal === undefined && !isTooSmall(space) && viewOf(proposal, space, scroll).isRead;
}

function joined(parts: readonly (readonly DialogRow[])[], hasGaps: boolean): readonly DialogRow[] {
  return parts
    .filter(part => part.length > 0)
    .flatMap((part, index) => (hasGaps && index > 0 ? [{spans: []}, ...part] : part));
}

/** Wraps a text beside a mark, such as a number. */
export function markedRows(mark: Span, {text, tone}: Span, columns: number): readonly DialogRow[] {
  const width = textWidth(mark.text);
  return paragraph(text, columns - 2 - width).map((line, index) => ({
    spans: [index === 0 ? mark : {text: ' '.repeat(width)}, {text: line, tone}],
  }));
}

const checkStyles: Readonly<Record<Check['result'], {mark: string; word: string; markTone: Tones; tone: Tones}>> = {
  fail: {mark: '✖ ', word: 'failed', markTone: ['danger', 'bold'], tone: ['danger', 'bold']},
  warn: {mark: '! ', word: 'warning', markTone: ['warning', 'bold'], tone: ['warning', 'bold']},
  pass: {mark: '✔ ', word: 'passed', markTone: 'ok', tone: 'dim'},
};

/** The result of a check, with its fix below. */
export function checkRows(
  {result, sentence, remedy}: Pick<Check, 'result'> & {sentence: string; remedy?: string | undefined},
  columns: number,
): readonly DialogRow[] {
  const {mark, word, markTone, tone} = checkStyles[result];
  const rows = [
    ...markedRows({text: mark, tone: markTone}, {text: sentence, tone}, columns),
    ...(remedy?.split('\n') ?? []).flatMap(text => markedRows({text: '  '}, {text}, columns)),
  ];
  const [first, ...others] = rows;
  return first === undefined ? [] : [{...first, spoken: `${word}: ${first.spans[1]?.text ?? ''}`}, ...others];
}

/** The rows that stand for the passed checks and the commands. */
export function proofRows(
  passed: string | undefined,
  commands: string | undefined,
  columns: number,
): readonly DialogRow[] {
  return [
    ...(passed === undefined ? [] : checkRows({result: 'pass', sentence: passed}, columns)),
    ...(commands === undefined ? [] : markedRows({text: '$ ', tone: 'dim'}, {text: commands, tone: 'dim'}, columns)),
  ];
}
