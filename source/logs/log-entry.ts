import {maskPasswords} from '../cluster/secrets/mask-passwords.ts';
import type {LogLevel} from './severity.ts';

/**
 * Who wrote an entry: the server, pg_autoctl, what ran in the container before them, Docker and the monitor with their events, or pgaf itself,
 * which says what became of a log (its container stopped, its connection was lost).
 */
export type LogComponent = 'postgres' | 'pg_autoctl' | 'entrypoint' | 'docker' | 'monitor' | 'pgaf';

/** One thing that a log says, with all lines that belong to it. */
export type LogEntry = {
  /** Milliseconds since 1970; null where nothing says when it was written. */
  at: number | null;
  /**
   * The time by which entries of several logs are merged, in milliseconds since 1970: Docker's time, else the entry's own, else that of the
   * entry before it.
   */
  order: number;
  /** As it stands in the log: `LOG`, `WARN`, `FEHLER`; null for a line without one. */
  severity: string | null;
  /** How bad it is. Not always what the severity says: PostgreSQL tells of the crash of a process as LOG. */
  level: LogLevel;
  pid: number | null;
  component: LogComponent;
  /** The first line of what is said, without time, pid and severity. */
  message: string;
  /** What goes with it: further lines, DETAIL, HINT, CONTEXT, STATEMENT. */
  lines: readonly string[];
  /** The first line of the entry as it stands in the log. It ends with the message. */
  text: string;
  /** Of logs that are several in one, such as the output of `docker compose logs`: whose line it is. */
  origin?: string;
};

/** Ends a text of which the rest was too long to keep. */
export const cutMark = ' [cut by pgaf]';

/** Most entries have but one line, and share this. */
export const noLines: readonly string[] = [];

/** What a search looks at: everything that was written. The states of an event are found where they show. */
export function searchableText({text, lines, component, message}: LogEntry): string {
  const first = component === 'monitor' ? message : text;
  return lines.length === 0 ? first : `${first}\n${lines.join('\n')}`;
}

/** An entry with its secrets masked. One line may show that another has a secret, such as a statement and its parameters. */
export function maskEntry(entry: LogEntry): LogEntry {
  const said = entry.lines.length === 0 ? entry.message : `${entry.message}\n${entry.lines.join('\n')}`;
  const masked = maskPasswords(said);
  if (masked === said) return entry;
  const [message = '', ...lines] = masked.split('\n');
  return {...entry, message, lines};
}

/** An entry with the number of its log, and whether later ones stand before it. */
export type KeptEntry = LogEntry & {source: number; isLate: boolean};

/** `original`: the entry that says the same, where this one is only a copy. */
export type EntryTest = (entry: KeptEntry, original?: KeptEntry) => boolean;

/** What shows when nobody has chosen anything. */
export const isNoCopy: EntryTest = (_entry, original) => original === undefined;

/**
 * Every entry that passes a test has a match of this global expression in its text; also where that is a part of a longer one. `decides`: and every
 * entry that has one passes.
 */
export type EntryHint = {pattern: RegExp; decides: boolean};
