import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import pg from 'pg';
import {afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test} from 'vitest';
import {openAction, refusalReason} from '../../source/actions/run/action-run.ts';
import {importWith} from '../../source/commands/import/edit-first.ts';
import {policiesStatement} from '../../source/postgres/setup/setup-queries.ts';
import {forcedRefusal, situationAt} from '../actions/run/stepwise.ts';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {snapshot} from '../snapshots/snapshot.ts';
import {type LocalServer, localServer, localWorkplace} from './local-import.ts';
import {oldRoles, oldShop, questions} from './old-shop.ts';

const programs = serverPrograms();
/** With PGAF_SOURCE_PROGRAMS, the source has another version. */
const sourcePrograms = process.env.PGAF_SOURCE_PROGRAMS ?? programs;

describe.skipIf(programs === undefined)('import between two real servers', {timeout: 120_000}, () => {
  let [source, target]: LocalServer[] = [];
  let folder = '';
  let expected: readonly string[] = [];
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'pgaf-dumps-'));
    [source, target] = await Promise.all([
      localServer(sourcePrograms ?? '', "datestyle = 'SQL, DMY'"),
      localServer(programs ?? ''),
    ]);
    old().sql('postgres', oldRoles);
    old().sql('shop', oldShop);
    expected = answers(old(), 'shop', 'app');
  }, 300_000);
  afterAll(async () => {
    await Promise.all([source?.close(), target?.close()]);
    rmSync(folder, {recursive: true, force: true});
  });
  beforeEach(() => {
    fresh().sql(
      'postgres',
      `select format('drop database %I with (force)', datname) from pg_database where datname in ('orders', 'former', 'live') \\gexec
      select format('drop role %I', rolname) from pg_roles where oid > 16383 \\gexec
      create role orders login; create database orders owner orders`,
    );
  });

  const old = () => source ?? expect.unreachable();
  const fresh = () => target ?? expect.unreachable();
  const state = () =>
    fresh().sql('postgres', 'select oid, datname from pg_database order by 1; select rolname from pg_roles order by 1');

  function answers(server: LocalServer, database: string, user: string, before = ''): readonly string[] {
    return questions.map(question => {
      try {
        return server.sql(database, `${before}${question}`, user);
      } catch (error) {
        return /ERROR: .*/.exec(String(error))?.[0] ?? String(error);
      }
    });
  }

  function workplace() {
    const opened = localWorkplace(fresh(), sourcePrograms);
    onTestFinished(opened.close);
    return opened;
  }

  let dumps = 0;
  function dumped(command: string): string {
    const file = join(folder, `dump${++dumps}`);
    old().run(['sh', '-ec', command, file]);
    return file;
  }

  function script(text: string | Buffer): string {
    const file = join(folder, `script${++dumps}`);
    writeFileSync(file, text);
    return file;
  }

  function database(name: string, statements: string) {
    old().sql('postgres', `create database ${name} owner shop_owner`);
    old().sql(name, `set role shop_owner; ${statements}`);
    return old().login(name);
  }

  test('from a URL, the application gets the same answers, and no argv has the password', async () => {
    const {prepare, copy, commands} = workplace();
    const prepared = await prepare(old().login('shop'));
    expect(prepared.rehearsal).toMatchObject({application: {name: 'app'}, losses: [], timeZone: 'Pacific/Auckland'});
    expect(await copy(prepared)).toEqual({rows: 11, tables: 5, isOldKept: false, fault: undefined});
    expect(expected.slice(0, 5)).toEqual([
      'apa Zebra ärlig Öl',
      '1|an invoice',
      '0',
      expect.stringMatching(/^02\/03\/2026\|/),
      'ERROR:  permission denied for function wipe',
    ]);
    expect(answers(fresh(), 'orders', 'orders')).toEqual(expected);
    const frozen = "create extension pg_visibility; select all_frozen from pg_visibility_map_summary('sales.orders')";
    expect(fresh().sql('orders', frozen)).toBe('1');
    expect(commands.join()).not.toContain('w#rd');
    expect(fresh().sql('orders', "select count(*) from pg_stats where tablename = 'orders'")).not.toBe('0');
    expect(fresh().sql('orders', 'select rolname from pg_roles where oid > 16383 and (rolcanlogin or rolsuper)')).toBe(
      'orders',
    );
    fresh().sql('orders', 'set role shop_owner; create table sales.later (id int)');
    expect(fresh().sql('orders', 'select count(*) from later', 'orders')).toBe('0');
  });

  test.each([
    ['custom', 'pg_dump -Fc shop >$0'],
    ['directory', 'pg_dump -Fd -j2 -f $0 shop'],
    ['tar with gzip', 'pg_dump -Ft shop | gzip >$0'],
    ['custom with INSERT', 'pg_dump -Fc --inserts shop >$0'],
    ['plain with zstd', 'pg_dump --create --clean shop | zstd >$0'],
    ['plain with CRLF', "pg_dump --create shop | sed 's/$/\\r/' >$0"],
    ['pg_dumpall', 'pg_dumpall --exclude-database=first >$0'],
  ])('from a dump in the format %s, the application gets the same answers', async (_, command) => {
    const {prepare, copy} = workplace();
    const prepared = await prepare(dumped(command));
    expect(prepared.rehearsal.losses).toEqual([]);
    expect(await copy(prepared)).toMatchObject({rows: 11, tables: 5});
    // No dump has the settings of the server, and only that of pg_dumpall has those of the roles.
    const settings = "set datestyle = 'SQL, DMY'; set statement_timeout = '7s'; ";
    expect(answers(fresh(), 'orders', 'orders', settings)).toEqual(expected);
  });

  test('policies-bypassed names the tables after pg_restore --no-owner, and none after an import', async () => {
    const bypassed = () => fresh().sql('orders', `set search_path = pg_catalog; ${policiesStatement}`);
    const schema = old().run(['pg_dump', '--no-owner', '--no-acl', '--table=sales.orders', '--schema-only', 'shop']);
    fresh().sql('postgres', 'create role app');
    fresh().run(['psql', '-Xq', 'orders'], `create extension citext; create schema sales; ${schema}`, 'orders');
    expect(bypassed()).toBe('policies {"database" : "orders", "table" : "sales.orders", "owner" : "orders"}');
    const {prepare, copy} = workplace();
    await copy(await prepare(old().login('shop')));
    expect(bypassed()).toBe('');
  });

  test('the user owns what a sole owner had, and the reader can read it', async () => {
    fresh().sql('postgres', 'create role dashboard login');
    const {prepare, copy} = workplace();
    const from = database(
      'plain',
      'create table notes as select 1 as id; create schema shop_owner; create table mine ()',
    );
    await copy(await prepare(from, {database: {name: 'orders', user: 'orders', reader: 'dashboard'}}));
    expect(fresh().sql('orders', 'alter table notes add more text; select count(*) from mine', 'orders')).toBe('0');
    expect(fresh().sql('orders', 'select id from notes', 'dashboard')).toBe('1');
  });

  test("a role of the cluster gets nothing from a source's role of the same name", async () => {
    fresh().sql('postgres', 'create role readers login');
    const {prepare, copy} = workplace();
    await copy(await prepare(old().login('shop')));
    expect(() => fresh().sql('orders', 'table sales.orders', 'readers')).toThrow('permission denied');
    expect(fresh().sql('orders', 'set role orders_readers; select count(*) from sales.orders')).toBe('5');
  });

  test('two roles that write are refused by name, and --role chooses one', async () => {
    const from = database('two', 'create table notes (id int); grant insert on notes to app');
    await expect(workplace().prepare(from)).rejects.toThrow('app and shop_owner have different rights');
    expect((await workplace().prepare(from, {role: 'shop_owner'})).rehearsal.application.name).toBe('shop_owner');
  });

  test('what cannot be kept is named, and the rest can be imported', async () => {
    const {prepare, copy} = workplace();
    const prepared = await prepare(
      script(`CREATE EXTENSION aws_s3; CREATE TABLE notes AS SELECT 1 AS id; CREATE TABLE places (at geography);
CREATE SUBSCRIPTION feed CONNECTION 'host=127.0.0.1 port=1' PUBLICATION everything WITH (connect = false);
ALTER TABLE notes ENABLE ROW LEVEL SECURITY;`),
    );
    expect(prepared.rehearsal.losses).toEqual([
      'CREATE EXTENSION aws_s3 (extension "aws_s3" is not available)',
      'CREATE TABLE places (type "geography" does not exist)',
      expect.stringContaining('the row security of notes'),
      expect.stringContaining('the subscription feed'),
    ]);
    expect(await copy(prepared)).toMatchObject({rows: 1, tables: 1});
  });

  test.each([
    ['a truncated script', () => dumped('pg_dump shop | head -n -12 >$0'), 'the dump is truncated'],
    ['a truncated archive', () => dumped('pg_dump -Fc shop | head -c -40 >$0'), 'end of file'],
    ['a truncated gzip file', () => dumped('pg_dump shop | gzip | head -c -99 >$0'), 'truncated or damaged'],
    ['an empty file', () => script(''), 'is empty'],
    ['UTF-16', () => script(Buffer.from('\ufeffselect 1', 'utf16le')), 'UTF-16'],
    ['CSV', () => script('id,name\n1,apa\n'), 'this is no dump of PostgreSQL'],
    ['a row that does not fit', () => script("CREATE TABLE t (id int);\nINSERT INTO t VALUES ('x');"), 'INSERT INTO t'],
    ['a missing locale', () => script("CREATE DATABASE x TEMPLATE template0 LOCALE 'xx_XX';"), 'locale xx_XX'],
  ])('%s is refused before anything changes', async (_, file, cause) => {
    const before = state();
    await expect(workplace().prepare(file())).rejects.toThrow(cause);
    expect(state()).toBe(before);
  });

  test('a script that drops a database reaches none of the cluster', async () => {
    const before = state();
    const file = script(readFileSync(dumped('pg_dump shop >$0'), 'utf8').replace(/^/, 'DROP DATABASE orders;\n'));
    await workplace().prepare(file);
    expect(state()).toBe(before);
  });

  test.each(['tables', 'rows', 'indexes', 'comparison'])(
    'an interruption in the stage %s leaves the cluster as it was',
    async step => {
      const before = state();
      const {prepare, copy, interrupt} = workplace();
      const copied = copy(await prepare(old().login('shop')), line => line === step && setImmediate(interrupt));
      await expect(copied).rejects.toThrow();
      expect(state()).toBe(before);
    },
  );

  test('a database of the same cluster is copied for another login, and stays as it is', async () => {
    const {prepare, copy} = workplace();
    fresh().sql('postgres', 'create role live login; create role dashboard login; create database live owner live');
    fresh().sql('live', 'create table notes as select 7 as id; grant select on notes to dashboard', 'live');
    await copy(await prepare({database: 'live', bytes: undefined}, {role: 'live'}));
    const owned = "select id || tableowner from notes, pg_tables where tablename = 'notes'";
    expect([fresh().sql('orders', owned, 'orders'), fresh().sql('live', owned, 'live')]).toEqual(['7orders', '7live']);
  });

  test('the check names each loss, and after adding extensions --force accepts none', async () => {
    const {prepare, action} = workplace();
    const tables = Array.from({length: 9}, (_, index) => `CREATE TABLE places${index} (at geography);`);
    const proposed = action(await prepare(script(`CREATE TABLE notes (); ${tables.join('\n')}`)));
    expect(forcedRefusal(proposed, snapshot())).toBeUndefined();
    expect.soft(refusalReason(openAction(proposed, situationAt()))?.match(/places\d/g)).toHaveLength(9);
    const outcome = await importWith(proposed, async part => {
      const message = refusalReason({...openAction(part, situationAt()), acceptsLosses: true});
      return message === undefined ? {kind: 'done', message: ''} : {kind: 'refused', message};
    });
    expect(outcome).toMatchObject({kind: 'refused', message: expect.stringContaining('this cannot be kept')});
  });

  test('a source that is written to during the rehearsal is refused, and --force copies a snapshot', async () => {
    const from = database('written', 'create table notes (id int)');
    const {prepare, copy, action} = workplace();
    const write = () => old().sql('written', 'insert into notes values (1); select pg_stat_force_next_flush()');
    const prepared = await prepare(from, {}, line => line.startsWith('rehearsing') && write());
    expect(refusalReason(openAction(action(prepared), situationAt()))).toContain('the source is being written to');
    expect(forcedRefusal(action(prepared), snapshot())).toBeUndefined();
    expect(await copy(prepared, stage => stage === 'indexes' && write())).toMatchObject({rows: 1});
  });

  test('too little disk space refuses an import despite --force, and stops a copy', async () => {
    const before = state();
    const {prepare, copy, action} = workplace();
    const from = database('locked', "create table notes as select 'old' as note");
    const prepared = await prepare(from);
    const huge = action({...prepared, rehearsal: {...prepared.rehearsal, bytes: 1024 ** 4}});
    expect(forcedRefusal(huge, snapshot())).toMatch(/vm1 has .* free, and the import writes up to/);
    // The lock holds the rows back until the size has been read.
    const holder = new pg.Client({
      connectionString: from.url.replace('@', `:${encodeURIComponent(from.password)}@`),
      ssl: {rejectUnauthorized: false},
    });
    await holder.connect();
    onTestFinished(() => holder.end());
    await holder.query('begin; lock table notes');
    const full = (bytes: number) => {
      if (bytes === 0) return undefined;
      void holder.query('rollback');
      return 'the disk is full';
    };
    await expect(copy(prepared, undefined, full)).rejects.toThrow('the disk is full');
    expect(state()).toBe(before);
  });

  test('a write to the source during the copy fails the import', async () => {
    const before = state();
    const from = database('busy', "create table notes as select 'old' as note");
    const {prepare, copy} = workplace();
    const write = (line: string) => line === 'indexes' && old().sql('busy', "update notes set note = 'new'");
    await expect(copy(await prepare(from), write)).rejects.toThrow('the copy differs from the source in notes');
    expect(state()).toBe(before);
  });

  test('what the application wrote to the new database since the plan is kept, and no reader stays in it', async () => {
    const standby = await fresh().standby();
    const reader = new pg.Client({host: fresh().env.PGHOST, port: standby.port, user: 'orders', database: 'orders'});
    const ended = new Promise(resolve => reader.on('error', resolve));
    await reader.connect();
    const {prepare, copy, close} = localWorkplace(fresh(), sourcePrograms, [standby]);
    onTestFinished(() => Promise.all([close(), standby.kill()]).then(() => undefined));
    const prepared = await prepare(old().login('shop'));
    expect(prepared.target.contents).toEqual([]);
    fresh().sql('orders', 'create table early as select 7', 'orders');
    expect(await copy(prepared)).toMatchObject({isOldKept: true, fault: undefined});
    expect(await ended).toMatchObject({code: '57P01'});
    expect(fresh().sql('former', 'table early')).toBe('7');
  });
});
