import {execFileSync} from 'node:child_process';
import {join} from 'node:path';
import pg from 'pg';
import {expect, onTestFinished, test} from 'vitest';
import {databaseScript} from '../../source/bootstrap/files/application.ts';
import {scramVerifier} from '../../source/bootstrap/files/secrets.ts';
import {serverPrograms, startPrimary} from './postgres-pair.ts';

const programs = serverPrograms();

async function startServer() {
  const {primary, close} = await startPrimary(programs ?? '', {user: 'admin', password: 'admin', database: 'shop'});
  onTestFinished(close);
  const admin = await primary.client();
  onTestFinished(() => admin.end());
  await admin.query('create role shopper; alter database shop owner to shopper; set role shopper');

  /** Creates a login of shop twice, as a resumed bootstrap does, and logs in. */
  async function logIn(more: {user: string; readsFor?: string; actsFor?: string}) {
    const {port} = primary;
    const input = databaseScript(
      {name: 'shop', from: [], ...more},
      scramVerifier('secret', Buffer.alloc(16)),
      'C.UTF-8',
    );
    const argv = ['-Xq', '-v', 'ON_ERROR_STOP=1', '-h', admin.host, '-p', String(port), '-U', 'admin', 'postgres'];
    for (const _ of ['first', 'resumed']) execFileSync(join(programs ?? '', 'psql'), argv, {input});
    const ssl = {rejectUnauthorized: false};
    const client = new pg.Client({host: '127.0.0.1', port, user: more.user, password: 'secret', database: 'shop', ssl});
    await client.connect();
    onTestFinished(() => client.end());
    return client;
  }
  return {admin, logIn};
}

test.skipIf(!programs)('a reader reads present and future tables, writes none, and sees no password hash', async () => {
  const {admin, logIn} = await startServer();
  await admin.query('create schema "Old"; create table "Old"."a b" (id serial); create view seen as select 1');
  const reader = await logIn({user: 'viewer', readsFor: 'shopper'});
  await admin.query('create schema later; create table later.orders (id serial)');
  for (const table of ['"Old"."a b"', 'seen', 'later.orders', 'later.orders_id_seq'])
    await expect(reader.query(`table ${table}`)).resolves.toMatchObject({command: 'SELECT'});
  for (const statement of ['table pg_authid', 'table pg_shadow', 'delete from later.orders', 'create table later.x ()'])
    await expect(reader.query(statement)).rejects.toThrow('permission denied');
});

test.skipIf(!programs)('a further login writes, and its new tables belong to the owner', async () => {
  const {admin, logIn} = await startServer();
  await admin.query('create table orders (id serial)');
  const reader = await logIn({user: 'viewer', readsFor: 'shopper'});
  const worker = await logIn({user: 'worker', actsFor: 'shopper'});
  await worker.query('insert into orders default values; create table jobs as table orders');
  expect((await reader.query('table jobs')).rows).toEqual([{id: 1}]);
  await expect(admin.query('drop table jobs')).resolves.toMatchObject({command: 'DROP'});
  await expect(worker.query('table pg_authid')).rejects.toThrow('permission denied');
});
