import {type LogEntry, searchableText} from './log-entry.ts';
import {type LogLevel, logLevels} from './severity.ts';

type EntryFilterOptions = {
  /** This level and those that are worse. */
  level?: LogLevel | undefined;
  /** Only entries from this moment on are shown, and those without a time. */
  since?: number | undefined;
  /** Tested on everything that an entry says, its prefix and its further lines too. */
  matches?: ((text: string) => boolean) | undefined;
};

/** Whether an entry is shown. What pgaf itself says of a log always is. */
export function entryFilter({level, since, matches}: EntryFilterOptions): (entry: LogEntry) => boolean {
  const least = level === undefined ? 0 : logLevels.indexOf(level);
  return entry =>
    entry.component === 'pgaf' ||
    ((least === 0 || logLevels.indexOf(entry.level) >= least) &&
      (since === undefined || entry.at === null || entry.at >= since) &&
      (matches === undefined || matches(searchableText(entry))));
}
