import {type SeverityWord, severityWord} from '../severity.ts';
import {type DatedTime, isDigit} from './dated-time.ts';

/** The parsed prefix and severity of a PostgreSQL log line. The message begins at the index `start`. */
export type PostgresHeading = {
  /** The time of the line, in milliseconds since 1970; NaN if the line has no time, or its zone is unknown. */
  at: number;
  pid: number | null;
  severity: string;
  meaning: SeverityWord;
  start: number;
};

/** What the earlier lines of a log have shown. `hasState`: the first number in brackets is an SQLSTATE, as with `[%e]`. */
export type PrefixLayout = {hasState: boolean};

/**
 * Reads the heading of a line with any log_line_prefix: `%m [%p] `, `%t [%p]: [%l-1] user=%u,db=%d `, `%t:%r:%u@%d:[%p]:`. What all have in
 * common is a severity with a colon and two spaces after the prefix. Undefined: it is no such line.
 */
export function readPostgresHeading(
  text: string,
  from: number,
  time: DatedTime,
  layout: PrefixLayout,
): PostgresHeading | undefined {
  const isDated = time.read(text, from);
  const at = isDated ? time.at : Number.NaN;
  const after = isDated ? time.end : from;
  return (
    (isDated && !layout.hasState ? readUsual(text, at, after) : undefined) ??
    readAny(text, {from, after, at, isDated, time}, layout)
  );
}

/** The fast path for the rest of PostgreSQL's default prefix after the time: ` [123] LOG:  `. */
function readUsual(text: string, at: number, after: number): PostgresHeading | undefined {
  if (text.charCodeAt(after) !== space || text.charCodeAt(after + 1) !== openingBracket) return undefined;
  let index = after + 2;
  if (text.charCodeAt(index) === zero) return undefined;
  let pid = 0;
  for (let code = text.charCodeAt(index); isDigit(code); code = text.charCodeAt(++index)) pid = pid * 10 + code - 48;
  if (text.charCodeAt(index) !== closingBracket || text.charCodeAt(index + 1) !== space) return undefined;
  const first = index + 2;
  const severity = commonWord(text, first);
  if (severity === undefined) return undefined;
  const [word, meaning] = severity;
  return {at, pid, severity: word, meaning, start: first + word.length + 3};
}

const common: ReadonlyArray<readonly [string, SeverityWord]> = [
  ['LOG', 'info'],
  ['ERROR', 'error'],
  ['STATEMENT', 'part'],
  ['DETAIL', 'part'],
  ['WARNING', 'warning'],
  ['FATAL', 'fatal'],
];
const commonHeadings = common.map(([word]) => `${word}:  `);

function commonWord(text: string, at: number): readonly [string, SeverityWord] | undefined {
  for (let index = 0; index < common.length; index++) {
    if (text.startsWith(commonHeadings[index] ?? '', at)) return common[index];
  }
  return undefined;
}

type LinePrefix = {from: number; after: number; at: number; isDated: boolean; time: DatedTime};

function readAny(
  text: string,
  {from, after, at, isDated, time}: LinePrefix,
  layout: PrefixLayout,
): PostgresHeading | undefined {
  const found = findSeverity(text, after);
  if (found === undefined) return undefined;
  const prefix = text.slice(from, found.wordAt);
  const {severity, meaning, start} = found;
  if (isDated) return {at, pid: pidIn(text.slice(after, found.wordAt), layout), severity, meaning, start};
  if (prefix === '') return {at, pid: null, severity, meaning, start};
  // Some prefixes have the time after the pid or in brackets. Others have no time, because syslog adds one.
  const [stamp] = /\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/.exec(prefix) ?? [];
  if (stamp !== undefined && time.read(text, from + prefix.indexOf(stamp))) {
    const rest = prefix.replace(text.slice(from + prefix.indexOf(stamp), time.end), '');
    return {at: time.at, pid: pidIn(rest, layout), severity, meaning, start};
  }
  const seconds = /(?:^|[^\d.])(1\d{9})\.(\d{3})(?!\d)/.exec(prefix);
  if (seconds !== null) {
    const rest = prefix.replace(`${seconds[1]}.${seconds[2]}`, '');
    return {at: Number(`${seconds[1]}${seconds[2]}`), pid: pidIn(rest, layout), severity, meaning, start};
  }
  return /\[\d+(?:-\d+)?\]/.test(prefix) ? {at, pid: pidIn(prefix, layout), severity, meaning, start} : undefined;
}

/** The most characters of a log_line_prefix in which pgaf looks for a severity. */
const longestPrefix = 600;

/**
 * Finds the first severity that a colon and two spaces follow. A user, database or application in the prefix may be named like a severity. So a word
 * is skipped if more of the prefix follows it, or if it follows an equals sign and another severity comes within 64 characters.
 */
function findSeverity(text: string, from: number) {
  const end = from + longestPrefix;
  for (let at = text.indexOf(':  ', from); at !== -1 && at < end; at = text.indexOf(':  ', at + 1)) {
    let wordEnd = at;
    // French has a space before its colon.
    while (wordEnd > from && isBlank(text.charCodeAt(wordEnd - 1))) wordEnd--;
    let wordAt = wordEnd;
    while (wordAt > from && isLetter(text.charCodeAt(wordAt - 1))) wordAt--;
    const severity = text.slice(wordAt, wordEnd);
    const meaning = severityWord(severity);
    if (meaning === undefined) continue;
    if (text.charCodeAt(wordAt - 1) === equalsSign && laterSeverity.test(text.slice(at + 3, end))) continue;
    if (text.lastIndexOf('=', wordAt) >= from && moreOfPrefix.test(text.slice(at + 3, end))) continue;
    return {severity, meaning, wordAt, start: at + 3};
  }
  return findNarrowSeverity(text, from) ?? findJoinedSeverity(text, from);
}

const laterSeverity = /^[^'"]{0,64}(?:^|[\s:|>\]])\p{Lu}{3,}\s?: {2}/u;

/** Finds a severity that is joined to a name, because the prefix does not end with a space: `db=ordersLOG:  `. */
function findJoinedSeverity(text: string, from: number) {
  if (!text.includes(':  ', from)) return undefined;
  const match = /(?<=[^\sA-Z])[A-Z]{3,9}(?=: {2})/.exec(text.slice(from, from + longestPrefix));
  const meaning = severityWord(match?.[0] ?? '');
  if (match === null || meaning === undefined) return undefined;
  const [severity] = match;
  return {severity, meaning, wordAt: from + match.index, start: from + match.index + severity.length + 3};
}

/** Matches more of a log_line_prefix, such as `x,client=192.0.2.1 ERROR:  `. The word before it was then a value, not a severity. */
const moreOfPrefix = /^[^,=]*(?:,\w+=[^,=\s]*)+:? [^\s:]+: {2}/;

/** Finds a severity with only one space after its colon, as in a log whose spaces were collapsed: `[123] LOG: `. */
function findNarrowSeverity(text: string, from: number) {
  if (!text.includes('[', from)) return undefined;
  const match = /^(?:[^[\]]{0,60}\[\d+(?:-\d+)?\]:? ?)([^\s:]+): (?=\S)/.exec(text.slice(from, from + 120));
  const meaning = severityWord(match?.[1] ?? '');
  if (match === null || meaning === undefined) return undefined;
  const [whole, severity = ''] = match;
  return {severity, meaning, wordAt: from + whole.length - severity.length - 2, start: from + whole.length};
}

/** The pid in a prefix: `[123]`, `[123-1]`, `pid=123`, the second half of a session ID `[64098c19.296f]`, or a number on its own. */
function pidIn(whole: string, layout: PrefixLayout): number | null {
  const prefix = withoutState(whole, layout);
  const session = /\b[0-9a-f]{8}\.([0-9a-f]+)\b/.exec(prefix)?.[1];
  const found =
    /\[(\d+)\]/.exec(prefix) ??
    /\[(\d+)-\d+\]/.exec(session === undefined ? prefix : '') ??
    /\b(?:pid|process)[=: ]+(\d+)/i.exec(prefix) ??
    /(?:^|[\s:|<-])(\d+)(?=$|[\s:|>-])/.exec(session === undefined ? prefix : '');
  if (found !== null) return Number(found[1]);
  return session === undefined ? null : Number.parseInt(session, 16);
}

/** The SQLSTATEs that could also be a pid. */
const numericState = /^(?:(?:2[0-8]|4[04]|5[4578])0[0-3]\d|235[01]\d|42[5-9][0-4]\d|53[0-4]00)$/;

/** Removes an SQLSTATE in brackets. One such as 23505 is known only by the earlier lines, or by a pid after it. */
function withoutState(prefix: string, layout: PrefixLayout): string {
  const [bracket = '', value = ''] = /\[(\d+|\d\dP\d\d|(?:P0|XX)\d{3})\]/.exec(prefix) ?? [];
  if (value.length !== 5) return prefix;
  const rest = prefix.replace(bracket, '');
  layout.hasState ||= /^0|\D/.test(value);
  return layout.hasState || (numericState.test(value) && /\[[1-9]\d*\]/.test(rest)) ? rest : prefix;
}

function isBlank(code: number): boolean {
  return code === space || code === 0xa0 || code === 0x202f;
}

function isLetter(code: number): boolean {
  const lower = code | 32;
  return (lower >= 97 && lower <= 122) || isDigit(code) || code === apostrophe || (code > 0x7f && !isBlank(code));
}

const space = 32;
const apostrophe = 39;
const zero = 48;
const equalsSign = 61;
const openingBracket = 91;
const closingBracket = 93;
