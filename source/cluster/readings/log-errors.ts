import {startFailureIn} from '../causes/start-failure.ts';
import {maskPasswords} from '../secrets/mask-passwords.ts';

/** How many of the last errors are kept. */
const most = 5;

/** Matches an error of the server. After another severity, or in a continuation line, words such as ERROR come from an application. */
const ownError =
  /^(?!\t)(?:(?!\b(?:LOG|NOTICE|WARNING|DETAIL|HINT|CONTEXT|STATEMENT|QUERY): {2}).)*?\b(?:FATAL|PANIC|ERROR):?\s+(?!invalid input |syntax error at )(\S.*)$/;

/**
 * Returns the last distinct errors in a log of pg_autoctl (`08:00:01 1 FATAL text`) or PostgreSQL (`… [12] FATAL:  text`), oldest first and without
 * their times. The error with which PostgreSQL exited comes last, in several lines (`startFailureIn`). Passwords are masked.
 */
export function logErrorsIn(log: string): readonly string[] {
  const found = log.split('\n').flatMap(line => ownError.exec(line)?.[1] ?? []);
  const latest = [...new Set(found.toReversed().map(text => maskPasswords(text.trim()).slice(0, 500)))];
  return [...latest.slice(0, most).toReversed(), ...[startFailureIn(log) ?? []].flat()];
}
