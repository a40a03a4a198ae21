import {execFile} from 'node:child_process';
import {existsSync} from 'node:fs';
import {promisify} from 'node:util';
import type {MonitorReading} from '../../source/cluster/servers/monitor-reading.ts';
import {installGuardArgv, installGuardStatements} from '../../source/monitor/install-guard.ts';
import {type ParsedReading, parseReading} from '../../source/monitor/reading.ts';
import {readingQuery} from '../../source/monitor/reading-query.ts';
import {startPrimary} from '../connect/postgres-pair.ts';

/** The folder of the programs of a PostgreSQL that has the extension pgautofailover; undefined if none is installed. */
export const monitorPrograms = ['18', '17', '16', '15']
  .filter(major => existsSync(`/usr/share/postgresql/${major}/extension/pgautofailover.control`))
  .map(major => `/usr/lib/postgresql/${major}/bin`)[0];

const settings = `shared_preload_libraries = 'pgautofailover'
pgautofailover.enable_health_checks = off
pgautofailover.startup_grace_period = 1`;

export type RealMonitor = Awaited<ReturnType<typeof startMonitor>>;

/** The real extension on loopback. It has no nodes but rows, so it checks nobody's health. */
export async function startMonitor() {
  const login = {user: 'docker', password: 'secret', database: 'pg_auto_failover'};
  const {primary, close} = await startPrimary(monitorPrograms ?? '', login, settings);
  const client = await primary.client();
  await client.query('create role autoctl_node login; create extension pgautofailover cascade');
  const env = {PATH: `${monitorPrograms}:${process.env.PATH}`, PGHOST: client.host, PGUSER: login.user};

  /** Runs what pgaf would run in the monitor's container. */
  async function run([program = '', ...words]: readonly string[], input = ''): Promise<string> {
    const running = promisify(execFile)(program, words, {env});
    running.child.stdin?.end(input);
    return (await running).stdout.trim();
  }

  async function read(): Promise<ParsedReading> {
    const {rows} = await client.query<{reading: unknown}>(readingQuery, ['default', -1]);
    const parsed = parseReading(rows[0]?.reading, 'default');
    if (!parsed.ok) throw new Error(parsed.problem.message);
    return parsed.value;
  }

  return {
    client,
    server: primary,
    run,
    read,
    guard: async (): Promise<MonitorReading['electionGuard']> => (await read()).reading.electionGuard,
    install: () => run(installGuardArgv(primary.port), installGuardStatements),
    async close() {
      await client.end();
      await close();
    },
  };
}
