/** The nodes and the routers drop a client that has acknowledged nothing for this long. Linux alone would keep its session and its locks for two hours. */
export const lostClientSeconds = 180;

/** The parameters that a new cluster starts with, unless the configuration has other values. */
const firstParameters: Readonly<Record<string, string>> = {
  // PostgreSQL's default, with the SQLSTATE, the role and the database. The findings about errors name them.
  log_line_prefix: '%m [%p] %e %q%u@%d ',
  tcp_keepalives_idle: '60',
  tcp_keepalives_interval: '10',
  tcp_user_timeout: `${lostClientSeconds}s`,
  // Otherwise a statement runs on, and commits, long after its client has given up.
  client_connection_check_interval: '10s',
};

/** The lines for psql that set them. PostgreSQL 13 does not know all of them. */
export function firstParameterStatements(
  configured: Readonly<Record<string, string>>,
  more: Readonly<Record<string, string>> = {},
): readonly string[] {
  return Object.entries({...firstParameters, ...more})
    .filter(([name]) => !(name in configured))
    .map(
      ([name, value]) =>
        `select $$alter system set ${name} = '${value}'$$ from pg_settings where name = '${name}' \\gexec\n`,
    );
}
