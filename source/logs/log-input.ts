import type {Problem} from '../outcome/outcome.ts';
import {safeLine} from '../text/safe-line.ts';
import type {LogComponent, LogEntry} from './log-entry.ts';
import {noLines} from './log-entry.ts';

/** One log, wherever it comes from. Reading begins with `start`. */
export type LogInput = {
  /** The name of the container, or the file name as the user gave it. */
  name: string;
  host: string | null;
  /** How many of the existing entries to show at the start, counted from the newest. Undefined means all. */
  newest?: number | undefined;
  /** True when the log begins with old entries, so that the merge of logs waits for its first entry. */
  hasPast?: boolean;
  start(listener: LogInputListener): RunningInput;
};

export type LogInputListener = {
  entry(entry: LogEntry): void;
  /** Called when the existing entries take longer to read than usual, so that the merge of logs waits for them. */
  delayed?(): void;
  /** Called when the existing entries have been read. All further entries are new. */
  caughtUp(): void;
  /** Called when the log cannot be read at the moment. The input keeps trying. */
  problem(problem: Problem): void;
  /** Called when the log is being read, or is read again after a problem, even if it has no new entries. */
  following?(): void;
  /** Called when the log has ended, and no more entries follow. */
  ended(problem: Problem | undefined): void;
};

export type RunningInput = {
  /** Emits the last entry without waiting for further lines. Call this when no data has arrived for a while. */
  settle(): void;
  pause(): void;
  resume(): void;
  /** Skips the wait before the next attempt to read the log. */
  retryNow?(): void;
  close(): void;
};

/** Creates an entry with pgaf's own remark about a log. The text is sanitized, because it may contain any file name. */
export function remark(at: number, text: string): LogEntry {
  const message = safeLine(text);
  const component: LogComponent = 'pgaf';
  return {
    at,
    order: at,
    severity: null,
    level: 'warning',
    pid: null,
    component,
    message,
    text: message,
    lines: noLines,
  };
}
