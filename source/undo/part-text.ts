import {shownName} from '../postgres/table-names.ts';
import {aligned, counted, fewNames} from '../text/words.ts';
import {type LossPart, partText} from './parts.ts';
import type {TableDifference} from './rows/difference.ts';
import type {UndoTarget} from './undo-target.ts';

const mostShown = {chosen: 6, others: 4};

/** The distance of a part from the first chosen one. */
export function distanceText({at}: LossPart, parts: readonly LossPart[]): string {
  const seconds = Math.round((at - (parts.find(({isChosen}) => isChosen) ?? parts[0] ?? {at}).at) / 100) / 10;
  return `${seconds < 0 ? '' : '+'}${seconds.toFixed(1)} s`;
}

/** The parts that were not chosen. Those that have destroyed something come first, and then the later ones. */
function neighboursOf(parts: readonly LossPart[]): readonly LossPart[] {
  const first = parts.find(({isChosen}) => isChosen)?.lsn ?? 0n;
  const rank = ({changes, lsn}: LossPart) => (changes.length > 0 ? 0 : lsn > first ? 1 : 2);
  return parts.filter(({isChosen}) => !isChosen).sort((one, other) => rank(one) - rank(other));
}

/** What a line consists of, and what is beside it. `choosing` says how to change that. With `isShort`, a long list is cut. */
export function partLines(parts: readonly LossPart[], choosing: string, isShort: boolean): readonly string[] {
  if (parts.length === 0) return [];
  const chosen = parts.filter(({isChosen}) => isChosen);
  const few = new Set([...chosen.slice(0, mostShown.chosen), ...neighboursOf(parts).slice(0, mostShown.others)]);
  const shown = parts.filter(part => !isShort || few.has(part));
  const rows = shown.map(part => [
    part.isChosen ? 'undo' : 'keep',
    `${part.transaction}`,
    distanceText(part, parts),
    partText(part),
  ]);
  const more = shown.length < parts.length ? `And ${parts.length - shown.length} more. ` : '';
  return [
    ...aligned(rows, [false, true, true]),
    ...(parts.length > 1 && chosen.length > 0 ? [`${more}${choosing}`] : []),
    '',
  ];
}

/** The end of a result: an accident may have more parts than pgaf has guessed. */
export function neighbourLines({parts, selection}: Pick<UndoTarget, 'parts' | 'selection'>): readonly string[] {
  const names = neighboursOf(parts).map(part => `${part.transaction} ${partText(part)}`);
  if (names.length === 0) return [];
  const {line, added = [], leftOut = []} = selection ?? {};
  const without = leftOut.length === 0 ? '' : ` --without ${leftOut}`;
  const words = line === undefined ? 'ID' : `${line.transaction}${without} --with ${[...added, 'ID']}`;
  return [
    ...names.slice(0, mostShown.chosen).map(name => `Not undone: ${name}`),
    ...(names.length > mostShown.chosen ? [`and ${names.length - mostShown.chosen} more`] : []),
    `If one belongs to the accident, type: pgaf undo ${words}`,
  ];
}

/** What an undo keeps of a run, and how to revert that too. */
export function unrelatedRowLines(
  differences: readonly TableDifference[],
  {selection}: Pick<UndoTarget, 'selection'>,
): readonly string[] {
  const lines = differences.flatMap(({before, strangers}) =>
    strangers === undefined
      ? []
      : `Not undone: ${counted(strangers.rows, 'row')} of ${shownName(before)} with a change to ${fewNames(strangers.columns)}, unlike the others.`,
  );
  if (lines.length === 0 || selection === undefined) return lines;
  const {line, added, leftOut} = selection;
  const without = leftOut.length === 0 ? '' : ` --without ${leftOut}`;
  const own = line.commits.find(({transactions: [id = 0]}) => !leftOut.includes(id))?.transactions[0];
  return [
    ...lines,
    `If that was not the application, type: pgaf undo ${line.transaction}${without} --with ${[...added, own]}`,
  ];
}
