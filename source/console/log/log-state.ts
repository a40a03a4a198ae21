import type {ErrorCounts} from '../../logs/buffer/error-history.ts';
import type {FilterMistake} from '../../logs/filter-mistake.ts';
import type {LogLevel} from '../../logs/severity.ts';

/** How times are shown: of this machine, UTC, or how long ago. */
export type LogTime = 'local' | 'utc' | 'relative';

/** What the log screen shows around the entries; `version` moves whenever what should be drawn has changed. */
export type LogPaneState = {
  /** Whose logs they are: a node, or a word for several. */
  node: string;
  /** Empty when the logs are of several containers. */
  host: string;
  container: string;
  /** The logs are files, or come through a pipe. */
  isSaved?: boolean;
  /** In the order of their keys, 1 to 9. */
  sources: readonly {name: string; isShown: boolean}[];
  following: boolean;
  wrap: boolean;
  /** Held by the person: scrolling to the end does not follow. */
  paused: boolean;
  /** What is searched for. */
  search: string;
  /** How many of the entries that show match it; `isAll`: all of them were looked at. Undefined without a search. */
  found: {count: number; isAll: boolean} | undefined;
  /** The search, or a filter for the list, is typed. */
  editingFilter: boolean;
  draft: {text: string; hides: boolean; chosen: number | undefined} | undefined;
  /** In what is typed. */
  mistake: FilterMistake | undefined;
  filters: readonly {text: string; hides: boolean; isOn: boolean}[];
  /** Entries that are less bad do not show. */
  level: LogLevel | undefined;
  time: LogTime;
  errors: ErrorCounts;
  /** Entries in memory, entries that show, entries seen since the start, and those that had to make room. */
  lines: number;
  matching: number;
  seen: number;
  dropped: number;
  /** Entries that stand behind later ones, because their log was read later. */
  late: number;
  /** Entries that are left out, because others say the same. */
  repeated: number;
  /** The log has entries, and the filters hide all of them. */
  hidesAll: boolean;
  /** Why nothing comes at the moment. */
  connection: string | undefined;
  version: number;
};
