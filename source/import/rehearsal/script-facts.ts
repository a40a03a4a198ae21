/** What an SQL script needs before it can run. */
export type ScriptFacts = {
  /** May have words that are no roles. An unused role does no harm. */
  roles: readonly string[];
  extensions: readonly string[];
  /** The databases that it creates. */
  databases: readonly string[];
  /** pg_dump has begun it, and its last line is missing. */
  isTruncated: boolean;
};

export const identifierPattern = '"(?:[^"]|"")+"|[^\\s"\',;.()]+';

/** The name that an SQL identifier stands for. */
export function unquoted(identifier: string): string {
  return identifier.startsWith('"')
    ? identifier.slice(1, -1).replaceAll('""', '"')
    : identifier.replace(/[A-Z]/g, letter => letter.toLowerCase());
}

const name = `(?:${identifierPattern})`;
const roleList = new RegExp(`\\b(?:TO|FROM|ROLE|FOR|BY|AUTHORIZATION) (?=(${name}(?:, ?${name})*)|'([^']+)')`, 'gi');

/** Reads the output of scan.sed. */
export function scriptFacts(lines: readonly string[]): ScriptFacts {
  const created = (kind: string) => {
    const statement = new RegExp(`^CREATE ${kind} (?:IF NOT EXISTS )?(${name})`, 'i');
    return [...new Set(lines.flatMap(line => statement.exec(line)?.[1] ?? []).map(unquoted))];
  };
  const roles = lines
    .flatMap(line => [...line.matchAll(roleList)])
    .flatMap(([, list = '', literal]) => literal ?? (list.match(new RegExp(name, 'g')) ?? []).map(unquoted));
  const marks = lines.filter(line => line.startsWith('--'));
  return {
    roles: [...new Set(roles)].filter(each => !/^(public$|none$|pg_)/.test(each)),
    extensions: created('EXTENSION'),
    databases: created('DATABASE'),
    isTruncated: marks.at(-1)?.endsWith('complete') === false,
  };
}

/** A statement that the rehearsal has refused. `losesRows`: not even --force skips it. */
export type RefusedStatement = {statement: string; error: string; losesRows: boolean};

/** Errors that leave the same database: each is a message, and the statement that it counts for. */
const harmlessErrors = [
  [/^unrecognized configuration parameter "transaction_timeout"/, /^SET /],
  [/./, /^SET default_(tablespace|with_oids)/],
  [/already exists$/, /^CREATE (ROLE|USER|SCHEMA public;|EXTENSION plpgsql)/i],
  [/does not exist$/, /^(DROP |ALTER (TABLE|INDEX) .* DROP |SELECT pg_catalog\.lo_unlink)/i],
  // The object is named as a loss already, or belongs to a managed service.
  [/^(?!role ).* does not exist$/, /^(COMMENT ON|GRANT|REVOKE|ALTER .* OWNER TO) /],
  [/./, /^(CREATE|ALTER|COMMENT ON) TABLESPACE |^(GRANT|REVOKE) .* ON TABLESPACE /],
  // These get the cluster's superuser as their owner.
  [/^permission denied to change owner/, /^ALTER (EVENT TRIGGER|FOREIGN DATA WRAPPER) /],
] as const;

/** Reads the errors that `psql --echo-errors` prints. Only the first line of each part counts, because the others may have rows. */
export function refusedStatements(lines: readonly string[]): readonly RefusedStatement[] {
  const refused: RefusedStatement[] = [];
  let error: string | undefined;
  for (const line of lines) {
    const [, kind, text = ''] = /^psql:[^:]*:\d+: (ERROR|STATEMENT|FATAL|error): +(.*)/.exec(line) ?? [];
    if (kind === 'ERROR') error = text.replace(/ at character \d+$/, '');
    else if (kind === 'STATEMENT' && error !== undefined) {
      const message = error;
      const losesRows = /^(COPY|INSERT|CREATE DATABASE|SELECT pg_catalog\.lo|\d)/i.test(text);
      if (!harmlessErrors.some(([words, statement]) => words.test(message) && statement.test(text)))
        refused.push({statement: text, error, losesRows});
      error = undefined;
    } else if (kind !== undefined && !/^invalid command \\(un)?restrict/.test(text))
      refused.push({statement: '', error: text, losesRows: true});
  }
  return refused;
}
