import {mkdtempSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import pg from 'pg';
import {afterAll, assert, beforeAll, expect, test} from 'vitest';
import {firstParameterStatements} from '../../source/bootstrap/files/first-parameters.ts';
import {dockerHost} from '../../source/connect/application-router.ts';
import {frameworkNamed} from '../../source/connect/frameworks.ts';
import {freePort} from '../free-port.ts';
import {must} from '../lab/command.ts';
import {newerJdbc} from '../router/drivers.ts';
import {answer, runRouter, stagedRouter} from '../router/staged-router.ts';
import {clients, installClients} from './clients.ts';
import {startImpostor} from './impostor.ts';
import {type PairServer, serverPrograms, startPrimary} from './postgres-pair.ts';

// The printed settings in real libraries, against one PostgreSQL. The password has every character that pgaf allows.
const login = {user: 'shopper', password: 'a_.,:@%+=/^!?*-z', database: 'shop', sslMode: 'require'};
const timeout = 600_000;
let server: PairServer;
let stop: (() => Promise<void>) | undefined;
let owner: pg.Client;

function setting(name: string, routerPort?: number): string {
  const {routed, direct, needsCertificate} = frameworkNamed(name) ?? assert.fail(name);
  const proof = {bindsChannel: true, certificateFile: needsCertificate && join(server.data, 'server.crt')};
  const format = routerPort === undefined ? (direct?.setting ?? routed) : routed;
  // A busy machine may need more than the printed 2 s for a login.
  return format({...login, ...proof, nodes: [{address: '127.0.0.1', port: routerPort ?? server.port}]}).replace(
    /(?<=connect_?timeout=)2/i,
    '60',
  );
}

const count = async (from: string) => (await owner.query(`select from ${from}`)).rowCount;

beforeAll(async () => {
  await installClients();
  const {primary, close} = await startPrimary(serverPrograms() ?? '', login);
  [server, stop] = [primary, close];
  const input = `${firstParameterStatements({}).join('')}select pg_reload_conf()`;
  await must(['psql', '-X', '-v', 'ON_ERROR_STOP=1', setting('psql')], {input});
  owner = await server.client();
}, 3 * timeout);
afterAll(() => stop?.());

test.each(Object.entries(clients))('%s logs in with its setting', {timeout}, async (name, argv) => {
  await must([...argv, setting(name), `create table by_${name} as select 1; commit`], {timeout});
  expect(await count(`by_${name}`)).toBe(1);
});

test.each(Object.entries(clients))('%s gives a stranger no password', {timeout}, async (name, argv) => {
  const {port, seen} = await startImpostor();
  // Debian 12 has a JDBC from before channel binding.
  const words = argv === clients.java ? argv.with(2, await newerJdbc()) : argv;
  await expect(must([...words, setting(name, port), 'select'], {timeout})).rejects.toThrow();
  expect(seen.connections).toBeGreaterThan(0);
  expect(seen.passwords).toEqual([]);
});

test('JDBC logs in with channel binding', {timeout}, async () => {
  await must([...clients.java.with(2, await newerJdbc()), setting('java'), 'create table bound as select 1'], {
    timeout,
  });
  expect(await count('bound')).toBe(1);
});

test('a statement and a large batch wait a minute for a lock, directly and through a router', {timeout}, async () => {
  const ports = {port: await freePort(), readPort: await freePort()};
  const nodes = [{name: 'a', address: '127.0.0.1', port: server.port, way: 'direct' as const}];
  await runRouter(
    {...ports, listens: '127.0.0.1', alsoListens: dockerHost.address, admits: ['127.0.0.1'], nodes},
    mkdtempSync(join(tmpdir(), 'pgaf-router-')),
    {PGUSER: login.user, PGDATABASE: login.database, PGPASSWORD: login.password},
  ).sees('a=primary');
  // The default holds each statement at its first row, so the server stops reading while the client still sends.
  await owner.query(
    'create table batch (line text, gate text default pg_advisory_xact_lock_shared(1)::text); select pg_advisory_lock(1)',
  );
  const input = `${'x'.repeat(1000)}\n`.repeat(50_000);
  const all = Promise.allSettled(
    [undefined, ports.port].flatMap(port => [
      must(['psql', '-X', setting('psql', port), '-c', 'copy batch (line) from stdin'], {input, timeout}),
      must([...clients.java, setting('java', port), 'insert into batch default values'], {timeout}),
    ]),
  );
  await expect
    .poll(() => count("pg_locks where waitstart < now() - interval '60 s'"), {timeout: 150_000, interval: 250})
    .toBeGreaterThan(0);
  await owner.query('select pg_advisory_unlock(1)');
  expect((await all).filter(({status}) => status === 'rejected')).toEqual([]);
  expect(await count('batch')).toBe(100_002);
});

test('a statement ends when its client has given up', {timeout}, async () => {
  const client = new pg.Client(setting('node')).on('error', () => undefined);
  await client.connect();
  client.query('select pg_sleep(600)').catch(() => undefined);
  const sleeping = () => expect.poll(() => count("pg_stat_activity where wait_event = 'PgSleep'"), {timeout: 60_000});
  await sleeping().toBe(1);
  client.connection.stream.destroy();
  await sleeping().toBe(0);
});

test('a router closes the sessions of a silent node only when its port is gone too', {timeout}, async () => {
  const router = await stagedRouter({a: answer('primary'), b: answer('standby')});
  await router.sees('a=primary b=standby');
  const [slow, lost] = [router.open(), router.open('readPort')];
  expect([await slow.ask(), await lost.ask()]).toEqual(['a', 'b']);
  router.say({a: 'hang'});
  await router.sees('a=silent');
  router.say({b: 'hang'});
  router.closePort('b');
  await lost.closed;
  expect(await slow.ask()).toBe('a');
});
