import {maskPasswords} from '../secrets/mask-passwords.ts';

/** Matches a line of PostgreSQL's log, even if pg_autoctl repeats it in its own log. A line that begins with a tab continues a statement. */
const entryPattern = /^(?!\t)(.*?)\b(LOG|WARNING|ERROR|FATAL|PANIC|DETAIL|HINT|CONTEXT|STATEMENT|QUERY): {2}(.*)$/;

/** Errors that end one session or one attempt to connect, and never the server. */
const ofOneConnection =
  /^(?:the database system is|terminating |connection to |canceling |could not (?:connect|receive|send|start WAL)|no pg_hba|pg_hba\.conf rejects|\S+ authentication failed|(?:role|database) ".*" (?:does not|is not)|permission denied for|sorry, too many|too many connections|remaining connection|unsupported frontend|no PostgreSQL user|number of requested standby)/;

/** Log messages that show that the server has started or was stopped later. An error before them is not why the server is down. */
const laterLife = /^(?:received \w+ shutdown request|database system is ready to accept|starting PostgreSQL)/;

/** How many log entries explain a failed start. PostgreSQL names the file and the line in the entries before "contains errors". */
const mostReasons = 3;

type Entry = {prefix: string; level: string; text: string};

/**
 * Finds the error with which PostgreSQL has exited or failed to start, with passwords masked. Each entry is one line: the FATAL or PANIC, its DETAIL and
 * HINT, and then what the same process logged just before. Returns undefined if the log has no such error.
 */
export function startFailureIn(log: string): string | undefined {
  const entries = log.split('\n').flatMap((line): readonly Entry[] => {
    const [, prefix = '', level, text = ''] = entryPattern.exec(line) ?? [];
    // After `failed: ` comes the error of another server, which says nothing about this one.
    return level === undefined || prefix.endsWith('failed: ') ? [] : [{prefix, level, text}];
  });
  const place = entries.findLastIndex(
    ({level, text}) => level === 'PANIC' || (level === 'FATAL' && !ofOneConnection.test(text)),
  );
  const [fatal, ...later] = place < 0 ? [] : entries.slice(place);
  if (fatal === undefined || later.some(({text}) => laterLife.test(text))) return undefined;
  const next = later.findIndex(({level}) => !['DETAIL', 'HINT', 'CONTEXT'].includes(level));
  // PostgreSQL also names the lines of pg_hba.conf that it only skips.
  const isSkipped = (index: number) =>
    entries.findLast(({level}, before) => before <= index && level === 'LOG')?.text.includes('cannot match because');
  const reasons = entries
    .slice(0, place)
    .filter((each, index) => each.level !== 'CONTEXT' || !isSkipped(index))
    .filter(each => momentOf(each) === momentOf(fatal) && /\b(?:line \d+|invalid|could not|not be)\b/.test(each.text))
    .slice(-mostReasons);
  return [fatal, ...(next < 0 ? later : later.slice(0, next)), ...reasons]
    .map(({level, text}) => maskPasswords(`${level}: ${text.trim()}`).slice(0, 500))
    .join('\n');
}

/** The log prefix without milliseconds and SQLSTATE. Entries that one process logged in the same second have the same result. */
function momentOf({prefix}: Entry): string {
  return prefix.replace(/\.\d{3}\b/, '').replace(/(?<= )[\dFHPX][\dA-Z]{4}(?= )/, '');
}

/** Finds the last FATAL or PANIC error among the errors of a log, and returns its lines. The result is empty if there is no such error. */
export function startFailureAmong(errors: readonly string[]): readonly string[] {
  return errors.findLast(error => /^(?:FATAL|PANIC): /.test(error))?.split('\n') ?? [];
}
