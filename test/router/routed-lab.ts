import {readFileSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import pg from 'pg';
import {expect} from 'vitest';
import {parseDocument} from 'yaml';
import {ended, spawnPgaf} from '../commands/run-pgaf.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import type {Lab} from '../lab/lab.ts';
import {waitUntil} from '../lab/wait.ts';

export type RoutedLab = ReturnType<typeof routedLab>;

/** Polls a value that follows the cluster with a delay, as those of a router do. */
export const soon = <T>(value: () => Promise<T>) => expect.poll(value, {timeout: 180_000, interval: 500});

/** A lab's cluster with an application of its own, routers and quick failovers. The lab's own configuration stays as it is. */
export function routedLab(lab: Lab) {
  const file = join(lab.directory, 'routed.yaml');
  const login = {user: 'shopper', database: 'shop', password: ''};
  const pgaf = (...argv: string[]) => ended(spawnPgaf(lab.directory, '--config', file, ...argv));
  const configure = (more: object) => {
    const document = parseDocument(readFileSync(lab.configFile, 'utf8'));
    for (const [key, value] of Object.entries(more)) document.setIn(['clusters', 0, 'bootstrap', key], value);
    writeFileSync(file, document.toString());
  };
  const bootstrap = async (more: object, ...options: string[]) => {
    configure(more);
    const {exitCode, stderr} = await pgaf('apply', '--yes', ...options);
    expect(exitCode, stderr).toBe(0);
    return stderr;
  };
  const asSuperuser = async (sql: string, database = 'postgres') => {
    const {host, container} = await primaryOf(lab);
    const psql = ['psql', '-XAtq', '-d', database, '-c', sql];
    const {exitCode, stdout, stderr} = await lab.dockerExec(host, container, psql, {timeout: 1_800_000});
    expect(exitCode, stderr).toBe(0);
    return stdout.trim();
  };
  const addressOf = (host: string) => lab.hosts().find(({name}) => name === host)?.address ?? '';
  let folder = '';
  const container = `${lab.name}_router`;
  const settings = {database: {name: login.database, user: login.user}, failover: 'quick', router: {}};
  /** `pg_node1|pg_node2,pg_node3`: where a router sends writes and reads. */
  const sends = async (host: string) =>
    (await lab.exec(host, ['docker', 'exec', container, 'cut', '-d|', '-f2,3', '/tmp/status'])).stdout.trim();
  const clientOf = (host: string, port: number, as: object = login): pg.ClientConfig => ({
    ...as,
    host: addressOf(host),
    port,
    ssl: {rejectUnauthorized: false},
  });
  async function connected(host: string, port: number, as: object = login): Promise<pg.Client> {
    const client = new pg.Client(clientOf(host, port, as));
    await client.on('error', () => undefined).connect();
    return client;
  }
  return {
    ...{file, login, container, settings, pgaf, bootstrap, asSuperuser, sends},
    files: async (host: string) => (await lab.exec(host, ['ls', folder])).stdout.trim().split('\n'),
    addressOf,
    clientOf,
    configure,
    connected,
    /** `primary`, `standby`, or the error of a new connection through a router. */
    async reaches(host: string, port = 5000, as?: object): Promise<string> {
      try {
        const client = await connected(host, port, as);
        const {rows} = await client.query('select pg_is_in_recovery() as is_standby').finally(() => client.end());
        return rows[0].is_standby ? 'standby' : 'primary';
      } catch (error) {
        return String(error);
      }
    },
    status: async () => JSON.parse((await pgaf('status', '--json')).stdout),
    async add(more: object = {}) {
      const said = await bootstrap({...settings, ...more});
      const {password, variables} = JSON.parse((await pgaf('connect', '--json', '--show-password')).stdout);
      login.password = password;
      folder = dirname(variables.path);
      await asSuperuser(
        `create table if not exists rows (id text primary key); grant all on rows to ${login.user}`,
        login.database,
      );
      return said;
    },
    async untilRoutersKnow(primary: string, hosts = ['vm1', 'vm2', 'vm3']) {
      for (const host of hosts)
        await waitUntil(`the router on ${host} knows ${primary}`, 120_000, async () =>
          (await sends(host)).startsWith(`${primary}|`),
        );
    },
    /** Leaves the lab as other tests expect it. */
    async remove() {
      const said = await bootstrap({failover: 'standard'}, '--remove-access');
      await asSuperuser(`drop database if exists ${login.database} with (force)`);
      await asSuperuser('drop schema if exists pgaf_pool cascade');
      await asSuperuser(`drop role if exists ${login.user}, pgaf_router`);
      for (const {name} of lab.hosts()) await lab.exec(name, ['rm', '-f', `${folder}/application.env`]);
      return said;
    },
  };
}
