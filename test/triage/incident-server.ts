import {execFileSync, spawnSync} from 'node:child_process';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import pg from 'pg';
import {expect, onTestFinished, vi} from 'vitest';
import {namedObject} from '../../source/cluster/causes/named-object.ts';
import type {NamedObject} from '../../source/cluster/readings/postgres/object-inspection.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {messagesQuery} from '../../source/postgres/clients/log-queries.ts';
import {parseLog} from '../../source/postgres/clients/parse-log.ts';
import {inspectionArgv, parseObjectInspection} from '../../source/postgres/inspect-object.ts';
import {record} from '../../source/text/json.ts';
import {cluster, container, host, sample} from '../cluster/example-cluster.ts';
import {startPrimary} from '../connect/postgres-pair.ts';

export const patience = {timeout: 60_000};

/** `docker exec` runs its program on this machine. */
const docker = `#!/bin/sh
shift
while :; do
  case $1 in -e) export "$2"; shift ;; -*) ;; *) break ;; esac
  shift
done
shift
exec "$@"
`;

export type IncidentServer = Awaited<ReturnType<typeof startIncidentServer>>;

/** A real server in the place of pg_node1. The superuser is admin, and the role shop owns the database shop. */
export async function startIncidentServer(programs: string) {
  const settings = [
    'logging_collector = on',
    'lc_messages = C',
    "log_line_prefix = '%m [%p] %e %q%u@%d '",
    'deadlock_timeout = 20ms',
    'max_prepared_transactions = 2',
    'wal_level = logical',
  ];
  const server = await startPrimary(
    programs,
    {user: 'admin', password: 'secret', database: 'shop'},
    settings.join('\n'),
  );
  const {port, data, log} = server.primary;
  const admin = await server.primary.client();
  await admin.query('create role shop login; alter database shop owner to shop');
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-fix-'));
  writeFileSync(join(folder, 'docker'), docker, {mode: 0o755});

  const answer = async (query: string, client = admin) => Object.values(record((await client.query(query)).rows[0]))[0];
  const environment = (user: string, serverPort = port) => ({
    PATH: `${folder}:${programs}:${process.env.PATH}`,
    PGHOST: dirname(data),
    PGPORT: `${serverPort}`,
    PGUSER: user,
    PGDATABASE: 'shop',
    PGCLIENTENCODING: 'UTF8',
  });

  function inspect(object: NamedObject) {
    const [program = '', ...argv] = inspectionArgv(object, ['docker'], container('pg_node1'), port);
    return parseObjectInspection(object, execFileSync(program, argv, {env: environment('admin'), encoding: 'utf8'}));
  }

  /** Runs a command in a shell on the host. */
  function type(command: string, serverPort = port) {
    const {status, stderr} = spawnSync('sh', ['-c', command], {
      env: environment('admin', serverPort),
      cwd: folder,
      encoding: 'utf8',
    });
    return {status, stderr};
  }

  return {
    primary: server.primary,
    admin,
    answer,
    environment,
    inspect,
    type,
    /** A session that ends with its test. */
    async session(application: string, user = 'shop', database = 'shop') {
      const client = new pg.Client({host: dirname(data), port, user, database, application_name: application});
      await client.on('error', () => undefined).connect();
      const pid = await answer('select pg_backend_pid()', client);
      onTestFinished(async () => void (await answer(`select pg_terminate_backend(${pid})`)));
      return client;
    },
    /** Lets each of these fail three times. Returns a cluster whose primary has logged that for 20 s, with the look at the object that the error names. */
    async withErrors(...failures: readonly (() => Promise<unknown>)[]): Promise<Snapshot> {
      writeFileSync(join(data, `${await answer('select pg_current_logfile()')}`), '');
      for (const fail of [...failures, ...failures, ...failures]) await expect(fail()).rejects.toThrow();
      await admin.query("do $$ begin raise log 'the end'; end $$");
      await vi.waitFor(() => expect(log()).toContain('the end'), patience);
      const times = {count: 20, lastMinute: 20, busySeconds: 20, firstAgoSeconds: 19, agoSeconds: 0};
      const errors = parseLog(record(await answer(messagesQuery))).errors.map(error => ({...error, ...times}));
      const seldom = sample({setupStamp: '', clients: {only: {}, errors}});
      const object = namedObject(host(1, {seldom}));
      const look = object && inspect(object);
      return cluster({hosts: [host(1, {seldom, ...(look && {objectLook: sample(look)})}), host(2), host(3)]});
    },
    /** Pastes the command of a screen twice. */
    paste(screen: string): void {
      const command = commandOn(screen) ?? 'false';
      expect([type(command), type(command)], screen).toMatchObject([{status: 0}, {status: 0}]);
    },
    async close() {
      await admin.end();
      await server.close();
      rmSync(folder, {recursive: true});
    },
  };
}

/** The command for a host on the first screen of triage. */
export function commandOn(screen: string): string | undefined {
  return /^ +(?:docker exec|printf) (?:.*\\\n)*.*/m.exec(screen)?.[0];
}
