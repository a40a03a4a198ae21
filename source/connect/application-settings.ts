import {applicationPassword, type DatabaseAddress} from '../bootstrap/files/application.ts';

/** The content of `application.env` on a host. It includes a password, so it must never appear in a log or a message. */
export type ApplicationSettings = {
  nodes: DatabaseAddress['nodes'];
  database: string;
  user: string;
  sslMode: string;
  password: string | undefined;
};

/** Parses `application.env`. Returns undefined if a required variable is missing. */
export function parseApplicationFile(text: string): ApplicationSettings | undefined {
  const values = new Map(
    text.split('\n').flatMap((line): [string, string][] => {
      const [, name, value] = /^(PG[A-Z]+)=(.*)$/.exec(line) ?? [];
      return name === undefined || value === undefined ? [] : [[name, value]];
    }),
  );
  const [hosts, ports, database, user] = ['PGHOST', 'PGPORT', 'PGDATABASE', 'PGUSER'].map(name => values.get(name));
  if (hosts === undefined || ports === undefined || database === undefined || user === undefined) return undefined;
  const numbers = ports.split(',');
  return {
    nodes: hosts.split(',').map((address, index) => ({address, port: Number(numbers[index] ?? numbers[0])})),
    database,
    user,
    sslMode: values.get('PGSSLMODE') ?? 'prefer',
    password: applicationPassword(text),
  };
}
