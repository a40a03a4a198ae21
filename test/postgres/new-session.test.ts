import {execFileSync} from 'node:child_process';
import {expect, test} from 'vitest';
import {askNewSession, parseNewSession} from '../../source/postgres/new-session.ts';

/** Runs the line of the shell with a psql that prints these words and ends with this status. */
function tried(words: string, status: number) {
  const line = askNewSession.split('\\! ')[1];
  const printed = execFileSync('sh', [
    '-c',
    `said=$1; psql() { echo "$said" >&2; return ${status}; }; ${line}`,
    'sh',
    words,
  ]);
  return parseNewSession(String(printed).trim(), undefined);
}

test('a session that starts with a warning has started', () => {
  expect(tried('WARNING:  database "postgres" has a collation version mismatch', 0)).toEqual({failures: 0});
});

test('a session that is refused gives the reason', () => {
  const words =
    'psql: error: connection to server on socket "/tmp/.s.PGSQL.5432" failed: FATAL:  sorry, too many clients already';
  expect(tried(words, 2)).toEqual({failures: 1, error: 'sorry, too many clients already'});
});
