import {parseArgs} from 'node:util';

/** The server that psql connects to. Without a host, it uses the socket in its container. */
export type PsqlTarget = {
  database: string | undefined;
  user: string | undefined;
  host: string | undefined;
  port: number | undefined;
};

export type PsqlOptions = PsqlTarget & {commands: readonly string[]; separator: string; stopOnError: boolean};

/** Parses the options of psql that pgaf uses, with defaults from libpq's environment variables. `-d` may be a connection string. */
export function parsePsqlOptions(argv: readonly string[], environment: Readonly<Record<string, string>>): PsqlOptions {
  const valued = {type: 'string', multiple: true} as const;
  const {values} = parseArgs({
    args: argv.slice(1),
    options: {c: valued, d: valued, p: valued, v: valued, F: valued},
    strict: false,
  });
  const all = (letter: 'c' | 'd' | 'p' | 'v' | 'F') => values[letter]?.map(String) ?? [];
  const [database = ''] = all('d');
  const settings = new Map([...database.matchAll(/(\w+)='?([^\s']+)/g)].map(([, key, value]) => [key, value]));
  return {
    commands: all('c'),
    database: (settings.get('dbname') ?? database) || environment.PGDATABASE || undefined,
    user: settings.get('user') ?? (environment.PGUSER || undefined),
    host: settings.get('host'),
    port: Number(all('p')[0] ?? settings.get('port') ?? environment.PGPORT) || undefined,
    separator: all('F')[0] ?? '|',
    stopOnError: all('v').includes('ON_ERROR_STOP=1'),
  };
}
