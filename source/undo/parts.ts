import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {
  bulkRows,
  type CommittedTransaction,
  type LossEntry,
  type LossList,
  lossCells,
  lossOf,
  mergedChanges,
} from './loss.ts';
import {pause, shapeOf, sizeOf, stepOf} from './wal/commit-kinds.ts';

/** Commits that the user can take back or leave as one: a part of a line, or a line beside it. */
export type LossPart = LossEntry & {isChosen: boolean};

/** A line of the list, with the IDs of the lines that the user has added, and of the parts that they have left out. */
export type LossSelection = {line: LossEntry; added: readonly number[]; leftOut: readonly number[]};

export function wholeLine(line: LossEntry): LossSelection {
  return {line, added: [], leftOut: []};
}

export function hasId({commits}: LossEntry, id: number): boolean {
  return commits.some(({transactions}) => transactions[0] === id);
}

export function dropsDatabase({changes}: LossEntry): boolean {
  return changes[0]?.kind === 'DROP DATABASE';
}

const fewParts = 6;

/** Each commit is a part if they are few. Otherwise those with the same numbers of rows are one, or all that do the same. */
export function partsOfLine({database, commits}: LossEntry): readonly LossEntry[] {
  const shape = ({changes, additions}: CommittedTransaction) => shapeOf([...changes, ...additions]);
  const groupedBy = (keyOf: (commit: CommittedTransaction) => unknown) => [...Map.groupBy(commits, keyOf).values()];
  const finer = [
    groupedBy(({lsn}) => lsn),
    groupedBy(commit => `${shape(commit)} ${commit.changes.map(({rows}) => rows)}`),
  ];
  return (finer.find(({length}) => length <= fewParts) ?? groupedBy(shape)).flatMap(own => lossOf(database, own) ?? []);
}

function endOf({at, commits}: LossEntry): number {
  return commits.at(-1)?.at ?? at;
}

/** A script that sleeps long between its batches has a line for each. Any other large change of its table, such as an undo, ends the series. */
function slowBatchesOf(line: LossEntry, others: readonly LossEntry[]): readonly LossEntry[] {
  const [batch] = line.commits;
  if (sizeOf(batch) < bulkRows) return [];
  const isSame = ({commits: [first]}: LossEntry) => stepOf(first) === stepOf(batch);
  const writesMuch = ({commits: [{changes, additions}]}: LossEntry) =>
    [...changes, ...additions].some(
      ({oid, rows = bulkRows}) => rows >= bulkRows && batch.changes.some(each => each.oid === oid),
    );
  const large = [line, ...others.filter(writesMuch)].sort((one, other) => Number(one.lsn - other.lsn));
  const follows = (one: LossEntry | undefined, other: LossEntry | undefined) =>
    one !== undefined &&
    other !== undefined &&
    other.at - endOf(one) <= pause.load &&
    [one, other].every(each => isSame(each) && 4 * Math.abs(sizeOf(each.commits[0]) - sizeOf(batch)) <= sizeOf(batch));
  let [first, last] = [large.indexOf(line), large.indexOf(line)];
  while (follows(large[first - 1], large[first])) first--;
  while (follows(large[last], large[last + 1])) last++;
  const [start, end] = [large[first]?.at ?? 0, endOf(large[last] ?? line)];
  const twoPauses = (2 * (end - start)) / (last - first);
  return first === last ? [] : others.filter(each => isSame(each) && each.at >= start && each.at <= end + twoPauses);
}

/** The parts of a line and the lines around it, in the order of the WAL. */
export function partsOf({losses, harmless}: LossList, {line, added, leftOut}: LossSelection): readonly LossPart[] {
  const own = partsOfLine(line).map(part => ({
    ...part,
    isChosen: added.some(id => hasId(part, id)) || !leftOut.some(id => hasId(part, id)),
  }));
  if (dropsDatabase(line)) return own;
  const others = [...losses, ...harmless]
    .filter(each => each.database === line.database && !hasId(each, line.transaction) && !dropsDatabase(each))
    .map(each => ({...each, isChosen: added.some(id => hasId(each, id))}));
  const slowBatches = slowBatchesOf(line, others);
  const chosen = [line, ...others.filter(({isChosen}) => isChosen)];
  const isNear = (other: LossEntry) =>
    chosen.some(
      each =>
        other.at - endOf(each) <= pause.batches &&
        each.at - endOf(other) <= (other.changes.length > 0 ? pause.batches : pause.statements),
    );
  return [...own, ...others.filter(each => isNear(each) || slowBatches.includes(each))].sort((one, other) =>
    Number(one.lsn - other.lsn),
  );
}

/** Leaves a part out if it is chosen, and chooses it otherwise. */
export function toggled(selection: LossSelection, part: LossPart): LossSelection {
  const list = hasId(selection.line, part.transaction) ? 'leftOut' : 'added';
  const rest = selection[list].filter(id => !hasId(part, id));
  return {...selection, [list]: rest.length < selection[list].length ? rest : [...rest, part.transaction]};
}

/** The chosen parts as one loss. */
export function chosenOf(parts: readonly LossPart[], {line, added, leftOut}: LossSelection): Outcome<LossEntry> {
  const fix = `\`pgaf undo ${line.transaction} --dry-run\` shows the IDs`;
  const stranger = leftOut.find(id => !hasId(line, id));
  if (stranger !== undefined)
    return bad('configuration', `${stranger} is no part of the line ${line.transaction}`, {remedy: fix});
  const unknown = added.find(id => !parts.some(part => hasId(part, id)));
  if (unknown !== undefined)
    return bad('configuration', `no line ${unknown} can be added to ${line.transaction}`, {remedy: fix});
  const loss = lossOf(
    line.database,
    parts.flatMap(({isChosen, commits}) => (isChosen ? commits : [])),
  );
  return loss === undefined ? bad('configuration', 'every commit is left out') : good(loss);
}

/** The cells of a part also have what it has added. */
export function partCells(part: LossEntry): ReturnType<typeof lossCells> {
  return lossCells(part, mergedChanges([...part.changes, ...part.commits.flatMap(({additions}) => additions)]));
}

export function partText(part: LossEntry): string {
  return Object.values(partCells(part)).filter(Boolean).join(' ');
}
