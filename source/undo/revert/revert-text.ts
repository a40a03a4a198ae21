import {plainIdentifier} from '../../text/quoting.ts';
import {aligned, counted, fewNames} from '../../text/words.ts';
import {type RowCounts, rowsInConflict} from '../rows/row-counts.ts';
import type {SchemaObject} from '../schema/objects.ts';
import {isMinorLabel} from '../schema/objects.ts';
import type {SchemaChange} from '../schema/schema-plan.ts';
import type {UndoPreview} from './preview.ts';
import {hasDifference, isComplete, type RevertResult} from './revert.ts';

function rowsText(rows: number): string {
  return rows === 0 ? '' : rows.toLocaleString('en');
}

export function countedRows(rows: number): string {
  return `${rows.toLocaleString('en')} ${rows === 1 ? 'row' : 'rows'}`;
}

/** The objects that a person knows by their names. The others, such as indexes and grants, are only counted. */
function namesOf(objects: readonly Pick<SchemaObject, 'label'>[]): string {
  const isMain = ({label}: Pick<SchemaObject, 'label'>) => !isMinorLabel(label);
  const main = objects.some(isMain) ? objects.filter(isMain) : objects;
  const rest = objects.length - main.length;
  return `${fewNames(main.map(({label}) => label))}${rest === 0 ? '' : `, with ${counted(rest, 'smaller part')}`}`;
}

function schemaLines({schema: {changes, conflicts}, sequences, unlogged, renames}: UndoPreview): readonly string[] {
  const line = (words: string, objects: readonly SchemaObject[]) => {
    const keys = new Set(objects.map(({key}) => key));
    const wholes = objects.filter(({partOf = ''}) => !keys.has(partOf));
    return wholes.length === 0 ? [] : [`${words} ${namesOf(wholes)}`];
  };
  const objectsOf = (verb: SchemaChange['verb']) =>
    changes.flatMap(each => (each.verb === verb && each.ways.length > 0 ? each.objects : []));
  return [
    ...line('creates', objectsOf('create')),
    ...line('changes back', objectsOf('change back')),
    ...line('removes what the accident added:', objectsOf('remove')),
    ...(renames.length === 0 ? [] : [`gives back ${fewNames(renames)}`]),
    ...(sequences === 0 ? [] : [`moves ${counted(sequences, 'sequence')} past the old keys`]),
    ...line('leaves what was changed or used since:', conflicts),
    ...line(
      'cannot change back',
      changes.flatMap(({ways, objects}) => (ways.length === 0 ? objects : [])),
    ),
    ...(unlogged.length === 0 ? [] : [`cannot restore the rows of the unlogged ${fewNames(unlogged)}`]),
  ];
}

function isIdle(tally: RowCounts): boolean {
  return tally.insert + tally.update + tally.delete + rowsInConflict(tally) === 0;
}

function changesNothing(preview: UndoPreview): boolean {
  return preview.tallies.every(isIdle) && schemaLines(preview).length === 0;
}

/** Whether an undo would change nothing, and end as done. */
export function isAsBefore(preview: UndoPreview): boolean {
  return changesNothing(preview) && missingLines(preview).length === 0;
}

function othersLines({others}: UndoPreview): readonly string[] {
  const tables = others.map(({name, commits}) => `${counted(commits, 'commit')} to ${name}`);
  return tables.length === 0 ? [] : [`It keeps what others wrote in between: ${fewNames(tables)}.`];
}

function missingLines({missing, gaps}: UndoPreview): readonly string[] {
  return [
    ...(missing === 0
      ? []
      : [`It does not restore ${countedRows(missing)} that other transactions have deleted since.`]),
    ...gaps.slice(0, mostLost).map(gap => `Not undone: ${gap}.`),
  ];
}

/** The difference that the user sees before anything changes. */
export function previewLines(preview: UndoPreview): readonly string[] {
  if (isAsBefore(preview)) return ['Nothing differs: all that the accident changed is as before.'];
  if (changesNothing(preview))
    return ['The chosen commits have left nothing to change back.', ...missingLines(preview)];
  const tallies = preview.tallies.filter(tally => !isIdle(tally));
  const rows = tallies.map(tally => [
    tally.name,
    ...[tally.insert, tally.update, tally.delete].map(rowsText),
    tally.conflicts === undefined ? '?' : rowsText(rowsInConflict(tally)),
  ]);
  const table = aligned(
    [['TABLE', 'INSERT', 'CHANGE BACK', 'DELETE', 'CONFLICT'], ...rows],
    [false, true, true, true, true],
  );
  const sections = [
    rows.length === 0 ? [] : table,
    tallies.some(({conflicts}) => conflicts === undefined)
      ? ['?: these rows are too many to look for conflicts before you confirm.']
      : [],
    [...schemaLines(preview).map(line => `It ${line}.`), ...othersLines(preview), ...missingLines(preview)],
    ...tallies.map(({name, examples}) => (examples.length === 0 ? [] : [name, ...examples.map(each => `  ${each}`)])),
  ];
  return sections.filter(lines => lines.length > 0).flatMap((lines, index) => (index === 0 ? lines : ['', ...lines]));
}

function sumOf(
  tallies: readonly RowCounts[],
  count: (tally: RowCounts) => number,
  words: (rows: string, names: string) => string,
): readonly string[] {
  const own = tallies.filter(tally => count(tally) > 0);
  const rows = own.reduce((sum, tally) => sum + count(tally), 0);
  return rows === 0 ? [] : [words(countedRows(rows), fewNames(own.map(({name}) => name)))];
}

/** What an undo does, one sentence in a line. */
export function meaningLines(preview: UndoPreview): readonly string[] {
  const {tallies} = preview;
  return [
    ...sumOf(
      tallies,
      each => each.insert,
      (rows, names) => `inserts ${rows} into ${names}`,
    ),
    ...sumOf(
      tallies,
      each => each.update,
      (rows, names) => `changes ${rows} of ${names} back`,
    ),
    ...sumOf(
      tallies,
      each => each.delete,
      (rows, names) => `deletes ${rows} that the accident added to ${names}`,
    ),
    ...sumOf(
      tallies,
      rowsInConflict,
      (rows, names) => `leaves ${rows} of ${names} in conflict, and saves the old values`,
    ),
    ...schemaLines(preview),
    'saves what it overwrites; no trigger fires, and the application keeps writing',
  ];
}

/** The result of the last comparison. `next` are the sentences for an undo that is not complete. */
export function resultLines(returned: RevertResult, sideSchema: string, next: readonly string[]): readonly string[] {
  const {tallies, objects, leftovers, reordered, hasSaved, missing, doubts, uncompared} = returned;
  const back = sumOf(
    tallies,
    each => each.insert + each.update,
    (rows, names) => `${rows} ${rows === '1 row' ? 'is' : 'are'} back in ${names}`,
  );
  const done = [
    ...sumOf(
      tallies,
      each => each.delete,
      (rows, names) => `It has deleted ${rows} that the accident had added to ${names}.`,
    ),
    ...sumOf(
      tallies,
      each => each.deletedSince ?? 0,
      (rows, names) => `Deleted since, and left so: ${rows} of ${names}.`,
    ),
    ...(objects.length === 0 ? [] : [`As before again: ${namesOf(objects.map(label => ({label})))}.`]),
    ...(reordered.length === 0
      ? []
      : [`The columns of ${fewNames(reordered)} are in another order: PostgreSQL adds a column only at the end.`]),
    ...(uncompared.length === 0 ? [] : [`Not compared: the unlogged ${fewNames(uncompared)}.`]),
    ...(hasSaved ? [`What it has overwritten is in the schema ${plainIdentifier(sideSchema)}.`] : []),
  ];
  if (isComplete(returned)) return [[...back, 'the last comparison finds no difference'].join('; '), ...done];
  const lacking = missing === 0 ? [] : [`the table still lacks ${countedRows(missing)} of that time`];
  const lost = [
    ...tallies.flatMap(({name, conflicts = [], conflictsIn}) =>
      conflicts.map(({reason, rows}) => `- ${countedRows(rows)} of ${name}: ${reason}; see ${conflictsIn}`),
    ),
    ...leftovers.map(({label, reason}) => `- ${label}: ${reason}`),
    ...(missing === 0 ? [] : [`- ${missingAdvice}`]),
    ...doubts.map(doubt => `- ${doubt}`),
  ];
  const shown =
    lost.length > mostLost
      ? [...lost.slice(0, mostLost - 1), `- and ${lost.length - mostLost + 1} more, which the file names`]
      : lost;
  const verdict = hasDifference(returned) ? 'not everything is back' : 'this may not be everything';
  return [[verdict, ...back, ...lacking].join('; '), ...shown, ...next, ...done];
}

/** The result of an undo that creates tables or a database. `gaps` say what they lack. */
export function creationResult(created: string, gaps: readonly string[]): {isComplete: boolean; message: string} {
  const message =
    gaps.length === 0 ? created : [`not everything is back; ${created}`, ...gaps.map(gap => `- ${gap}`)].join('\n');
  return {isComplete: gaps.length === 0, message};
}

const mostLost = 6;
const missingAdvice = 'other transactions have deleted rows of that time; `--new-name` creates the table as it was';

/** The file for the user: the queries that show the conflicts, and the statements that have not run. A name from the database cannot end a comment. */
export function leftoverFile({tallies, leftovers, missing, doubts}: RevertResult, database: string): string {
  const comment = (text: string) => `-- ${text.replaceAll(/[\r\n]/g, ' ')}\n`;
  const parts = [
    comment(
      `What an undo has left in the database ${database}. Read each part before you run it: it may drop data, or make the application wait.`,
    ),
    ...tallies.flatMap(({name, conflicts = [], conflictsIn}) =>
      conflicts.length === 0
        ? []
        : `${conflicts.map(({reason, rows}) => comment(`${countedRows(rows)} of ${name}: ${reason}`)).join('')}select * from ${conflictsIn};\n`,
    ),
    ...leftovers.map(({label, reason, statements}) => `${comment(`${label}: ${reason}`)}${statements}`),
    ...[...(missing === 0 ? [] : [missingAdvice]), ...doubts].map(comment),
  ];
  return parts.join('\n');
}
