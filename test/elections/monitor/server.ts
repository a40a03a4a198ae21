import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {basename, join} from 'node:path';
import pg from 'pg';
import {guardScript} from '../../../source/monitor/election-guard.ts';
import {prepareMonitorRoot} from '../../lab/machines/image.ts';
import {waitUntil} from '../../lab/wait.ts';

export const versions = ['2.0', '2.2'] as const;
export type Version = (typeof versions)[number];

/** Both timeouts of the server, in seconds. `calls.ts` scales the ages of each preset to them. */
export const serverTimeout = 5;

export type MonitorServer = {
  /** Resolves with undefined if the statement has crashed the server. */
  query(query: pg.QueryConfig): Promise<pg.QueryResult | undefined>;
  close(): Promise<void>;
};

const script = `bin=$(echo /usr/lib/postgresql/*/bin)
  $bin/initdb --auth=trust --no-sync --locale=C --username=postgres --pgdata "$0/data" >/dev/null
  exec $bin/postgres -D "$0/data" -k "$0" "$@"`;

const settings = [
  ...[
    'listen_addresses=',
    'fsync=off',
    'synchronous_commit=off',
    'jit=off',
    'plan_cache_mode=force_generic_plan',
    'max_wal_size=32MB',
    'min_wal_size=32MB',
    'dynamic_shared_memory_type=mmap',
  ],
  ...['log_min_messages=panic', 'autovacuum=off', 'shared_preload_libraries=pgautofailover'],
  // The model's nodes have no address that a health check could try.
  'pgautofailover.enable_health_checks=off',
  'pgautofailover.startup_grace_period=1',
  'pgautofailover.enable_version_checks=off',
  `pgautofailover.node_considered_unhealthy_timeout=${serverTimeout}s`,
  `pgautofailover.primary_demote_timeout=${serverTimeout}s`,
];

/** Starts PostgreSQL with Debian's build of the extension, on a socket only. It needs root. */
export async function startMonitor(version: Version, hasGuard: boolean): Promise<MonitorServer> {
  const root = await prepareMonitorRoot(version === '2.0' ? 'bookworm' : 'trixie', console.log);
  const folder = mkdtempSync(join(root, 'tmp/monitor-'));
  const inRoot = ['chroot', '--userspec=postgres:postgres', root, 'sh', '-ec', script, `/tmp/${basename(folder)}`];
  // The server ends with this process, however that ends.
  const argv = ['--pdeathsig=KILL', 'unshare', '--pid', '--ipc', '--fork', '--kill-child', 'sh', '-ec'];
  const start = ['chmod 777 "$0"; "$@"', folder, ...inRoot, ...settings.flatMap(each => ['-c', each])];
  const server = spawn('setpriv', [...argv, ...start], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: {PATH: process.env.PATH},
  });
  const ended = once(server, 'close');
  let client = new pg.Client();
  const connects = () => {
    client = new pg.Client({
      host: folder,
      port: 5432,
      user: 'postgres',
      database: 'postgres',
      ssl: false,
      pipeline: true,
    });
    client.on('error', () => undefined);
    return client.connect().then(
      () => true,
      () => false,
    );
  };
  await waitUntil('the monitor starts', 120_000, connects, 50);
  await client.query('create extension pgautofailover cascade');
  if (hasGuard) await client.query(guardScript);
  await client.query(readFileSync(new URL('play-call.sql', import.meta.url), 'utf8'));
  // A health check counts only if it is newer than the server.
  await client.query(`select pg_sleep_until(pg_postmaster_start_time() + interval '${serverTimeout + 1} s')`);
  let recovery: Promise<unknown> = Promise.resolve();
  const crashedClients = new WeakSet<pg.Client>();

  // Statements are pipelined, so the first one without an answer has caused the crash.
  async function query(config: pg.QueryConfig): Promise<pg.QueryResult | undefined> {
    await recovery;
    const used = client;
    try {
      return await used.query(config);
    } catch (error) {
      if (error instanceof pg.DatabaseError) throw error;
      if (crashedClients.has(used)) return query(config);
      crashedClients.add(used);
      recovery = waitUntil('the monitor recovers', 120_000, connects, 20);
      return undefined;
    }
  }

  return {
    query,
    async close() {
      await client.end();
      server.kill('SIGKILL');
      await ended;
      rmSync(folder, {recursive: true, force: true, maxRetries: 5});
    },
  };
}
