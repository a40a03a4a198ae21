import {counted} from '../text/words.ts';
import {bulkRows, type CommittedTransaction, isOfLargeObjects, lossOf} from './loss.ts';
import {hasId, type LossPart, partText} from './parts.ts';
import type {UndoTarget} from './undo-target.ts';
import {isRoundBatch, sizeOf, statementsOf, stepOf} from './wal/commit-kinds.ts';

/** Where the chosen commits may differ from the accident, one sentence for each doubt. What the user has left out or vouched for is none. */
export function doubtsOf({parts, selection}: Pick<UndoTarget, 'parts' | 'selection'>): readonly string[] {
  if (selection === undefined) return [];
  const {line, added, leftOut} = selection;
  const chosen = new Set(parts.flatMap(({isChosen, commits}) => (isChosen ? commits : [])));
  const batches = Map.groupBy(
    [...chosen].filter(each => each.changes.length > 0 && sizeOf(each) >= bulkRows),
    stepOf,
  );
  function isBatch(commit: CommittedTransaction): boolean {
    const [first, second] = batches.get(stepOf(commit)) ?? [];
    if (first === undefined || second !== undefined) return first !== undefined;
    const isRest = isRoundBatch(first) && commit.lsn > first.lsn && sizeOf(commit) < sizeOf(first);
    return isRest || 4 * sizeOf(commit) >= 3 * sizeOf(first);
  }
  const unlinks = (commit: CommittedTransaction) =>
    statementsOf(commit).every(each => each.kind === 'DELETE' && isOfLargeObjects(each)) && commit.changes.length > 0;
  const isDoubtful = (part: LossPart) =>
    !leftOut.some(id => hasId(part, id)) &&
    part.commits.some(each => !chosen.has(each) && (isBatch(each) || (part.alike === 0 && unlinks(each))));
  const isVouchedFor = added.some(id => hasId(line, id));
  const isMixed = chosen.values().some(({isInSurge}) => isInSurge) && !isVouchedFor;
  const rowsOf = (commits: readonly CommittedTransaction[]) => commits.reduce((sum, each) => sum + sizeOf(each), 0);
  const unlinked = rowsOf([...batches.values()].flat().filter(unlinks));
  /** The WAL of a script's small last batch equals that of the application's commit. Only as many unlinked objects as rows prove it. */
  function isGuessedBatch(commit: CommittedTransaction): boolean {
    const earlier = batches.get(stepOf(commit));
    return earlier !== undefined && sizeOf(commit) < bulkRows && rowsOf([...earlier, commit]) !== unlinked;
  }
  const guessed = line.commits
    .filter(each => !isVouchedFor && chosen.has(each) && isGuessedBatch(each))
    .flatMap(each => lossOf(line.database, [each]) ?? []);
  return [
    ...parts.filter(isDoubtful).map(part => `${part.transaction} ${partText(part)} may belong to the accident`),
    ...guessed.map(
      each =>
        `${each.transaction} ${partText(each)} counts as the script's last batch, but may be the application's: check those rows`,
    ),
    ...(isMixed
      ? ['the application did the same at that time, so the entry may have commits of both, or lack some']
      : []),
    ...(line.alike === 0 || line.commits[0].isAfterLongPause
      ? []
      : [`${counted(line.alike, 'earlier commit')} did the same, and only \`pgaf undo --at TIME\` reaches them`]),
  ];
}
