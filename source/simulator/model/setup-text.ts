import {unsafeParameters} from '../../cluster/setup/unsafe-parameters.ts';
import {setupMark} from '../../postgres/setup/setup-queries.ts';
import {dataDirectory, userId} from './machines/paths.ts';
import type {World} from './world.ts';

const access = [
  {line_number: 1, type: 'local', database: ['all'], user_name: ['all'], auth_method: 'trust'},
  {
    line_number: 2,
    type: 'host',
    database: ['all', 'replication'],
    user_name: ['all'],
    address: 'all',
    auth_method: 'scram-sha-256',
  },
];

/** The output of the console's setup script in a container. All simulated servers have the same, correct setup. */
export function setupText(world: World, host: string, container: string): string {
  const found = world.postgres(host, container);
  const server = found.ok && {
    started_at: found.value.startedAt,
    wal_oldest: 0,
    wal_kept: 8 * 1024 ** 3,
    owner: 'postgres',
    mistakes: null,
    parameters: unsafeParameters.map(({name, safe}) => ({name, type: 'bool', now: safe, default: safe})),
    access_file: `${dataDirectory}/pg_hba.conf`,
    access,
    databases: [...found.value.catalog.databases.keys()].map(name => ({name, encoding: 'UTF8'})),
    default_encoding: 'UTF8',
  };
  const lines = [
    `data ${dataDirectory}`,
    `user ${userId}`,
    'shm 4096 524288',
    'checksums 1',
    ...(server ? [`server ${JSON.stringify(server)}`, 'autoctl restarted 0 0 0'] : []),
    'end',
  ];
  return lines.map(line => `${setupMark} ${line}\n`).join('');
}
