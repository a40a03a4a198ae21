import {jsonText} from '../text/json.ts';
import {type LogEntry, maskEntry} from './log-entry.ts';

/** The log that an entry comes from, and the host of that log. */
type EntrySource = {name: string; host: string | null};

type EntryFormat = {
  /** Whether passwords are shown. */
  secrets: boolean;
  /** The width of the longest log name, in columns. */
  width: number;
  style: Readonly<Record<'danger' | 'warning' | 'dim', (text: string) => string>>;
};

/** Formats a log entry for reading: `2026-12-20 10:40:05.123Z  pg_node1  ERROR    message`. Further lines follow below the message. */
export function entryText(given: LogEntry, source: EntrySource, {secrets, width, style}: EntryFormat): string {
  const entry = secrets ? given : maskEntry(given);
  const time = entry.at === null ? noTime : shownTime(entry.at);
  const name = (entry.origin ?? source.name).padEnd(width);
  if (entry.component === 'pgaf') return `${style.dim(`${time}  ${name}  -- ${entry.message} --`)}\n`;
  const severity = painted((entry.severity ?? '').padEnd(7), entry.level, style);
  const first = `${time}  ${name}  ${severity}  ${entry.message}\n`;
  if (entry.lines.length === 0) return first;
  const indent = ' '.repeat(noTime.length + 2 + width + 2 + 7 + 4);
  return `${first}${entry.lines.map(line => `${indent}${line}`.trimEnd()).join('\n')}\n`;
}

const noTime = ' '.repeat(24);

function painted(text: string, level: LogEntry['level'], style: EntryFormat['style']): string {
  switch (level) {
    case 'debug':
      return style.dim(text);
    case 'info':
      return text;
    case 'warning':
      return style.warning(text);
    case 'error':
    case 'fatal':
      return style.danger(text);
  }
}

/** An entry as JSON: one object a line, with the time in UTC. */
export function entryJson(given: LogEntry, source: EntrySource, secrets: boolean): string {
  const {at, origin, severity, level, pid, component, message, lines} = secrets ? given : maskEntry(given);
  const who = {source: origin ?? source.name, host: source.host};
  const time = at === null ? null : new Date(at).toISOString();
  return `${jsonText({at: time, ...who, severity, level, pid, component, message, lines})}\n`;
}

/** The last formatted second, with its text up to the decimal point. Consecutive entries usually share their second. */
let known = {second: Number.NaN, text: ''};

/** A moment as `2026-12-20 10:40:05.123Z`. */
function shownTime(at: number): string {
  const second = Math.floor(at / 1000);
  if (second !== known.second) {
    known = {second, text: new Date(second * 1000).toISOString().replace('T', ' ').slice(0, -4)};
  }
  return `${known.text}${String(Math.floor(at - second * 1000)).padStart(3, '0')}Z`;
}
