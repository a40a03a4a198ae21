import type {Problem} from '../cluster/problem.ts';
import {safeLine} from '../text/safe-line.ts';
import type {LogComponent, LogEntry} from './log-entry.ts';
import {noLines} from './log-entry.ts';

/** One log, wherever it comes from. Reading begins with `start`. */
export type LogInput = {
  /** The container, or the file as it was named. */
  name: string;
  host: string | null;
  /** Only this many of the newest entries that it has at the beginning; undefined: all. */
  newest?: number | undefined;
  /** The log begins with old entries, so the merge waits for its first one. */
  hasPast?: boolean;
  start(listener: LogInputListener): RunningInput;
};

export type LogInputListener = {
  entry(entry: LogEntry): void;
  /** What was written before takes longer to read than usual, and is worth waiting for. */
  delayed?(): void;
  /** What there was is read; what comes from here on is new. */
  caughtUp(): void;
  /** Why nothing comes at the moment; it is tried again. */
  problem(problem: Problem): void;
  /** What a person should know about how it is read. */
  note?(note: Problem): void;
  /** The log is read, also after a problem, even if it has nothing to say. */
  following?(): void;
  /** Nothing more comes. */
  ended(problem: Problem | undefined): void;
};

export type RunningInput = {
  /** Gives out the entry that more lines might have belonged to, when nothing has come for a while. */
  settle(): void;
  pause(): void;
  resume(): void;
  /** Tries at once when it waits for its next attempt. */
  retryNow?(): void;
  close(): void;
};

/** What pgaf says about a log, in its place among the log's entries. A file that it names may have any name. */
export function remark(at: number, text: string): LogEntry {
  const message = safeLine(text);
  const component: LogComponent = 'pgaf';
  return {
    ...{at, order: at, severity: null, level: 'warning', pid: null},
    component,
    message,
    text: message,
    lines: noLines,
  };
}
