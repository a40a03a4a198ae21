import {serverFaultOf} from '../../application/logged-error.ts';
import {startFailureIn} from '../../causes/start-failure.ts';
import {maskPasswords} from '../../secrets/mask-passwords.ts';

/** How many of the last errors are kept. */
const most = 5;

/** Matches an error of the server. After another severity, or in a continuation line, words such as ERROR come from an application. */
const ownError =
  /^(?!\t)(?:(?!\b(?:LOG|NOTICE|WARNING|DETAIL|HINT|CONTEXT|STATEMENT|QUERY): {2}).)*?\b(?:FATAL|PANIC|ERROR):?\s+(?!invalid input |syntax error at )(\S.*)$/;

/** Splits a log before each line that does not continue an entry of PostgreSQL. */
const entryStart = /\n(?!\t|.*\b(?:DETAIL|HINT|CONTEXT|STATEMENT|QUERY|LOCATION): {2})/;

/**
 * Returns the last distinct errors in a log of pg_autoctl (`08:00:01 1 FATAL text`) or PostgreSQL (`… [12] FATAL:  text`), oldest first and without
 * their times. The error with which PostgreSQL exited comes last, in several lines (`startFailureIn`). Passwords are masked.
 */
export function logErrorsIn(log: string): readonly string[] {
  const found = log.split(entryStart).flatMap(entry => {
    const errors = entry.split('\n').flatMap(line => ownError.exec(line)?.[1] ?? []);
    if (!/^[^\n]*\bERROR: {2}.*\bSTATEMENT: {2}/s.test(entry)) return errors;
    // The error of a client's statement does not say why a server is down, unless it is a fault of the server.
    return errors.filter(text => !/ at RAISE$/m.test(entry) && serverFaultOf({text, severity: 'ERROR'}) !== undefined);
  });
  const latest = [...new Set(found.toReversed().map(text => maskPasswords(text.trim()).slice(0, 500)))];
  return [...latest.slice(0, most).toReversed(), ...[startFailureIn(log) ?? []].flat()];
}
