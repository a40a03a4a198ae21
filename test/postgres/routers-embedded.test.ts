import pg from 'pg';
import {expect, onTestFinished, test} from 'vitest';
import {clientsQueries} from '../../source/postgres/clients/clients-queries.ts';
import {parseClients} from '../../source/postgres/clients/parse-clients.ts';
import {serverPrograms, startPrimary} from '../connect/postgres-pair.ts';

const programs = serverPrograms();

test.skipIf(programs === undefined)('a router is known by its check, with or without a pool', async () => {
  const login = {user: 'app', password: 'secret', database: 'app'};
  const server = await startPrimary(programs ?? '', login, '');
  onTestFinished(() => server.close());
  const client = new pg.Client({
    ...login,
    host: '127.0.0.1',
    port: server.primary.port,
    ssl: {rejectUnauthorized: false},
  });
  await client.connect();
  onTestFinished(() => client.end());
  const found = [];
  for (const name of ['django', 'pgaf-router', 'pgaf-pool-20']) {
    await client.query(`set application_name = '${name}'`);
    found.push(parseClients((await client.query(`select (${clientsQueries.routers}) as routers`)).rows[0]).routers);
  }
  expect(found).toEqual([undefined, ['127.0.0.1'], ['127.0.0.1']]);
});
