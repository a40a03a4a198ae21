import {execFileSync} from 'node:child_process';
import type pg from 'pg';
import {afterAll, beforeAll, describe, expect, onTestFinished, test} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import {databaseSizesQuery, extensionsQuery, tableSizesQuery} from '../../source/postgres/read-table-sizes.ts';
import {notedFile, parametersQuery, parseParameters} from '../../source/postgres/setup/node-parameters.ts';
import {parseServer} from '../../source/postgres/setup/parse-server.ts';
import {setupMark, setupStatements, stampQuery} from '../../source/postgres/setup/setup-queries.ts';
import {parseJsonObject} from '../../source/text/json.ts';
import {cluster, host, now, primaryReading, sample} from '../cluster/example-cluster.ts';
import {serverPrograms, startPrimary} from '../connect/postgres-pair.ts';
import {setupReading} from '../snapshots/setup.ts';

const programs = serverPrograms();
const configuration =
  "work_mem = 65536kB\nlog_lock_waits = true\nshop.mode = 'it''s'\nshared_preload_libraries = 'pg_stat_statements, auto_explain'";

describe.skipIf(programs === undefined)('on a real PostgreSQL', () => {
  let server: Awaited<ReturnType<typeof startPrimary>>;
  let client: pg.Client;
  beforeAll(async () => {
    server = await startPrimary(programs ?? '', {user: 'shop', password: 'secret', database: 'shop'}, configuration);
    client = await server.primary.client();
    await client.query(`set lock_timeout = '500ms'; set work_mem = '1MB'; create schema "Old";
      create table orders as select generate_series(1, 50000) id; create index on orders (id);
      create table "Old"."a b" as select generate_series(1, 1000) id`);
  });
  afterAll(async () => {
    await client.end();
    await server.close();
  });

  const values = async (text: string) => (await client.query({text, rowMode: 'array'})).rows.map(([value]) => value);

  test('the size of a table includes its index, and its last vacuum is known', async () => {
    await client.query('vacuum orders');
    const [heap, index] = await values("select pg_table_size('orders') union all select pg_indexes_size('orders')");
    await expect
      .poll(() => values(tableSizesQuery))
      .toEqual([
        {name: 'shop.orders', bytes: Number(heap) + Number(index), vacuumed: expect.any(Number), vacuum: null},
        {name: 'shop.Old.a b', bytes: expect.any(Number), vacuumed: null, vacuum: null},
      ]);
  });

  test.each(['lock table orders', 'reindex index orders_id_idx'])(
    'reading the sizes does not wait for %s',
    async statement => {
      const holder = await server.primary.client();
      onTestFinished(() => holder.end());
      await holder.query(`begin; ${statement}`);
      expect(await values(tableSizesQuery)).toHaveLength(2);
      await holder.query('rollback');
    },
  );

  test('a table that is large only by TOAST is found among 2,000 tables with more pages', {
    timeout: 120_000,
  }, async () => {
    await client.query(`begin; create schema many;
      do $$ begin for n in 1..2001 loop execute format('create table many.t%s ()', n); end loop; end $$;
      update pg_class set relpages = 2 where relnamespace = 'many'::regnamespace;
      create table documents (body text); alter table documents alter body set storage external;
      insert into documents values (repeat('x', 9000000)); analyze documents`);
    onTestFinished(async () => void (await client.query('rollback')));
    const [largest] = await values(tableSizesQuery);
    expect(largest).toMatchObject({name: 'shop.documents', bytes: expect.toSatisfy(bytes => bytes > 9e6)});
  });

  test('a database has its owner and its extensions', async () => {
    await client.query('create extension pg_trgm');
    expect(await values(databaseSizesQuery)).toContainEqual({
      name: 'shop',
      bytes: expect.any(Number),
      owner: expect.any(String),
    });
    expect(await values(extensionsQuery)).toEqual([{extensions: ['pg_trgm']}]);
  });

  const parametersOf = async (configured: Record<string, string>) =>
    parseParameters(
      configured,
      (await values(parametersQuery)).map(row => JSON.stringify(row)),
    );
  const driftOf = async (configured: Record<string, string>) =>
    (await parametersOf(configured))
      .filter(({isDrifted}) => isDrifted)
      .map(({name, wanted, written: actual}) => ({name, wanted, actual}))
      .toSorted((one, other) => one.name.localeCompare(other.name));

  test("a parameter has the server's value and not the session's, its file, and its pending restart", async () => {
    await client.query('alter system set max_files_per_process = 900');
    await client.query(`copy (select 'max_files_per_process = 900') to program 'cat >${notedFile}'`);
    expect(await parametersOf({})).toContainEqual(
      expect.objectContaining({name: 'work_mem', value: '65536kB', isOfPgaf: false}),
    );
    await client.query('select pg_reload_conf()');
    await expect
      .poll(async () => (await parametersOf({})).filter(({isPending}) => isPending))
      .toMatchObject([
        {value: '1000', written: '900', file: 'postgresql.auto.conf', needsRestart: true, isOfPgaf: true},
      ]);
  });

  test('another unit, spelling or session value is no drift', async () => {
    const same = {work_mem: '64MB', log_lock_waits: 'on', 'shop.mode': "it's", jit: 'on'};
    expect(await driftOf({...same, shared_preload_libraries: 'auto_explain'})).toEqual([]);
  });

  test('ALTER SYSTEM and a parameter that no file sets are drift', async () => {
    await client.query("alter system set work_mem = '8MB'");
    expect(await driftOf({work_mem: '64MB', random_page_cost: '1.1', 'shop.other': 'x'})).toEqual([
      {name: 'random_page_cost', wanted: '1.1', actual: '4'},
      {name: 'shop.other', wanted: 'x', actual: ''},
      {name: 'work_mem', wanted: '64MB', actual: '8MB'},
    ]);
  });

  /** Runs a command line whose `psql` reaches the server. */
  const withPsql = (line: string, input = '') =>
    execFileSync('sh', ['-c', line], {
      input,
      encoding: 'utf8',
      env: {PATH: `${programs}:${process.env.PATH}`, PGHOST: client.host, PGPORT: `${client.port}`, PGUSER: 'shop'},
    });

  /** The findings if this server were pg_node1. Its command line has fsync off, which would hide the other parameters. */
  function unsafeFindings({withFsync = false} = {}) {
    const mark = `${setupMark} server `;
    const lines = withPsql('psql -XAtq -d postgres', setupStatements).split('\n');
    const rows = lines.filter(line => line.startsWith(mark)).map(line => parseJsonObject(line.slice(mark.length)));
    const {parameters, roleParameters = []} = parseServer(Object.assign({}, ...rows), []) ?? expect.fail('no setup');
    const {fsync: _, ...others} = parameters;
    const setup = setupReading(primaryReading().startedAt, {
      server: {parameters: withFsync ? parameters : others, roleParameters},
    });
    const {findings} = assess(cluster({hosts: [host(1, {nodeSetup: sample(setup)}), host(2), host(3)]}), now);
    return findings.filter(({code}) => code === 'unsafe-parameter');
  }

  test('fsync = off on the command line is a finding that says where to remove it', () => {
    expect(unsafeFindings({withFsync: true})).toMatchObject([
      {title: expect.stringMatching(/^fsync is off on pg_node1/), remedy: expect.stringContaining('command line')},
    ]);
  });

  test.each([
    ['alter system set full_page_writes = false', 'full_page_writes will be off on pg_node1'],
    ['alter system set data_sync_retry = on', 'data_sync_retry will be on on pg_node1'],
    ['alter role shop set zero_damaged_pages = true', 'zero_damaged_pages is on for the role shop'],
    ['alter database shop set "Ignore_Checksum_Failure" = 1', 'ignore_checksum_failure is on for the database shop'],
    ['alter role all set synchronous_commit = local', 'synchronous_commit is local for all roles'],
  ])('`%s` changes the hash of the setup, and is a finding whose fix ends it', async (statement, title) => {
    const stamp = await values(stampQuery);
    await client.query(statement);
    expect(await values(stampQuery)).not.toEqual(stamp);
    const findings = unsafeFindings();
    expect(findings).toMatchObject([{title: expect.stringContaining(title)}]);
    const [fix] = findings[0]?.moves ?? [];
    withPsql(fix?.kind === 'command' ? fix.line.slice(fix.line.indexOf('psql')) : expect.fail('no command'));
    expect(unsafeFindings()).toEqual([]);
  });
});
