import {type ChildProcess, execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync} from 'node:fs';
import {connect, createServer, type Socket} from 'node:net';
import {homedir, tmpdir} from 'node:os';
import path from 'node:path';
import {pipeline} from 'node:stream';
import {beforeAll, describe, expect, onTestFinished, test, vi} from 'vitest';
import {applicationFile} from '../../source/bootstrap/files/application.ts';
import {orders} from '../bootstrap/fixtures.ts';
import {freePort} from '../ssh/sshd.ts';
import {example} from './examples.ts';
import {type Server, serverPrograms, startPrimary} from './postgres-pair.ts';

const database = {name: 'shop', user: 'shopper', from: []};
const password = 'secretSecretSecret';
const programs = serverPrograms();

/** Returns how to run an example here, or why it cannot run. `folder` is an empty folder for the example. */
type Runner = (text: string, folder: string) => {argv: readonly string[]; stdin?: string} | {missing: string};

const runners: Readonly<Record<string, Runner>> = {
  sh: text => (succeeds('psql', '--version') ? {argv: ['sh', '-c', text]} : {missing: 'psql is not installed'}),
  // Node resolves the example's imports from the working directory.
  js: text => ({argv: [process.execPath, '--input-type=module', '-'], stdin: text}),
  java(text, folder) {
    const driver = jdbcDriver();
    if (!succeeds('java', '--version')) return {missing: 'java is not installed'};
    if (driver === undefined) return {missing: 'the JDBC driver is not installed (libpostgresql-jdbc-java)'};
    const file = path.join(folder, 'Orders.java');
    writeFileSync(file, text);
    return {argv: ['java', '-cp', driver, file]};
  },
  python(text) {
    const python = ['python3', '/usr/bin/python3'].find(each => succeeds(each, '-c', 'import psycopg'));
    return python === undefined ? {missing: 'psycopg 3 is not installed'} : {argv: [python, '-'], stdin: text};
  },
  go(text, folder) {
    if (!succeeds('go', 'version')) return {missing: 'go is not installed'};
    writeFileSync(path.join(folder, 'main.go'), text);
    writeFileSync(path.join(folder, 'go.mod'), 'module orders\n');
    const tidy = ['-C', folder, 'mod', 'tidy'];
    if (!succeeds('env', 'GOPROXY=off', 'go', ...tidy)) return {missing: 'pgx 5 is not in the module cache of go'};
    return {argv: ['go', '-C', folder, 'run', '.']};
  },
};

describe('the example of docs/application.md', () => {
  let primary: Server;

  beforeAll(async () => {
    if (programs === undefined) return undefined;
    const started = await startPrimary(programs, {user: database.user, password, database: database.name});
    primary = started.primary;
    const client = await primary.client();
    await client.query(example('sql'));
    await client.end();
    return started.close;
  });

  test.for(Object.entries(runners))(
    'in %s saves its row once when the primary dies while it writes',
    async ([language, runner], {skip}) => {
      if (programs === undefined) return skip('no PostgreSQL server is installed');
      const folder = mkdtempSync(path.join(tmpdir(), 'pgaf-example-'));
      onTestFinished(() => rmSync(folder, {recursive: true, force: true}));
      const how = runner(example(language), folder);
      if ('missing' in how) return skip(how.missing);
      const standby = await primary.standby();
      const holder = await primary.client();
      const before = await count(holder);
      await holder.query('begin; lock table orders in share mode');
      const program = start(how, language === 'js' ? [await oneAddress(primary, standby)] : [primary, standby]);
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
      await program.until('its row is there', async () => (await count(client)) === before + 1);
      await client.end();
    },
  );
});

test('a shell can source application.env', () => {
  const text = applicationFile(orders, database, password);
  const values = execFileSync('sh', ['-c', 'set -a; eval "$1"; env', 'sh', text], {encoding: 'utf8', env: {}}).split(
    '\n',
  );
  const written = text.split('\n').filter(line => /^\w+=/.test(line));
  expect(written.length).toBeGreaterThan(9);
  expect(values).toEqual(expect.arrayContaining(written));
});

async function count(client: Awaited<ReturnType<Server['client']>>): Promise<number> {
  const {rows} = await client.query('select count(*)::int from orders');
  return rows[0].count;
}

/** Imitates a router that switches too early: it forwards to the standby as soon as the primary is gone. */
async function oneAddress(primary: Server, standby: Server): Promise<{port: number}> {
  const server = createServer(client => {
    const join = (socket: Socket) => pipeline(client, socket, client, () => undefined);
    const first = connect(primary.port, '127.0.0.1');
    const joinStandby = () => join(connect(standby.port, '127.0.0.1'));
    first.once('error', joinStandby).once('connect', () => join(first.off('error', joinStandby)));
  });
  onTestFinished(() => void server.close());
  const port = await freePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return {port};
}

/** Starts an example with the connection settings that a bootstrap would write for these servers. */
function start({argv, stdin = ''}: {argv: readonly string[]; stdin?: string}, servers: readonly {port: number}[]) {
  const nodes = orders.nodes.slice(0, servers.length).map((node, index) => {
    return {...node, address: '127.0.0.1', port: servers[index]?.port ?? 0};
  });
  const settings = {...orders.settings, ssl: 'self-signed' as const};
  const file = applicationFile({...orders, nodes, settings}, database, password);
  const variables = Object.fromEntries([...file.matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]));
  const [command = '', ...words] = argv;
  const child: ChildProcess = spawn(command, words, {
    env: {...process.env, ...variables},
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  child.stdin?.end(stdin);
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

function succeeds(command: string, ...argv: readonly string[]): boolean {
  try {
    execFileSync(command, argv, {stdio: 'ignore'});
    return true;
  } catch {
    return false;
  }
}

/** Returns Debian's JDBC driver, or the newest one that Maven has downloaded. */
function jdbcDriver(): string | undefined {
  const debian = '/usr/share/java/postgresql.jar';
  if (existsSync(debian)) return debian;
  const maven = path.join(homedir(), '.m2/repository/org/postgresql/postgresql');
  const versions = existsSync(maven) ? readdirSync(maven) : [];
  return versions
    .toSorted((a, b) => b.localeCompare(a, 'en', {numeric: true}))
    .map(version => path.join(maven, version, `postgresql-${version}.jar`))
    .find(existsSync);
}
