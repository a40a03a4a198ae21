import {X509Certificate} from 'node:crypto';
import {once} from 'node:events';
import {readFileSync, writeFileSync} from 'node:fs';
import {connect} from 'node:net';
import pg from 'pg';
import {assert, beforeAll, describe, expect, onTestFinished, test} from 'vitest';
import {frameworkNamed} from '../../source/connect/frameworks.ts';
import {clients as drivers, installClients} from '../connect/clients.ts';
import {selfSigned} from '../connect/impostor.ts';
import {must} from '../lab/command.ts';
import {type LoopbackPool, loopbackPool, poolSize, settingsOf, shopper} from './loopback-pool.ts';
import {prepareMigrating} from './migrating-drivers.ts';
import {answersOf, expectSameAnswers, sessionState} from './same-answers.ts';

// What the clients of a pool meet, with the programs of the router's image and a real PostgreSQL. pool.lab.test.ts has the cluster around it.

describe.each(['on a VM', 'beside the application'] as const)('the pool %s', place => {
  let router: LoopbackPool;
  let plain: pg.ClientConfig;
  let pool: pg.ClientConfig;

  beforeAll(async () => {
    router = await loopbackPool(place);
    [plain, pool] = [settingsOf(router.plainPort), settingsOf(router.poolPort)];
    return router.close;
  }, 1_800_000);

  async function connected(settings = pool): Promise<pg.Client> {
    const client = new pg.Client(settings).on('error', () => undefined);
    onTestFinished(() => client.end());
    await client.connect();
    return client;
  }

  /** A pool on a VM shows the certificate of the node. */
  function settingOf(name: string): string {
    const nodes = [{address: '127.0.0.1', port: router.poolPort}];
    const certificateFile = place === 'on a VM' ? router.certificateFile : undefined;
    const {routed} = frameworkNamed(name) ?? assert.fail(name);
    return routed({...shopper, nodes, sslMode: 'require', isPool: true, certificateFile});
  }

  async function newRole(user: string, options = ''): Promise<pg.ClientConfig> {
    await router.asSuperuser(`create role ${user} login ${options} password '${shopper.password}'`);
    return {user};
  }

  test('answers as the plain port does, while other clients change their sessions', () =>
    expectSameAnswers(plain, pool));

  test('lets a migration pass under four drivers, with their settings for the pool', async () => {
    const migrate = await prepareMigrating();
    const login = {...shopper, port: router.poolPort};
    const settings = [
      ['js', ''],
      ['python', ''],
      ['go', settingOf('go')],
      ['java', settingOf('java').replace(/.*\?/, '')],
    ] as const;
    for (const [language, setting] of settings)
      expect(await migrate(language, setting, login), language).toEqual(['7']);
    await expect(migrate('java', 'currentSchema=public', login)).rejects.toThrow('unsupported startup parameter');
  }, 1_800_000);

  test('admits the frameworks with their settings for the pool', async () => {
    await installClients();
    for (const name of ['django', 'rails', 'laravel', 'sqlalchemy', 'node'] as const)
      await must([...drivers[name], settingOf(name), `create table by_${name} (); commit`]);
    expect(await router.asSuperuser("select from pg_tables where tablename ~ '^by_'")).toHaveLength(5);
    // A failed DEALLOCATE would abort this transaction.
    const inTransaction = `${drivers.laravel[2]} $c = $manager->getConnection(); $c->transaction(fn() => [$c->select('select ?::int', [1]), $c->select('select 2')]);`;
    await must(['php', '-r', inTransaction, settingOf('laravel'), 'select']);
  }, 1_800_000);

  test('resets a session whose own timeout is too short for that', async () => {
    const tables = Array.from({length: 300}, (_, index) => `create temporary table t${index} (a text)`).join(';');
    // Dropping these tables takes longer than the timeout.
    await answersOf(pool, [`${tables}; set app.tenant = 'A'; commit; set statement_timeout = 20`]);
    const [clean] = await answersOf(plain, [sessionState]);
    const clients = await Promise.all(Array.from({length: poolSize}, () => connected()));
    for (const client of clients) await client.query('begin');
    for (const client of clients) expect(JSON.stringify((await client.query(sessionState)).rows)).toBe(clean);
  });

  test('keeps the timeout and the schema of ALTER ROLE, which the application may type itself', async () => {
    await answersOf(plain, [
      'alter role current_user set statement_timeout = 3000',
      'alter role current_user set search_path = sales',
    ]);
    onTestFinished(async () => {
      await router.asSuperuser(`alter role ${shopper.user} reset all`);
      await restart();
    });
    await restart();
    const statements = ['set statement_timeout = 0', 'select pg_sleep(600)', 'show search_path'];
    expect((await answersOf(pool, statements)).slice(1)).toEqual([
      expect.stringContaining('statement timeout'),
      '[{"search_path":"sales"}]',
    ]);
  });

  const restart = async () => {
    await router.whileDown(() => router.sees(/a=silent/));
    await router.sees(/a=primary/);
  };

  test(place === 'on a VM' ? 'admits a later role, but no privileged one' : 'admits only its own role', async () => {
    const login = async (role: pg.ClientConfig) => {
      expect(await answersOf({...plain, ...role}, ['select 1 as a'])).toEqual(['[{"a":1}]']);
      return (await answersOf({...pool, ...role}, ['select 1 as a'])).join();
    };
    const refused = /no such user|authentication failed/;
    expect(await login(await newRole('later'))).toMatch(place === 'on a VM' ? '[{"a":1}]' : refused);
    expect(await login(await newRole('boss', 'superuser'))).toMatch(refused);
    expect(await login(await newRole('copier', 'replication'))).toMatch(refused);
  });

  test('opens no more connections than its size, whatever the roles of its clients are', async () => {
    const roles = place === 'on a VM' ? [{}, await newRole('second'), await newRole('third')] : [{}];
    const count = `select count(*) from pg_sleep(0.05), pg_stat_activity where datname = '${shopper.database}' and usesysid <> 10
      and application_name is distinct from 'pgaf-pool-${poolSize}' and application_name <> 'pgaf-trial'`;
    const clients = roles.flatMap(role => Array.from({length: 2 * poolSize}, () => ({...pool, ...role})));
    const answers = await Promise.all(clients.map(each => answersOf(each, Array(10).fill(count))));
    const counts = answers.flat().map(answer => Number(JSON.parse(answer)[0].count));
    // A connection that the pool has closed for another role may still be listed.
    expect(counts.toSorted((a, b) => a - b)[counts.length / 2]).toBeLessThanOrEqual(poolSize);
  });

  test('reaches the primary with 3,000 open sockets', async () => {
    for (let count = 0; count < 3000; count++) {
      const socket = connect(router.poolPort, '127.0.0.1').on('error', () => undefined);
      onTestFinished(() => void socket.destroy());
      // PgBouncer accepts a socket when it has data. This packet asks for TLS.
      socket.write(Buffer.from('0000000804d2162f', 'hex'));
      await once(socket, 'data');
    }
    await restart();
    expect(await answersOf(pool, ['select 1 as a'])).toEqual(['[{"a":1}]']);
    expect(router.log()).not.toMatch(/too many open files/i);
  });

  test('probes a silent client after half a minute', async () => {
    await connected();
    await expect
      .poll(() => must(['ss', '-Htno', 'state', 'established', `sport = :${router.poolPort}`]))
      .toMatch(/keepalive,[123]?\dsec/);
  });

  test('lets its clients wait while the primary is down, longer than the plain port does', async () => {
    const errors: string[] = [];
    let written = 0;
    // Like an application without a limit on its connections, it begins new requests while the others wait.
    const application = new pg.Pool({...pool, max: 1000}).on('error', () => undefined);
    const requests: Promise<unknown>[] = [];
    const timer = setInterval(() => {
      requests.push(
        application.query('select 1').then(
          () => written++,
          error => errors.push(String(error)),
        ),
      );
    }, 25);
    onTestFinished(() => clearInterval(timer));
    for (let round = 0; round < 3; round++) {
      const before = requests.length;
      await expect.poll(() => written + errors.length).toBeGreaterThan(before + 80);
      await router.whileDown(async () => {
        await router.sees(/a=silent/);
        expect(await answersOf(plain, [])).toEqual([expect.stringMatching(/terminated|ECONNRESET/)]);
      });
    }
    clearInterval(timer);
    await Promise.all(requests);
    await application.end();
    // A statement that is on its way when PostgreSQL stops fails on every port.
    expect([...new Set(errors)].filter(error => !/administrator command|server conn crashed/.test(error))).toEqual([]);
    expect(errors.length).toBeLessThanOrEqual(3 * poolSize);
  });
});

test.each(['on a VM', 'beside the application'] as const)(
  'the pool %s logs in to no server with an unknown certificate',
  async place => {
    const router = await loopbackPool(place);
    onTestFinished(router.close);
    const pair = selfSigned();
    // Without its function, a pool on a VM cannot learn the new certificate over the login of its checks.
    const owner = new pg.Client({...settingsOf(router.plainPort), user: 'docker', database: 'postgres'});
    await owner.connect();
    onTestFinished(() => owner.end());
    await owner.query('alter function pgaf_pool.certificate rename to hidden');
    writeFileSync(router.certificateFile, new X509Certificate(pair).toString());
    writeFileSync(router.certificateFile.replace(/crt$/, 'key'), pair);
    await owner.query('select pg_reload_conf()');
    await router.tellPool('reconnect');
    const write = async (ssl: pg.ClientConfig['ssl']) => {
      const client = new pg.Client({...settingsOf(router.poolPort), ssl, connectionTimeoutMillis: 3000}).on(
        'error',
        () => undefined,
      );
      await client.connect();
      return (await client.query('select').finally(() => client.end())).rowCount;
    };
    write({rejectUnauthorized: false}).catch(() => undefined);
    await expect.poll(router.log, {timeout: 60_000}).toContain('certificate verify failed');
    if (place !== 'on a VM') return;
    await owner.query('alter function pgaf_pool.hidden rename to certificate');
    const pinned = {ca: readFileSync(router.certificateFile), checkServerIdentity: () => undefined};
    await expect.poll(() => write(pinned), {timeout: 60_000, interval: 500}).toBe(1);
  },
  1_800_000,
);
