import * as fc from 'fast-check';
import {afterAll, beforeAll, describe, expect, onTestFinished, test} from 'vitest';
import {orProblem, outputOf, psqlProgram, withPsql} from '../../source/exec/psql-session.ts';
import {createTables, findGapsInNewTables, newTablesOf} from '../../source/undo/revert/new-tables.ts';
import {leftoverFile, previewLines, resultLines} from '../../source/undo/revert/revert-text.ts';
import {createDatabase} from '../../source/undo/revert/whole-database.ts';
import {parseDump} from '../../source/undo/schema/dump.ts';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {documents, everything} from './invented/files-and-batches.ts';
import {type PlainServer, plainServer} from './plain-server.ts';

const programs = serverPrograms();
const shop = `
  create table customers (id serial primary key, name text, city text);
  create table invoices (id serial primary key, customer int not null references customers, total int);
  insert into customers (name, city) select 'old ' || n, 'Oslo' from generate_series(1, 10) n;
  insert into invoices (customer, total) select 1 + n % 10, n from generate_series(1, 30) n;`;

describe.skipIf(programs === undefined)('undo on a real PostgreSQL', () => {
  let server: PlainServer;
  beforeAll(async () => {
    server = await plainServer(programs ?? '');
  }, 300_000);
  afterAll(() => server.close());

  const live = (statements: string) => server.sql('live', statements);
  const checksum = (table: string, database = 'live') =>
    server.sql(database, `select count(*), md5(string_agg(t::text, '' order by t::text)) from ${table} t`);
  async function happens(before: string, accident: string, later = '') {
    await server.copy('live');
    await live(before);
    const span = await server.accident(accident);
    await live(later);
    return span;
  }

  test('new rows keep their keys, and get no invoice of an old customer', async () => {
    const later = "insert into customers (name) values ('new'), ('new'), ('new')";
    const {preview, undo} = await server.compare(
      await happens(shop, 'truncate customers restart identity cascade', later),
    );
    const before = await checksum('customers');
    expect(previewLines(await preview()).join('\n')).toMatch(
      /customers +7 +3\ninvoices +21 +9\n[\s\S]*! id 1: its key belongs/,
    );
    expect(await checksum('customers')).toBe(before);

    const returned = await undo();
    expect(
      await live("select count(*) from invoices join customers on customers.id = customer where name = 'new'"),
    ).toBe('0');
    expect(await live('select count(*) from customers union all select count(*) from invoices')).toBe('10\n21');
    expect(resultLines(returned, 'pgaf_undo_1', []).slice(0, 3)).toEqual([
      'not everything is back; 28 rows are back in customers, invoices',
      '- 3 rows of customers: its key belongs to another row now; see pgaf_undo_1.customers_conflicts',
      '- 9 rows of invoices: its row in customers cannot come back; see pgaf_undo_1.invoices_conflicts',
    ]);
    expect((await live(leftoverFile(returned, 'live'))).split('\n')).toHaveLength(12);
    expect(await live("insert into customers (name) values ('next') returning id")).toBe('11');
  });

  test('a value that was changed since stays, the others go back, and what is overwritten is saved', async () => {
    const later =
      "update customers set city = 'Bergen' where id = 1; update customers set name = 'renamed' where id = 2";
    const {undo} = await server.compare(await happens(shop, "update customers set city = 'oops'", later));
    expect(await undo()).toMatchObject({isComplete: false, tallies: [{update: 9, conflicts: [{rows: 1}]}]});
    expect(await live('select name, city from customers where id <= 3 order by id')).toBe(
      'old 1|Bergen\nrenamed|Oslo\nold 3|Oslo',
    );
    expect(await live("select count(*) from pgaf_undo_1.customers_replaced where city = 'oops'")).toBe('9');
  });

  test.each([
    [
      'a row that the accident added',
      "delete from notes; insert into notes values (2, 'oops')",
      "update notes set body = 'new'",
      'body from notes where id = 2',
      'new',
    ],
    [
      'a column that the accident added',
      'alter table notes drop body, add tag text',
      "update notes set tag = 'new'",
      'tag from notes',
      'new',
    ],
    [
      'a column that the accident widened',
      'alter table notes alter body type text',
      "update notes set body = 'too long'",
      'body from notes',
      'too long',
    ],
    [
      'a table that the accident replaced',
      'drop table notes; create table notes (tag text)',
      "insert into notes values ('new')",
      'tag from notes',
      'new',
    ],
  ])('later data stays in %s', async (_, accident, later, query, value) => {
    const notes = "create table notes (id int primary key, body varchar(4)); insert into notes values (1, 'old')";
    await (await server.compare(await happens(notes, accident, later))).undo();
    expect(await live(`select ${query}`)).toBe(value);
  });

  test('a second undo changes nothing', async () => {
    const {undo, preview} = await server.compare(
      await happens(shop, 'drop table customers cascade; delete from invoices where id > 5'),
    );
    expect(await undo()).toMatchObject({isComplete: true});
    expect(previewLines(await preview())).toEqual(['Nothing differs: all that the accident changed is as before.']);
    expect(await undo()).toMatchObject({isComplete: true});
    for (const table of ['customers', 'invoices']) expect(await checksum(table)).toBe(await checksum(table, 'before'));
  });

  test('with only a time, what is missing comes back, and a row that differs is a conflict', async () => {
    await happens(
      shop,
      "delete from invoices where id > 20; update invoices set total = 0 where id = 1; update customers set city = ''",
    );
    expect(await (await server.compare(undefined, 'Invoices')).undo()).toMatchObject({
      isComplete: false,
      tallies: [{name: 'invoices', insert: 10, update: 0, conflicts: [{rows: 1}]}],
    });
  });

  test('the rows of an unlogged table are named as lost', async () => {
    const {undo} = await server.compare(
      await happens('create unlogged table cache as select 1 as id', 'drop table cache'),
    );
    expect(await undo()).toMatchObject({isComplete: false, leftovers: [{label: 'the rows of cache'}]});
  });

  test.each([
    [
      'rows that a DELETE has cascaded to in an unlogged table',
      'create unlogged table carts (customer int references customers on delete cascade); insert into carts values (1)',
      'delete from invoices; delete from customers',
      '',
      '- the rows of carts: no backup has the rows of an unlogged table',
    ],
    [
      'the rows of an unlogged partition',
      'create table visits (id int) partition by list (id); create unlogged table visits_1 partition of visits default',
      'truncate visits',
      '',
      '- the rows of visits: no backup has the rows of an unlogged table',
    ],
    [
      'a row that was written while a trigger was missing',
      `create function stamp() returns trigger language plpgsql as 'begin new.city = upper(new.city); return new; end';
       create trigger stamp before insert on customers for each row execute function stamp()`,
      'drop function stamp cascade',
      "insert into customers (city) values ('Bergen')",
      '- up to 1 later row of customers: written without the trigger customers stamp',
    ],
    [
      'a row that was written into a narrower type',
      'create table prices (id int primary key, price numeric(6, 2)); insert into prices values (1, 1.25)',
      'alter table prices alter price type int',
      'insert into prices values (2, 9.5)',
      '- up to 1 later row of prices: written while the column prices price had another type',
    ],
    [
      'a value that the application may have written again',
      '',
      "update customers set city = 'Bergen'",
      "update customers set city = 'Bergen', name = 'moved' where id = 1",
      "- 1 row of customers, updated since, may have got the accident's value on purpose; see pgaf_undo_1.customers_replaced",
    ],
    [
      'a large object that was overwritten, and written again',
      documents(12),
      'select lo_truncate(lo_open(900005, 131072), 10)',
      "select lo_put(900005, 0, 'later')",
      '- 2 rows of pg_largeobject: its large object was changed since; see pgaf_undo_1.pg_largeobject_conflicts',
    ],
  ])('undo is not done without %s', async (_, before, accident, later, line) => {
    const result = await (await server.compare(await happens(`${shop} ${before}`, accident, later))).undo();
    expect([result.isComplete, resultLines(result, '', [])]).toEqual([false, expect.arrayContaining([line])]);
  });

  test('the saved rows are closed to a role that could not read them in their table', async () => {
    await server.copy('live');
    await server.sql(
      'live',
      `create table salaries as select 1 as id, 10 as pay; create table tenants as table salaries;
       alter table tenants enable row level security; grant select on tenants to app; select lo_from_bytea(77777, 'secret')`,
      'admin',
    );
    const accident = "update salaries set pay = 0; update tenants set pay = 0; select lo_put(77777, 0, 'x')";
    await (await server.compare(await server.accident(accident, 'admin'))).undo();
    for (const table of ['salaries', 'tenants', 'pg_largeobject'])
      await expect(live(`table pgaf_undo_1.${table}_replaced`)).rejects.toThrow('permission denied');
  });

  test('the large objects of a dropped role are missing until it is created again', async () => {
    await server.copy('live');
    await server.sql(
      'live',
      `${documents(3)} create role clerk; alter large object 900001 owner to clerk; set role clerk; grant select on large object 900001 to app with grant option;
       set role app; grant select on large object 900001 to reader`,
      'admin',
    );
    const before = await server.sql('live', everything, 'admin');
    // Both copies are databases of one server, so they share its roles.
    const {undo} = await server.compare(await server.accident('drop owned by clerk', 'admin'));
    await server.sql('live', 'alter role clerk rename to former_clerk', 'admin');
    expect(resultLines(await undo(), '', []).join('\n')).toMatch(
      /^not everything is back.*its owner clerk does not exist/s,
    );
    await server.sql('live', 'create role clerk', 'admin');
    expect(await undo()).toMatchObject({isComplete: true});
    expect(await server.sql('live', everything, 'admin')).toBe(before);
  });

  test('with only a time, a table gets back its own large objects, and undo names the rows that a cascade has deleted', async () => {
    await happens(
      `${documents(12)} select lo_from_bytea(5555555, 'of no document');
       create table notes (id int primary key, document int references documents on delete cascade); insert into notes values (1, 7)`,
      'select lo_unlink(oid) from pg_largeobject_metadata where oid > 900005; delete from documents where id > 5',
    );
    const result = await (await server.compare(undefined, 'documents')).undo();
    expect(resultLines(result, '', [])).toContain(
      '- the rows of notes: it lacks 1 of that time: repeat the undo with that table',
    );
    expect(await server.sql('live', everything, 'admin')).toBe(
      (await server.sql('before', everything, 'admin')).replace(/\nobject 5555555 .*/, ''),
    );
  });

  test('--new-name says that the new table lacks its large objects', async () => {
    const {accident} = await server.compare(
      await happens(documents(3), 'select lo_unlink(file) from documents; drop table documents'),
    );
    const tables = newTablesOf(accident, '_old');
    const gaps = await withPsql(server.database('live')(psqlProgram), async psql => {
      await createTables(psql, accident.copy, tables, () => undefined);
      return findGapsInNewTables(psql, accident, tables);
    });
    expect(gaps).toContainEqual(expect.stringContaining('documents_old.file lacks the large objects of 3 rows'));
  });

  test('a lock that stays is named with its statement, and holds back nothing else', async () => {
    const {undo} = await server.compare(
      await happens(shop, 'alter table customers drop column city; delete from invoices'),
    );
    const reader = await server.client('live');
    onTestFinished(() => reader.end());
    await reader.query('begin; select from customers');
    const returned = await undo({lockMs: 20, statementMs: 60_000});
    expect(returned.leftovers).toMatchObject([
      {label: 'column customers city', statements: expect.stringContaining('ADD COLUMN')},
    ]);
    expect(await live('select count(*) from invoices')).toBe('30');
    await reader.query('commit');
    expect(await undo()).toMatchObject({isComplete: true});
    expect(await checksum('customers')).toBe(await checksum('customers', 'before'));
  });

  test('a writer gets no error and loses no commit while rows come back, and one row of a large table is sent alone', async () => {
    const large =
      'create table events (id serial primary key, note text, seen int default 0); insert into events (note) select md5(n::text) from generate_series(1, 6000) n';
    const many = await server.compare(
      await happens(large, "delete from events where id > 3000; update events set note = 'oops'"),
    );
    const writer = await server.client('live');
    let [isOver, commits] = [false, 0];
    const undoing = many.undo().finally(() => (isOver = true));
    for (; !isOver; commits++)
      await writer.query(
        'with new as (insert into events (note) values (null)) update events set seen = seen + 1 where id = $1',
        [1 + ((commits * 97) % 3000)],
      );
    await writer.end();
    expect(await undoing).toMatchObject({leftovers: [], tallies: [{insert: 3000, update: 3000, conflicts: []}]});
    expect(
      await live('select count(*) filter (where note = md5(id::text)), sum(seen), count(*) - count(note) from events'),
    ).toBe(`6000|${commits}|${commits}`);

    const one = await server.compare(await server.accident('delete from events where id = 7'));
    expect(await one.undo()).toMatchObject({
      isComplete: true,
      tallies: [{insert: 1}],
      bytes: expect.toSatisfy(bytes => bytes < 200),
    });
  });

  test('a table comes back under a new name, also if its type is gone', async () => {
    const before =
      'create type mood as enum (\'calm\'); create table "User" (id int primary key, mood mood); insert into "User" values (1, \'calm\')';
    const {accident} = await server.compare(await happens(before, 'drop type mood cascade'));
    const create = () =>
      withPsql(server.database('live')(psqlProgram), psql =>
        createTables(psql, accident.copy, newTablesOf(accident, '_old'), () => undefined),
      );
    expect(await create()).toEqual(['"User_old" is back with 1 row']);
    expect(await live('table "User_old"')).toBe('1|calm');
    expect(await orProblem(create)).toMatchObject({problem: {message: expect.stringContaining('already exists')}});
  });

  test('a dropped database comes back with its owner, its settings, its rows and its large objects, and names an unlogged table', async () => {
    const [past, name] = [await plainServer(programs ?? ''), 'live_then'];
    onTestFinished(() => past.close());
    await past.copy('live');
    await past.sql(
      'live',
      `${shop} alter database live set work_mem = '7MB'; create unlogged table cache (id int);
       select lo_put(lo_create(0), 3000000, 'after a hole'), lo_create(0), lo_truncate(lo_open(lo_create(0), 131072), 4096)`,
    );
    const before = await past.sql('live', 'table invoices');
    await server.sql('postgres', 'drop database if exists live with (force)');
    const order = {
      copy: past.database,
      primary: server.database,
      old: 'live',
      name,
      takesOldName: true,
      note: () => undefined,
      sent: () => undefined,
    };
    expect(await withPsql(server.database('postgres')(psqlProgram), psql => createDatabase(psql, order))).toEqual({
      isComplete: false,
      message:
        'not everything is back; the database live is back with 40 rows and 3 large objects\n- no backup has the rows of the unlogged cache',
    });
    expect(await live('table invoices; show work_mem; create table more ()')).toBe(`${before}\n7MB`);
  });

  test('a damaged archive of pg_dump is read or refused', async () => {
    await happens(shop, 'select');
    const archive = await outputOf(server.database('live'), ['pg_dump', '--schema-only', '--format=custom']);
    expect(parseDump(archive)).toMatchObject({
      value: expect.arrayContaining([expect.objectContaining({kind: 'TABLE', name: 'invoices'})]),
    });
    const place = fc.nat(archive.length - 1);
    await fc.assert(
      fc.property(place, place, fc.nat(255), (end, changed, byte) => {
        expect(parseDump(archive.subarray(0, end)).ok).toBe(false);
        expect(() => parseDump(Buffer.from(archive).fill(byte, changed, changed + 1))).not.toThrow();
      }),
    );
  });
});
