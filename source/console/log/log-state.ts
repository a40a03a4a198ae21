import type {ErrorCounts} from '../../logs/buffer/error-history.ts';
import type {FilterMistake} from '../../logs/filter-mistake.ts';
import type {LogLevel} from '../../logs/severity.ts';

declare module '../store.ts' {
  interface PartStates {
    /** The open log. Its lines are not in the state: see log-pane.ts. */
    logPane?: LogPaneState | undefined;
  }
}

/** How log times are shown: in local time, in UTC, or as an age. */
export type LogTime = 'local' | 'utc' | 'relative';

/** What the log screen shows besides the entries. `version` changes whenever the screen must be redrawn. */
export type LogPaneState = {
  /** The name of the node whose logs are shown, or a label for several nodes. */
  node: string;
  /** The host of the container whose logs are shown; empty when the logs come from several containers. */
  host: string;
  container: string;
  /** True when the logs come from files or from a pipe. */
  isSaved?: boolean;
  /** The sources of the log, in the order of their keys 1 to 9. */
  sources: readonly {name: string; isShown: boolean}[];
  following: boolean;
  wrap: boolean;
  /** True when the user has paused the log. Scrolling to the end then does not resume following. */
  paused: boolean;
  search: string;
  /** How many visible entries match the search; undefined without a search. `isAll`: the count is complete. */
  found: {count: number; isAll: boolean} | undefined;
  /** True while the user types a search or a filter. */
  editingFilter: boolean;
  draft: {text: string; hides: boolean; chosen: number | undefined} | undefined;
  /** The syntax error in the typed search or filter. */
  mistake: FilterMistake | undefined;
  filters: readonly {text: string; hides: boolean; isOn: boolean}[];
  /** Entries below this level are hidden. */
  level: LogLevel | undefined;
  time: LogTime;
  errors: ErrorCounts;
  /** The next four fields count entries: in memory, passing the filters, read since the start, and dropped for lack of memory. */
  lines: number;
  matching: number;
  seen: number;
  dropped: number;
  /** The number of entries that are out of order, because they arrived late. */
  late: number;
  /** The number of entries that are hidden as duplicates. */
  repeated: number;
  /** True when the log has entries, but the filters hide all of them. */
  hidesAll: boolean;
  /** The reason why no log entries arrive at the moment. */
  connection: string | undefined;
  version: number;
};
