import {type LogEntry, searchableText} from './log-entry.ts';
import {type LogLevel, logLevels} from './severity.ts';

type EntryFilterOptions = {
  /** Only entries of this level or a worse one are shown. */
  level?: LogLevel | undefined;
  /** Only entries from this moment on are shown, and those without a time. */
  since?: number | undefined;
  /** A test for the whole text of an entry, including its prefix and its continuation lines. */
  matches?: ((text: string) => boolean) | undefined;
};

/** Returns the test that decides whether an entry is shown. pgaf's own remarks about a log are always shown. */
export function entryFilter({level, since, matches}: EntryFilterOptions): (entry: LogEntry) => boolean {
  const least = level === undefined ? 0 : logLevels.indexOf(level);
  return entry =>
    entry.component === 'pgaf' ||
    ((least === 0 || logLevels.indexOf(entry.level) >= least) &&
      (since === undefined || entry.at === null || entry.at >= since) &&
      (matches === undefined || matches(searchableText(entry))));
}
