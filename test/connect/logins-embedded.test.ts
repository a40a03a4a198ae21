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
  return {admin, port: primary.port};
}

test.skipIf(!programs)('a reader reads present and future tables, writes none, and sees no password hash', async () => {
  const {admin, port} = await startServer();
  await admin.query(`create role shopper; alter database shop owner to shopper; set role shopper;
    create schema "Old"; create table "Old"."a b" (id serial); create view seen as select 1`);
  const login = {name: 'shop', user: 'viewer', from: [], readsFor: 'shopper'};
  const input = databaseScript(login, scramVerifier('secret', Buffer.alloc(16)), 'C.UTF-8');
  const argv = ['-Xq', '-v', 'ON_ERROR_STOP=1', '-h', admin.host, '-p', String(port), '-U', 'admin', 'postgres'];
  for (const _ of ['first', 'resumed']) execFileSync(join(programs ?? '', 'psql'), argv, {input});
  await admin.query('create schema later; create table later.orders (id serial)');

  const ssl = {rejectUnauthorized: false};
  const reader = new pg.Client({host: '127.0.0.1', port, user: 'viewer', password: 'secret', database: 'shop', ssl});
  await reader.connect();
  onTestFinished(() => reader.end());
  for (const table of ['"Old"."a b"', 'seen', 'later.orders', 'later.orders_id_seq'])
    await expect(reader.query(`table ${table}`)).resolves.toMatchObject({command: 'SELECT'});
  for (const statement of ['table pg_authid', 'table pg_shadow', 'delete from later.orders', 'create table later.x ()'])
    await expect(reader.query(statement)).rejects.toThrow('permission denied');
});
