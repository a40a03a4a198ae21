import {spawnSync} from 'node:child_process';
import {dirname} from 'node:path';
import type pg from 'pg';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {bad, good} from '../../source/outcome/outcome.ts';
import {clientsQueries} from '../../source/postgres/clients/clients-queries.ts';
import {explainOptions, explainStatement, type PsqlRunner} from '../../source/postgres/explain-statement.ts';
import {psqlArgv} from '../../source/postgres/psql-command.ts';
import {dropLeftovers, leftoversQuery} from '../../source/undo/leftovers.ts';
import {serverPrograms, startPrimary} from '../connect/postgres-pair.ts';

const programs = serverPrograms();

describe.skipIf(programs === undefined)('on a real server', () => {
  let server: Awaited<ReturnType<typeof startPrimary>>;
  let admin: pg.Client;
  let socket = '';
  beforeAll(async () => {
    const login = {user: 'admin', password: 'secret', database: 'shop'};
    server = await startPrimary(programs ?? '', login, "shared_preload_libraries = 'pg_stat_statements'");
    admin = await server.primary.client();
    socket = dirname((await admin.query('show data_directory')).rows[0].data_directory);
    await admin.query(`create role app login; create extension pg_stat_statements; create table secrets (note text);
      create table orders as select 1 as id, now() as at; alter table orders owner to app`);
  });
  afterAll(async () => {
    await admin.end();
    await server.close();
  });

  const psql: PsqlRunner = async (input, PGDATABASE, PGUSER = 'admin') => {
    const [, ...words] = psqlArgv({port: server.primary.port});
    const env = {PGHOST: socket, PGDATABASE, PGUSER, PGOPTIONS: explainOptions};
    const {status, stdout, stderr} = spawnSync(`${programs}/psql`, words, {input, env, encoding: 'utf8'});
    return status === 0 ? good(stdout) : bad('query', stderr);
  };
  const planOf = async (source: {text: string} | {queryId: string}) =>
    (await explainStatement({database: 'shop', role: 'app', ...source}, psql)).join('\n');
  const count = async (from: string) => Number((await admin.query(`select count(*) from ${from}`)).rows[0].count);

  test('a statement of pg_stat_statements has a plan for any values', async () => {
    await admin.query("update orders set id = 2 where at < now() - interval '1 day' and id = 7");
    const {rows} = await admin.query("select queryid from pg_stat_statements where query like 'update orders%'");
    expect(await planOf({queryId: rows[0].queryid})).toMatch(/for any values.*Update on orders.*id = \$\d/s);
  });

  test.each([
    ['/* shop */ delete from orders;', /Delete on orders/],
    ['select 1; commit; delete from orders', /^No plan: the text has a semicolon/],
    ['analyze delete from orders', /^$/],
    ['select * from secrets', /^No plan: .*permission denied/],
  ])('the plan of `%s` deletes nothing, and has the privileges of its role', async (text, plan) => {
    expect(await planOf({text})).toMatch(plan);
    expect(await count('orders')).toBe(1);
  });

  test('the leftovers of an undo are dropped, unless a view depends on them', async () => {
    const schema = 'pgaf_undo_20261220_031530';
    await admin.query(`create schema pgaf_undo_mine; create schema ${schema}; create table ${schema}."Old rows" (id int);
      create view kept as select * from ${schema}."Old rows"`);
    expect((await admin.query(leftoversQuery)).rows).toMatchObject([{nspname: schema}]);
    await expect(admin.query(dropLeftovers([schema]))).rejects.toThrow('other objects depend on it');
    await admin.query(`drop view kept; ${dropLeftovers([schema])}`);
    expect(await count("pg_namespace where nspname like 'pgaf_undo%'")).toBe(1);
  });

  test('the query of the routers says whether each is that of an application', async () => {
    await admin.query("set application_name = 'pgaf-router'");
    const {rows} = await admin.query(`select pg_stat_clear_snapshot(), (${clientsQueries.routers}) as routers`);
    expect(rows[0].routers).toMatchObject([{application: expect.any(Boolean)}]);
  });
});
