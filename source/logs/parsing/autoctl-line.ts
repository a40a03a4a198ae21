import {autoctlLevel, type LogLevel} from '../severity.ts';
import {isDigit, twoDigits} from './dated-time.ts';

/** The parsed prefix of a pg_autoctl log line, such as `08:45:36 22 INFO  `. The message begins at the index `start`. */
type AutoctlHeading = {
  /** Milliseconds since midnight, in the container's time zone. */
  timeOfDay: number;
  pid: number;
  severity: string;
  level: LogLevel;
  start: number;
};

/** Matches the source file and line number that pg_autoctl prints before a message at the level DEBUG. */
const place = /(?:[\w./-]+\.[ch]:\d+:? )?/y;

/** Parses the heading of a pg_autoctl line that begins at `from`, or returns undefined. The caller handles a date before `from`. */
export function readAutoctlHeading(text: string, from: number): AutoctlHeading | undefined {
  if (text.charCodeAt(from + 2) !== colon || text.charCodeAt(from + 5) !== colon) return undefined;
  const hours = twoDigits(text, from);
  const timeOfDay = (hours * 3600 + twoDigits(text, from + 3) * 60 + twoDigits(text, from + 6)) * 1000;
  if (Number.isNaN(timeOfDay) || hours > 24) return undefined;
  let index = from + 8;
  if (text.charCodeAt(index) !== space) return undefined;
  let pid = 0;
  const firstDigit = index + 1;
  for (let code = text.charCodeAt(++index); isDigit(code); code = text.charCodeAt(++index)) pid = pid * 10 + code - 48;
  if (index === firstDigit || text.charCodeAt(index) !== space) return undefined;
  const wordAt = index + 1;
  const wordEnd = text.indexOf(' ', wordAt);
  const severity = wordEnd === -1 ? text.slice(wordAt) : text.slice(wordAt, wordEnd);
  const level = autoctlLevel(severity);
  if (level === undefined) return undefined;
  // pg_autoctl pads the severity to five characters.
  const start = Math.min(text.length, wordAt + 6);
  place.lastIndex = start;
  return {timeOfDay, pid, severity, level, start: start + (place.exec(text)?.[0].length ?? 0)};
}

const space = 32;
const colon = 58;
