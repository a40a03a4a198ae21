import type {AccessRule} from '../../source/cluster/setup/access-rules.ts';
import type {Parameter, ServerSetup, SetupReading} from '../../source/cluster/setup/setup-reading.ts';

export const data = '/var/lib/postgres/pgaf';

/** Lines of pg_hba.conf as PostgreSQL lists them. */
export function accessRules(...lines: readonly string[]): readonly AccessRule[] {
  return lines.map((text, index) => {
    const [type = '', databases = '', users = '', ...rest] = text.split(' ');
    const [address = '', method = '', ...options] = type === 'local' ? ['local', ...rest] : rest;
    const place = {file: `${data}/pg_hba.conf`, line: index + 1};
    return {...place, type, databases: databases.split(','), users: users.split(','), address, method, options};
  });
}

/** A parameter that line 7 of postgresql.conf sets. */
export function parameter(now: string, next = now, waitsFor?: Parameter['waitsFor']): Parameter {
  return {now, next, place: {file: `${data}/postgresql.conf`, line: 7}, ...(waitsFor === undefined ? {} : {waitsFor})};
}

export type SetupChanges = Partial<Omit<SetupReading, 'server'>> & {server?: Partial<ServerSetup> | null};

/** A server that is set up correctly, with these changes. `server: null`: its PostgreSQL does not run. */
export function setupReading(startedAt: number, {server, ...more}: SetupChanges = {}): SetupReading {
  const files = {dataDirectory: data, userId: 999, refusal: [], badFiles: [], tablespaces: [], ...more};
  if (server === null) return files;
  return {
    keeper: {origin: 'restarted', hasTimelineChanged: false, recentRestarts: {postgres: 0, 'node-active': 0}},
    ...files,
    server: {
      ...{startedAt, owner: 'postgres', mistakes: [], clients: [], databases: [], defaultEncoding: 'UTF8'},
      accessFile: `${data}/pg_hba.conf`,
      access: accessRules('local all all trust', 'host all,replication all all scram-sha-256'),
      isAccessUnloaded: false,
      ...server,
      parameters: {max_connections: parameter('100'), ...server?.parameters},
    },
  };
}
