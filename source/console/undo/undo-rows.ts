import {type LossEntry, lossCells, noLoss, routineLast} from '../../undo/loss.ts';
import {distanceText} from '../../undo/part-text.ts';
import {type LossPart, partCells} from '../../undo/parts.ts';
import {dayAndTime} from '../local-time.ts';

/** A row in the list of accidents, or of their parts. `lead` has the first columns by their headers. */
export type UndoRow = ReturnType<typeof lossCells> & {key: string; lead: Readonly<Record<string, string>>};

export function lossRows(losses: readonly LossEntry[]): readonly UndoRow[] {
  return routineLast(losses).map(loss => ({
    ...lossCells(loss),
    key: `${loss.transaction}`,
    lead: {TIME: dayAndTime(loss.at), DATABASE: loss.database},
  }));
}

export function partRows(parts: readonly LossPart[]): readonly UndoRow[] {
  return parts.map(part => ({
    ...partCells(part),
    key: `${part.transaction}`,
    lead: {ACTION: part.isChosen ? '[x] undo' : '[ ] keep', TIME: distanceText(part, parts)},
  }));
}

export function emptyListText(doubt: string | undefined): string {
  return [noLoss, doubt ?? []].flat().join('. ');
}
