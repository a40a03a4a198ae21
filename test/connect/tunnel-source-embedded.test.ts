import {mkdirSync} from 'node:fs';
import pg from 'pg';
import {expect, onTestFinished, test} from 'vitest';
import {openTunnel} from '../../source/connect/tunnel.ts';
import {streamIntoContainer} from '../../source/monitor/connection/container-stream.ts';
import {clientsQueries} from '../../source/postgres/clients/clients-queries.ts';
import {parseClients} from '../../source/postgres/clients/parse-clients.ts';
import {fakeDocker} from '../docker/fake-docker.ts';
import {openLocalHost} from '../docker/local-host.ts';
import {serverPrograms, startPrimary} from './postgres-pair.ts';

const programs = serverPrograms();
const login = {user: 'shop', password: 'secret', database: 'shop'};

test.skipIf(programs === undefined)("the server tells pgaf's tunnel from another client at 127.0.0.1", async () => {
  const server = await startPrimary(programs ?? '', login, '');
  onTestFinished(() => server.close());
  const [host, fake] = [
    openLocalHost(),
    fakeDocker('while [ "$1" != pg_node1 ]; do shift; done; shift; PGDATA=$folder/data exec "$@"'),
  ];
  onTestFinished(() => host.close().then(fake.remove));
  mkdirSync(fake.path('data'));
  fake.write('data/PG_VERSION', '15\n');
  const container = {host, docker: fake.docker, container: 'pg_node1', port: server.primary.port, isTunnel: true};
  const primary = () => ({name: 'pg_node1', open: () => streamIntoContainer(container, 20_000)});
  const tunnel = await openTunnel(0, {primary, subscribe: () => () => undefined, say: line => expect.fail(line)});
  if (!tunnel.ok) return expect.fail(tunnel.problem.message);
  onTestFinished(tunnel.value.close);

  const groupsWithClientAt = async (port: number) => {
    const client = new pg.Client({...login, host: '127.0.0.1', port, ssl: {rejectUnauthorized: false}});
    await client.connect();
    onTestFinished(() => client.end());
    const {rows} = await client.query(`select (${clientsQueries.sessions}) as sessions`);
    return parseClients(rows[0]).sessions?.map(({address, count, isTunnel}) => ({address, count, isTunnel}));
  };
  expect(await groupsWithClientAt(tunnel.value.port)).toEqual([{address: '127.0.0.1', count: 1, isTunnel: true}]);
  expect(await groupsWithClientAt(server.primary.port)).toEqual([{address: '127.0.0.1', count: 2}]);
});
