import type {NewSession} from '../cluster/application/attempts.ts';

const mark = 'pgaf_session';

/** psql's input that starts a second psql with the same login, and prints its words if it fails. A warning is no failure. It sends no statement. */
export const askNewSession = String.raw`\setenv PGPORT :PORT
\! set -f; echo ${mark} $(words=$(PGCONNECT_TIMEOUT=2 psql -X -w -d postgres -c '' 2>&1 </dev/null) || echo $words)
`;

/** Parses the output of `askNewSession`, and counts the failures in a row. Returns undefined for any other line. */
export function parseNewSession(line: string, before: NewSession | undefined): NewSession | undefined {
  if (line !== mark && !line.startsWith(`${mark} `)) return undefined;
  const error = line.slice(mark.length + 1).replace(/^.*? failed: (?:FATAL: +)?/, '');
  return error === '' ? {failures: 0} : {failures: (before?.failures ?? 0) + 1, error: error.slice(0, 300)};
}
