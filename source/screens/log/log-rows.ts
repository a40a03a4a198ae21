import type {LogTime} from '../../console/log/log-state.ts';
import type {BufferedEntry} from '../../logs/log-entry.ts';
import {shortMessage} from '../../logs/short-message.ts';
import {graphemes} from '../../terminal/graphemes.ts';
import type {Span} from '../../terminal/span.ts';
import {displayWidth, wordRows} from '../../terminal/width.ts';
import {safeLine} from '../../text/safe-line.ts';

type Places = readonly (readonly [start: number, end: number])[];

/** The entries of open logs, as the console's LogPane offers them. */
export type LogLines = {
  /** Returns up to `count` entries, oldest first. `cursor` is the index of the selected one; `bookmarks` are the indexes of marked ones. */
  window(count: number): {
    entries: readonly BufferedEntry[];
    cursor: number | undefined;
    bookmarks?: ReadonlySet<number>;
  };
  /** The labels for the entries, indexed by source number; empty when entries need no label. */
  readonly names: readonly string[];
  readonly time: LogTime;
  /** The ranges of a text that the search matches. */
  places(text: string): Places;
  /** Whether long entries are wrapped into several rows. */
  readonly wrap: boolean;
  /** The horizontal scroll position of the messages when they are not wrapped. */
  readonly column: number;
};

/** One row of a log message. `note` is shown at the right edge. */
type MessageRow = {spans: readonly Span[]; note: string};

/** A row of the log: a new day, or a part of an entry. Only the first row of an entry has `head`. */
type LogRow = {kind: 'day'; day: string} | ({kind: 'entry'; day: string; head: EntryHead | undefined} & MessageRow);

export type EntryHead = {entry: BufferedEntry; isMarked: boolean; hasBookmark: boolean};

type Window = {height: number; messageWidth: number; today: string; dayOf(at: number): string};

/** Builds at most `height` log rows, newest last. A date row appears where the day changes, and at the top if that day is not today. */
export function logRows(lines: LogLines, {height, messageWidth, today, dayOf}: Window): readonly LogRow[] {
  if (height <= 0) return [];
  const {entries, cursor, bookmarks} = lines.window(height);
  const rows: LogRow[] = [];
  let cursorAt: number | undefined;
  for (const [index, entry] of entries.entries()) {
    const before = rows.at(-1)?.day;
    const day = entry.at === null ? (before ?? today) : dayOf(entry.at);
    if (before !== undefined && day !== before) rows.push({kind: 'day', day});
    if (index === cursor) cursorAt = rows.length;
    const head = {entry, isMarked: index === cursor, hasBookmark: bookmarks?.has(index) === true};
    for (const [part, row] of messageRows(entry, messageWidth, lines).entries())
      rows.push({kind: 'entry', day, head: part === 0 ? head : undefined, ...row});
  }
  // Wrapped entries may need more rows than the window has, so scroll to keep the selected entry visible.
  const start = Math.max(0, Math.min(rows.length - height, cursorAt ?? rows.length));
  const shown = rows.slice(start, start + height);
  const [first] = shown;
  if (first === undefined || first.kind === 'day' || first.day === today) return shown;
  const others = shown.length < height ? shown : cursorAt === start ? shown.slice(0, -1) : shown.slice(1);
  return [{kind: 'day', day: first.day}, ...others];
}

/** The maximum number of rows for a wrapped entry. The key enter shows the whole entry. */
const mostRows = 60;
/** Lines are cut at this length, which is more than any window shows. */
const longestLine = 8192;

/** The rows of an entry's message: the shortened text in one row, or with wrapping the original text with all its lines. */
function messageRows(entry: BufferedEntry, columns: number, lines: LogLines): readonly MessageRow[] {
  if (entry.component === 'pgaf') return [{spans: [{text: `── ${entry.message} ──`, tone: 'dim'}], note: ''}];
  if (lines.wrap) {
    const parts = [entry.message, ...entry.lines.slice(0, mostRows)].flatMap(line =>
      wrapped(line, Math.max(1, columns), lines),
    );
    return parts.slice(0, mostRows).map(spans => ({spans, note: ''}));
  }
  const text = safeLine(lineOf(entry, lines));
  const note = [
    ...(entry.isLate ? ['late'] : []),
    ...(entry.lines.length === 0 ? [] : [`+${entry.lines.length}`]),
  ].join(' ');
  const places = lines.places(text);
  const from = indexAtColumn(text, lines.column);
  const cut = from > 0 ? {begin: 0, rest: from} : aroundMatch(text, places[0], columns - note.length - 1);
  const begin: readonly Span[] =
    cut === undefined ? [] : [...piece(text, places, 0, cut.begin), {text: '…', tone: 'dim'}];
  const rest = cut?.rest ?? 0;
  // Cut the text early, because Ink processes every character. Allow four code units for each visible column.
  return [{spans: [...begin, ...piece(text, places, rest, Math.min(text.length, rest + 4 * columns))], note}];
}

/** The one-line text of an entry: its short form, unless the search matches only in the omitted part. */
function lineOf(entry: BufferedEntry, lines: LogLines): string {
  const cut = (text: string) => text.slice(0, lines.column + longestLine);
  const [short, message] = [cut(shortMessage(entry)), cut(entry.message)];
  const has = (text: string) => lines.places(text).length > 0;
  if (has(short)) return short;
  if (has(message)) return message;
  const further = entry.lines.slice(0, mostRows).map(cut).find(has);
  return further === undefined ? short : `${short}  ${further}`;
}

function wrapped(line: string, space: number, lines: LogLines): readonly (readonly Span[])[] {
  const text = safeLine(line.slice(0, space * mostRows));
  const found = lines.places(text);
  let at = 0;
  return wordRows(text, space).map(part => {
    const from = at;
    at += part.length;
    return piece(text, found, from, from + Math.max(1, part.trimEnd().length));
  });
}

/** Splits the text between two indexes into spans, with the search matches highlighted. */
function piece(text: string, places: Places, from: number, to: number): readonly Span[] {
  const edges = [from, to, ...places.flat()].filter(edge => edge >= from && edge <= to);
  const ordered = [...new Set(edges)].sort((one, other) => one - other);
  return ordered.slice(0, -1).map((start, index) => {
    const end = ordered[index + 1] ?? to;
    const isFound = places.some(([first, last]) => first <= start && last >= end);
    return {text: text.slice(start, end), tone: isFound && 'inverse'};
  });
}

/** Leaves out the middle of a line when a match is beyond the edge of the window. */
function aroundMatch(
  text: string,
  match: readonly [number, number] | undefined,
  space: number,
): {begin: number; rest: number} | undefined {
  if (match === undefined || displayWidth(text) <= space) return undefined;
  const [start, end] = match;
  const blank = text.indexOf(' ', end);
  const next = blank === -1 ? text.length : blank;
  const width = displayWidth(text.slice(0, next));
  if (width < space - 1) return undefined;
  const word = text.lastIndexOf(' ', start) + 1;
  const left = space - displayWidth(text.slice(word, next)) - '… …'.length;
  if (left <= 0) return {begin: 0, rest: start};
  return {begin: text.lastIndexOf(' ', indexAtColumn(text, left)) + 1, rest: word};
}

function indexAtColumn(text: string, column: number): number {
  if (column === 0 || /^[\x20-\x7e]*$/.test(text)) return Math.min(column, text.length);
  let width = 0;
  for (const {segment, index} of graphemes(text)) {
    if (width >= column) return index;
    width += displayWidth(segment);
  }
  return text.length;
}
