import pg from 'pg';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import {now} from '../cluster/example-cluster.ts';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {commandOn, type IncidentServer, startIncidentServer} from './incident-server.ts';
import {oddNames} from './odd-names.ts';
import {screenText} from './screen-text.ts';

const programs = serverPrograms();

describe.skipIf(programs === undefined)('the fix for "permission denied" on a real server', async () => {
  let server: IncidentServer;
  beforeAll(async () => {
    server = await startIncidentServer(programs ?? '');
    await server.admin.query('create role reader login; create role web login; create role migrator');
  });
  afterAll(() => server.close());

  /** A new schema, in which shop owns two tables that web may change and reader may read. `more` runs as the superuser. */
  async function schemaWith(more: string) {
    await server.admin.query(`
      drop schema if exists app, vault cascade; create schema app authorization shop; set search_path = app;
      alter database shop set search_path = app; grant usage on schema app to reader, web;
      set role shop; create table a (id int); create table b (id int); reset role;
      grant select on a, b to reader; grant select, insert, update, delete on a, b to web; ${more}`);
  }

  async function incident(role: string, statements: readonly string[]) {
    const client = await server.session('web', role);
    const snapshot = await server.withErrors(...statements.map(statement => () => client.query(statement)));
    return {client, screen: screenText(snapshot, now), remedy: assess(snapshot, now).findings[0]?.remedy};
  }

  const granted = (role: string, table: string) =>
    server.answer(`select string_agg(privilege_type, ' ' order by privilege_type) from information_schema.table_privileges
      where grantee = ${pg.escapeLiteral(role)} and table_name = ${pg.escapeLiteral(table)}`);

  test('keeps the owner, so that the application still sees only its tenant', async () => {
    await schemaWith(`create table bills as select generate_series(1, 3) as tenant;
      alter table bills enable row level security; create policy own on bills using (tenant = 2)`);
    const {client, screen} = await incident('shop', ['select * from bills']);
    server.paste(screen);
    expect((await client.query('table bills')).rows).toEqual([{tenant: 2}]);
    expect(await granted('shop', 'bills')).toBe('SELECT');
  });

  test.each([
    ['shop', ["insert into bills (note) values ('a')"], 'INSERT'],
    ['shop', ["insert into bills (note) values ('a') returning id"], 'INSERT SELECT'],
    ['shop', ['insert into app.bills values (1) on conflict (id) do update set note = null'], 'INSERT SELECT UPDATE'],
    ['shop', ['insert into a select id from bills'], 'SELECT'],
    ['shop', ['select * from bills for update'], 'SELECT UPDATE'],
    ['shop', ["UPDATE Bills SET note = 'a'"], 'UPDATE'],
    ['web', ['delete from bills where id = 1'], 'DELETE SELECT'],
    ['web', ['insert into bills default values', 'table bills', 'update bills set id = id'], 'INSERT SELECT UPDATE'],
  ])('grants %s only what %j needs', async (role, statements, privileges) => {
    await schemaWith('create table bills (id serial primary key, note text)');
    const {client, screen} = await incident(role, statements);
    server.paste(screen);
    for (const statement of statements) await client.query(statement);
    expect(await granted(role, 'bills')).toBe(privileges);
  });

  test('the writes that another role is denied do not count for the application', async () => {
    await schemaWith('create table bills (id int)');
    const [reader, shop] = [await server.session('report', 'reader'), await server.session('web')];
    const snapshot = await server.withErrors(
      () => reader.query('delete from bills'),
      () => shop.query('table bills'),
    );
    server.paste(screenText(snapshot, now));
    expect([await granted('shop', 'bills'), await granted('reader', 'bills')]).toEqual(['SELECT', null]);
  });

  test.each([
    [
      'a sequence that fills its table',
      'web',
      'create table c (id serial); grant insert on c to web',
      'insert into c default values',
    ],
    [
      'the schema of its table',
      'web',
      'create schema vault; create table vault.c (); grant select on vault.c to web',
      'table vault.c',
    ],
    [
      'a new table of the owner whose others it reads',
      'reader',
      'set role shop; create table c (); reset role',
      'table c',
    ],
    [
      'a table that has only the default privileges of its owner',
      'web',
      `grant all on schema app to migrator; alter default privileges for role migrator in schema app grant select on tables to reader;
       set role migrator; create table c (); reset role`,
      'insert into c default values',
    ],
  ])('grants %s', async (_name, role, setup, statement) => {
    await schemaWith(setup);
    const {client, screen} = await incident(role, [statement]);
    server.paste(screen);
    await client.query(statement);
  });

  const chosen = /Somebody has set its privileges/;
  const general = /^The role lacks a privilege/;

  test.each([
    ['a write to the read-only login', 'reader', '', 'insert into a values (1)', chosen],
    [
      'a write on a new table to the read-only login',
      'reader',
      'create table c ()',
      'delete from c',
      /most other tables/,
    ],
    [
      'a sequence to the read-only login',
      'reader',
      'create table c (id serial)',
      "select nextval('c_id_seq')",
      /given no table/,
    ],
    ['CREATE to the read-only login', 'reader', '', 'create table app.c ()', /as the owner of the schema/],
    ['a table of another owner to the read-only login', 'reader', 'create table c ()', 'table c', /shares no other/],
    ['what was revoked', 'web', 'revoke delete on a from web', 'delete from a', chosen],
    ['a table on which all was revoked', 'web', 'revoke all on a from web', 'table a', chosen],
    ['what the owner has revoked from itself', 'shop', 'revoke delete on a from shop', 'delete from a', chosen],
    ['DELETE on an append-only table', 'shop', 'create table c (); grant insert on c to shop', 'delete from c', chosen],
    [
      'a hidden column',
      'shop',
      'create table c (id int, pin int); grant select (id) on c to shop',
      'select pin from c',
      chosen,
    ],
    [
      'a table that is meant for another role',
      'shop',
      'create table c (); grant select on c to reader',
      'table c',
      chosen,
    ],
    ['TRUNCATE', 'shop', 'create table c ()', 'truncate c', general],
    ['a closed schema', 'shop', 'create schema vault; create table vault.c ()', 'table vault.c', /given no table/],
    ['a catalog', 'shop', '', 'select * from pg_authid', chosen],
    ['a view', 'shop', 'create view c as table a', 'table c', general],
    [
      'the table behind a view',
      'shop',
      'create table c (); create view v as table c; alter view v owner to web; grant select on v to shop',
      'table v',
      general,
    ],
    [
      'a partition',
      'shop',
      'create table p (id int) partition by list (id); create table c partition of p default',
      'table c',
      /a partition/,
    ],
    [
      'a table that has lost its row security',
      'shop',
      'alter table a add tenant int, enable row level security; create policy own on a using (tenant = 2); create table c as table a',
      'table c',
      /has no row security/,
    ],
    [
      'one of two tables with the same name',
      'shop',
      'create table c (); create schema vault authorization shop; create table vault.c ()',
      'table c',
      general,
    ],
    ['the ownership of a table', 'shop', 'create table c ()', 'alter table c add id int', /^Only the owner/],
  ])('does not grant %s', async (_name, role, setup, statement, words) => {
    await schemaWith(setup);
    const {screen, remedy} = await incident(role, [statement]);
    expect(remedy).toMatch(words);
    expect(commandOn(screen)).toBeUndefined();
  });

  test.each(await oddNames(12))('works for a role, a schema and a table called %j', async name => {
    const odd = pg.escapeIdentifier(name);
    await server.admin.query(`create role ${odd} login; create schema ${odd}; grant usage on schema ${odd} to ${odd};
      create table ${odd}.other (); grant all on ${odd}.other to ${odd}; create table ${odd}.${odd} (${odd} serial)`);
    const statement = `insert into ${odd}.${odd} default values`;
    const {client, screen} = await incident(name, [statement]);
    expect(screen).not.toMatch(/^ +pgaf drop pg_node1$/m);
    server.paste(screen);
    await client.query(statement);
    expect(await granted(name, name)).toBe('INSERT');
  });
});
