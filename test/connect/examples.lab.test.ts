import {type ChildProcess, spawn} from 'node:child_process';
import {once} from 'node:events';
import {connect, createServer, type Socket} from 'node:net';
import {join} from 'node:path';
import {pipeline} from 'node:stream';
import {beforeAll, describe, expect, onTestFinished, test, vi} from 'vitest';
import {applicationFile} from '../../source/bootstrap/files/application.ts';
import {orders} from '../bootstrap/fixtures.ts';
import {freePort} from '../free-port.ts';
import {prepareExamples} from '../router/drivers.ts';
import {example} from './examples.ts';
import {type PairServer, serverPrograms, startPrimary} from './postgres-pair.ts';

const database = {name: 'shop', user: 'shopper', from: []};
const password = 'secretSecretSecret';

describe('the example of docs/application.md', () => {
  let primary: PairServer;
  let commands: Awaited<ReturnType<typeof prepareExamples>>;

  beforeAll(async () => {
    commands = await prepareExamples();
    const programs = serverPrograms();
    if (programs === undefined) throw new Error('Debian’s package postgresql has no initdb');
    const started = await startPrimary(programs, {user: database.user, password, database: database.name});
    primary = started.primary;
    const client = await primary.client();
    await client.query(example('sql'));
    await client.end();
    return started.close;
  }, 1_800_000);

  test.each(['sh', 'js', 'java', 'python', 'go'])(
    'in %s saves its row once when the primary dies while it writes',
    async language => {
      const standby = await primary.standby();
      const holder = await primary.client();
      const before = await count(holder);
      await holder.query('begin; lock table orders in share mode');
      const program = start(
        commands[language] ?? [],
        language === 'js' ? [await oneAddress(primary, standby)] : [primary, standby],
        join(standby.data, 'server.crt'),
      );
      onTestFinished(() => void program.child.kill('SIGKILL'));
      await program.until('its insert waits for the lock', async () => {
        const waiting =
          "select from pg_stat_activity where wait_event_type = 'Lock' and query like 'insert into orders%'";
        const other = await primary.client();
        const {rowCount} = await other.query(waiting);
        await other.end();
        return rowCount === 1;
      });

      const connections = () => standby.log().match(/connection authorized: user=shopper/g)?.length ?? 0;
      const early = connections();
      await primary.kill();
      await program.until('it has tried the standby', () => connections() > early);
      await standby.promote();
      primary = standby;
      const client = await primary.client();
      await program.until('its row is there', async () => (await count(client)) > before);
      expect(await count(client)).toBe(before + 1);
      await client.end();
    },
  );
});

async function count(client: Awaited<ReturnType<PairServer['client']>>): Promise<number> {
  const {rows} = await client.query('select count(*)::int from orders');
  return rows[0].count;
}

/** Imitates a router that switches too early: it forwards to the standby as soon as the primary is gone. */
async function oneAddress(primary: PairServer, standby: PairServer): Promise<{port: number}> {
  const server = createServer(client => {
    const link = (socket: Socket) => pipeline(client, socket, client, () => undefined);
    const first = connect(primary.port, '127.0.0.1');
    const joinStandby = () => link(connect(standby.port, '127.0.0.1'));
    first.once('error', joinStandby).once('connect', () => link(first.off('error', joinStandby)));
  });
  onTestFinished(() => void server.close());
  const port = await freePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return {port};
}

/** Starts an example with the connection settings that a bootstrap would write for these servers. */
function start(argv: readonly string[], servers: readonly {port: number}[], PGSSLROOTCERT: string) {
  const nodes = orders.nodes.slice(0, servers.length).map((node, index) => {
    return {...node, address: '127.0.0.1', port: servers[index]?.port ?? 0};
  });
  const settings = {...orders.settings, ssl: 'self-signed' as const};
  const file = applicationFile({...orders, nodes, settings}, database, password);
  const variables = Object.fromEntries([...file.matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]));
  const [command = '', ...words] = argv;
  const child: ChildProcess = spawn(command, words, {
    env: {...process.env, ...variables, PGSSLROOTCERT},
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', text => (output += String(text)));
  return {
    child,
    /** Waits for an effect of the example; fails if the example exits first. */
    until: (what: string, holds: () => boolean | Promise<boolean>) =>
      vi.waitUntil(
        async () => {
          if (await holds()) return true;
          if (child.exitCode !== null && child.exitCode !== 0)
            throw new Error(`${command} ended with ${child.exitCode} before ${what}:\n${output}`);
          return false;
        },
        {timeout: 180_000, interval: 50},
      ),
  };
}
