import {safeLine} from '../../text/safe-line.ts';
import type {SeverityWord} from '../severity.ts';
import {severityWord} from '../severity.ts';

/** A record of PostgreSQL's csvlog or jsonlog, with its parts in the order of the plain log. */
export type PostgresRecord = {
  timestamp: string;
  pid: number | null;
  severity: string;
  meaning: SeverityWord;
  /** The client as `user@database`, as far as user and database are known. */
  client: string;
  message: readonly string[];
  lines: readonly string[];
};

type Fields = {
  timestamp: string;
  pid: string;
  severity: string;
  user: string;
  database: string;
  message: string;
  parts: readonly (readonly [name: string, text: string])[];
};

/** Whether a line may begin a record of the csvlog: after the time come user and database, which may be empty, and the pid. */
export function beginsCsvRecord(text: string): boolean {
  return csvBeginning.test(text);
}

const csvBeginning =
  /^"?\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(?:\.\d+)? [^,"]{1,12}"?,(?:"(?:[^"]|"")*"|[^",]*),(?:"(?:[^"]|"")*"|[^",]*),"?\d*"?,/;

/** Whether a line has an odd number of quotes. If a record has an odd number so far, its field continues on the next line. */
export function hasOpenQuote(text: string): boolean {
  let isOpen = false;
  for (let at = text.indexOf('"'); at !== -1; at = text.indexOf('"', at + 1)) isOpen = !isOpen;
  return isOpen;
}

/**
 * Parses a csvlog record of PostgreSQL 9 to 18. Later versions only add columns at the end. Returns undefined if the text has other columns, or if
 * the record was cut off before its message.
 */
export function readCsvRecord(text: string): PostgresRecord | undefined {
  const columns = csvColumns(text);
  const [timestamp = '', user = '', database = '', pid = ''] = columns;
  const [severity = '', , message, detail = '', hint = '', query = ''] = columns.slice(11);
  const [context = '', statement = '', , location = ''] = columns.slice(18);
  if (message === undefined) return undefined;
  const parts = [
    ['DETAIL', detail],
    ['HINT', hint],
    ['QUERY', query],
    ['CONTEXT', context],
    ['LOCATION', location],
    ['STATEMENT', statement],
  ] as const;
  return recordOf({timestamp, pid, severity, user, database, message, parts});
}

function csvColumns(text: string): readonly string[] {
  const columns: string[] = [];
  let at = 0;
  while (at <= text.length) {
    if (text[at] !== '"') {
      const comma = text.indexOf(',', at);
      const end = comma === -1 ? text.length : comma;
      columns.push(text.slice(at, end));
      at = end + 1;
      continue;
    }
    let end = text.indexOf('"', at + 1);
    while (end !== -1 && text[end + 1] === '"') end = text.indexOf('"', end + 2);
    if (end === -1) end = text.length;
    columns.push(text.slice(at + 1, end).replaceAll('""', '"'));
    at = end + 2;
  }
  return columns;
}

/** Parses a record of the jsonlog. Returns undefined for any other JSON object. */
export function readJsonRecord(value: Readonly<Record<string, unknown>>): PostgresRecord | undefined {
  const text = (name: string) => {
    const field = value[name];
    return typeof field === 'string' || typeof field === 'number' ? String(field) : '';
  };
  if (typeof value.error_severity !== 'string') return undefined;
  const names = [
    ['DETAIL', 'detail'],
    ['HINT', 'hint'],
    ['QUERY', 'internal_query'],
    ['CONTEXT', 'context'],
    ['STATEMENT', 'statement'],
  ] as const;
  return recordOf({
    timestamp: text('timestamp'),
    pid: text('pid'),
    severity: text('error_severity'),
    message: text('message'),
    user: text('user'),
    database: text('dbname'),
    parts: names.map(([name, key]) => [name, text(key)]),
  });
}

function recordOf({timestamp, pid, severity, user, database, message, parts}: Fields): PostgresRecord | undefined {
  const meaning = severityWord(severity);
  if (meaning === undefined) return undefined;
  return {
    timestamp: safeLine(timestamp.replaceAll('\u00a0', ' ')),
    severity,
    meaning,
    message: linesOf(message),
    pid: /^\d+$/.test(pid) ? Number(pid) : null,
    client: user === '' && database === '' ? '' : safeLine(`${user}@${database}`),
    lines: parts.flatMap(([name, text]) => (text === '' ? [] : linesOf(`${name}:  ${text}`))),
  };
}

function linesOf(text: string): string[] {
  return text.split(/\r?\n/).map(line => safeLine(line).trimEnd());
}
