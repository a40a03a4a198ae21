import type {LogTime} from '../console/log/log-state.ts';
import type {KeptEntry} from '../logs/log-entry.ts';
import type {Appearance} from './appearance.ts';
import {type EntryLook, entryRows} from './log-entry-rows.ts';
import {ageCell} from './measures.ts';
import {painted, type Row} from './row.ts';

/** The entries of open logs, as the console's LogPane offers them. */
export type LogLines = {
  /** Up to `count` entries, oldest first; `cursor` is the index of the marked one. */
  window(count: number): {
    entries: readonly KeptEntry[];
    cursor: number | undefined;
    /** The indexes of those that the person has marked. */
    bookmarks?: ReadonlySet<number>;
  };
  /** What stands before an entry, by the number of its source; empty when nothing has to. */
  readonly names: readonly string[];
  readonly time: LogTime;
} & Pick<EntryLook, 'places' | 'wrap' | 'column'>;

/** The rows of the log pane, at most `height`, the newest at the bottom. The day stands where it changes, and on top when it is not today. */
export function logRows(
  lines: LogLines,
  {columns, height, now}: {columns: number; height: number; now: number},
  appearance: Appearance,
): readonly Row[] {
  if (height <= 0 || columns <= 0) return [];
  const {entries, cursor, bookmarks} = lines.window(height);
  const {timeOfDay, day: dayOf} = clockFor(lines.time, now, appearance);
  const today = dayOf(now);
  const rows: {row: Row; day: string; isDay: boolean}[] = [];
  let day: string | undefined;
  let cursorAt: number | undefined;
  for (const [index, entry] of entries.entries()) {
    const ofEntry: string = entry.at === null ? (day ?? today) : dayOf(entry.at);
    if (day !== undefined && ofEntry !== day) rows.push({row: dayRow(ofEntry), day: ofEntry, isDay: true});
    day = ofEntry;
    if (index === cursor) cursorAt = rows.length;
    const look = {
      ...{
        columns,
        isMarked: index === cursor,
        hasBookmark: bookmarks?.has(index) === true,
        names: lines.names,
        timeOfDay,
      },
      ...{places: (text: string) => lines.places(text), wrap: lines.wrap, column: lines.column},
    };
    for (const row of entryRows(entry, look)) rows.push({row, day: ofEntry, isDay: false});
  }
  // Wrapped entries may need more rows than there are: the marked one stays in sight.
  const start = Math.max(0, Math.min(rows.length - height, cursorAt ?? rows.length));
  const shown = rows.slice(start, start + height);
  const [first] = shown;
  if (first === undefined || first.isDay || first.day === today) return shown.map(({row}) => row);
  const others = shown.length < height ? shown : cursorAt === start ? shown.slice(0, -1) : shown.slice(1);
  return [dayRow(first.day), ...others.map(({row}) => row)].slice(0, height);
}

function dayRow(day: string): Row {
  return [painted(`── ${day} ──`, 'dim')];
}

type Clock = Pick<Appearance, 'timeOfDay' | 'day'>;

function clockFor(time: LogTime, now: number, appearance: Appearance): Clock {
  if (time === 'local') return appearance;
  const part = (at: number, from: number, to: number) => new Date(at).toISOString().slice(from, to);
  if (time === 'utc') return {timeOfDay: at => part(at, 11, 19), day: at => part(at, 5, 10)};
  return {timeOfDay: at => `${ageCell((now - at) / 1000).trim()} ago`.padStart(8).slice(0, 8), day: () => ''};
}
