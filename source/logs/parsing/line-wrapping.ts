import {parseJsonObject} from '../../text/json.ts';
import {safeLine} from '../../text/safe-line.ts';
import {cutMark} from '../log-entry.ts';
import {TimestampReader} from './timestamp.ts';

/** A log line without the prefix that Docker, Compose or syslog has added. */
type UnwrappedLine = {
  text: string;
  /** When Docker or syslog received the line, in milliseconds since 1970. NaN if that is not known. */
  takenAt: number;
  /** The ID of the process that wrote the line, according to syslog. */
  pid?: number;
  /** The container that wrote the line, in a combined log of Compose. */
  origin?: string;
};

/** Removes the prefixes that Docker, Compose and syslog add to a log line. */
export class LineUnwrapper {
  readonly #timestamps = new TimestampReader();
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  unwrap(line: string): UnwrappedLine {
    const first = line.charCodeAt(0);
    if (first >= zero && first <= nine) return this.#unstamp(line);
    if (first === openingBrace) return this.#unwrapDockerFile(line) ?? {text: line, takenAt: Number.NaN};
    const compose = /^([a-z0-9][\w.-]*) *\| ?(.*)$/s.exec(line);
    if (compose !== null) return {...this.#unstamp(compose[2] ?? ''), origin: compose[1] ?? ''};
    return this.#unwrapSyslog(line) ?? {text: line, takenAt: Number.NaN};
  }

  #unstamp(line: string): UnwrappedLine {
    const stamped = line.charCodeAt(10) === letterT ? this.#timestamps.split(line) : undefined;
    if (stamped === undefined) return {text: line, takenAt: Number.NaN};
    if (!isLetter(stamped.text.charCodeAt(0))) return {text: stamped.text, takenAt: stamped.at};
    const syslog = syslogHeading.exec(stamped.text);
    // Podman and Kubernetes put the stream and a flag before each line in a container's log file.
    const text = stamped.text.replace(/^std(?:out|err) [FP] /, '');
    return {...(syslog === null ? {text} : fromSyslog(syslog)), takenAt: stamped.at};
  }

  /** Unwraps a line of Docker's JSON log file: `{"log":"…\n","stream":"stderr","time":"…"}`. */
  #unwrapDockerFile(line: string): UnwrappedLine | undefined {
    if (!line.startsWith('{"log":')) return undefined;
    const value = parseObject(line);
    if (typeof value?.log !== 'string') return undefined;
    const takenAt = typeof value.time === 'string' ? Date.parse(value.time) : Number.NaN;
    return {text: cleanLine(value.log.replace(/\r?\n$/, '')), takenAt};
  }

  /** Unwraps `Dec 20 10:40:05 vm1 postgres[123]: [5-1] `. syslog omits the year, so this takes the latest year that is not in the future. */
  #unwrapSyslog(line: string): UnwrappedLine | undefined {
    const date = /^([A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d) (.*)$/.exec(line);
    const match = syslogHeading.exec(date?.[2] ?? '');
    if (date === null || match === null) return undefined;
    const now = this.#now();
    const year = new Date(now).getUTCFullYear();
    const thisYear = Date.parse(`${date[1]} ${year} UTC`);
    const takenAt = thisYear > now + dayMs ? Date.parse(`${date[1]} ${year - 1} UTC`) : thisYear;
    return Number.isNaN(takenAt) ? undefined : {...fromSyslog(match), takenAt};
  }
}

/** Matches syslog's host, program and pid, and PostgreSQL's message and line numbers: `vm1 postgres[123]: [5-2] `. */
const syslogHeading = /^\S+ ([\w./-]+)\[(\d+)\]: (?:\[\d+(?:-(\d+))?\] )?(.*)$/;
/** Matches a severity after a log_line_prefix without time and pid. Such a prefix is used with syslog, which adds both. */
const partHeading = /^(?!\d)(?:[^\t]{0,200}[\s,:|>])?\p{Lu}{3,}\s?: {2}/u;

function fromSyslog([, program = '', pid, line = '1', text = '']: RegExpExecArray): {text: string; pid: number} {
  // syslog writes a tab as #011, and the continuation lines of a message may lack their leading tab.
  const tab = ' '.repeat(8);
  const rest = text.replaceAll('#011', tab);
  if (program.includes('postgres') && partHeading.test(rest)) return {text: `[${pid}] ${rest}`, pid: Number(pid)};
  return {text: Number(line) > 1 && !rest.startsWith(tab) ? `${tab}${rest}` : rest, pid: Number(pid)};
}

function isLetter(code: number): boolean {
  return (code | 32) >= 97 && (code | 32) <= 122;
}

const dayMs = 86_400_000;
const letterT = 84;
const space = 32;
const zero = 48;
const nine = 57;
const openingBrace = 123;

export function parseObject(text: string): Readonly<Record<string, unknown>> | undefined {
  return parseJsonObject(text.endsWith(cutMark) ? closed(text) : text);
}

/** Completes a JSON object that pgaf has cut inside a string, possibly in the middle of an escape sequence. */
function closed(text: string): string {
  const kept = text.slice(0, -cutMark.length);
  const lastEscape = kept.lastIndexOf('\\');
  let end = lastEscape >= kept.length - 5 ? lastEscape : kept.length;
  while (kept[end - 1] === '\\') end--;
  return `${kept.slice(0, end)}${cutMark}"}`;
}

/** Matches what precedes the text of a line: Compose's name, Docker's time, and the time, pid and severity of pg_autoctl. */
const outerHeading = /^(?:[a-z0-9][\w.-]* *\| )?(?:\d{4}-\d\d-\d\dT\S+ )?/;
const wholeHeading = /^(?:[a-z0-9][\w.-]* *\| )?(?:\d{4}-\d\d-\d\dT\S+ )?(?:\d\d:\d\d:\d\d \d+ [A-Z]+ +)?/;

/**
 * Cleans a line for display. It removes control sequences, and the zero bytes that a power cut leaves in a file. Of a progress display that
 * overwrites itself with carriage returns, only the last state remains.
 */
export function cleanLine(line: string): string {
  const text = line.includes('\0') ? line.replaceAll('\0', '') : line;
  const end = (text.endsWith('\r') ? text.replace(/\r+$/, '') : text).replace(pastedHeading, heading =>
    heading.replaceAll('\u00a0', ' '),
  );
  return withoutEnd(safeLine(end.includes('\r') ? lastState(end) : end));
}

/** Matches a line that was copied from a web page, which has a no-break space after the time. */
const pastedHeading = /^[\d:.TZ-]+\u00a0.*$/;

/** Removes trailing spaces. A line of only spaces keeps one, because it may be an empty line within a statement. */
export function withoutEnd(line: string): string {
  if (line.charCodeAt(line.length - 1) !== space) return line;
  const text = line.trimEnd();
  return text === '' ? ' ' : text;
}

function lastState(line: string): string {
  const states = line.split('\r').filter(state => state.trim() !== '');
  const [first = '', last = ''] = [states[0], states.at(-1)];
  if (states.length < 2) return first;
  const heading = /^\d\d:\d\d:\d\d \d+ /.test(last) ? outerHeading : wholeHeading;
  return `${heading.exec(first)?.[0] ?? ''}${last}`;
}
