import {afterAll, beforeAll, describe, expect, onTestFinished, test} from 'vitest';
import {valueOrThrow} from '../../source/exec/psql-session.ts';
import {type LossList, lossCells} from '../../source/undo/loss.ts';
import {neighbourLines} from '../../source/undo/part-text.ts';
import {partsOf, partText, toggled, wholeLine} from '../../source/undo/parts.ts';
import {wrongGuess} from '../../source/undo/revert/choices.ts';
import {isAsBefore, previewLines, resultLines} from '../../source/undo/revert/revert-text.ts';
import {targetOfLine, targetOfTime, targetSince} from '../../source/undo/undo-target.ts';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {documents, everything} from './invented/files-and-batches.ts';
import {type ReplayedServer, replayedServer, waiting} from './replayed-server.ts';

const programs = serverPrograms();
const tickets = `create table tickets (id serial primary key, price numeric(6, 2), seat text default 'any', is_sold boolean default false);
  insert into tickets (price, seat) select n + 0.25, 'row ' || n from generate_series(1, 60) n;`;

/** The line that begins with a text, after the user has switched the parts that begin with the others. */
function chosen(listed: LossList, text: string, ...switched: readonly string[]) {
  const line = listed.losses.find(each => Object.values(lossCells(each)).filter(Boolean).join(' ').startsWith(text));
  if (line === undefined) throw new Error(`no line ${text}: ${listed.losses.map(partText)}`);
  const parts = partsOf(listed, wholeLine(line)).filter(part => switched.some(each => partText(part).startsWith(each)));
  expect(parts).toHaveLength(switched.length);
  return valueOrThrow(targetOfLine(listed, parts.reduce(toggled, wholeLine(line))));
}

describe.skipIf(programs === undefined)('undo beside an application that writes', () => {
  let server: ReplayedServer;
  beforeAll(async () => {
    server = await replayedServer(programs ?? '');
  }, 300_000);
  afterAll(() => server.close());

  const live = (statements: string) => server.sql('live', statements);
  async function happens(schema: string, statements: string) {
    const backup = await server.begin(schema);
    await backup.sql(statements);
    return backup.list();
  }

  test('a batch comes back as the application had left it, however that has written', async () => {
    const backup = await server.begin(`${tickets} create table cache as select 1 as id`);
    const early = await server.client('live');
    onTestFinished(() => early.end());
    await early.query('begin; savepoint a; delete from tickets where id = 60; release a');
    await server.sql('live', 'checkpoint; checkpoint', 'admin');
    await backup.sql('delete from tickets where id <= 20');
    await early.query('commit');
    await server.sql('live', 'select pg_switch_wal()', 'admin');
    await backup.sql(`update tickets set is_sold = true where id = 30; copy tickets (id, seat) from stdin;\n0\tcopied\n\\.
      begin; delete from tickets where id = 31; rollback; vacuum tickets;
      delete from tickets where id <= 38;
      update tickets set seat = 'moved' where id = 45; vacuum full tickets; delete from tickets where id = 46;
      create table later (); truncate cache; create index by_seat on tickets (seat);
      delete from tickets where id <= 58;`);
    const {listed, compare} = await backup.list();
    const {preview, undo} = await compare(chosen(listed, 'DELETE 58 tickets (3 commits)'));
    expect(previewLines(await preview())).toContainEqual(
      expect.stringMatching(/keeps what others wrote in between: \d commits to tickets/),
    );
    expect(await undo()).toMatchObject({
      tallies: [{insert: 58, conflicts: []}],
      leftovers: [],
      objects: [],
      doubts: [expect.stringMatching(/DELETE 2 tickets \(2 commits\) may belong to the accident/)],
    });
    expect(
      await live("select id, seat, is_sold from tickets where is_sold or seat !~ 'row' or id in (46, 60) order by id"),
    ).toBe('0|copied|f\n30|row 30|t\n45|moved|f');
    expect(
      await live("select count(*), (select count(*) from cache), 'by_seat'::regclass, 'later'::regclass from tickets"),
    ).toBe('59|0|by_seat|later');
  });

  test('a migration that renames and rewrites goes back around a sale, and names the row of its tool', async () => {
    const {listed, compare} = await happens(
      `${tickets} create table versions as select 7 as version`,
      `alter table tickets add place text; alter table tickets drop seat; insert into tickets (price) values (9.5);
       alter table tickets rename is_sold to sold; update tickets set sold = true where id in (3, 4);
       alter table tickets rename to passes; alter table passes alter price type int; delete from versions;`,
    );
    const moment = chosen(listed, 'DROP COLUMN');
    expect(neighbourLines(moment).join('\n')).toMatch(/^Not undone: \d+ DELETE 1 versions$/m);
    expect(await (await compare(moment)).undo()).toMatchObject({isComplete: true});
    const rows = 'select * from tickets where id in (2, 3, 61) order by id; table versions';
    expect(await live(rows)).toBe('2|2.25|f|row 2\n3|3.25|t|row 3\n61|9.50|f|any');
    expect(await (await compare(chosen(listed, 'DROP COLUMN', 'DELETE 1 versions'))).undo()).toMatchObject({
      isComplete: true,
    });
    expect(await live(rows)).toBe('2|2.25|f|row 2\n3|3.25|t|row 3\n61|9.50|f|any\n7');
  });

  test('a part that is left out stays, and so does what a migration has added and the application has used', async () => {
    const {listed, compare} = await happens(
      `${tickets} create table halls as select 1 as id`,
      `alter table tickets drop seat, add buyer text, add unused int default 0; create table refunds (id int);
       update tickets set buyer = 'first' where id = 1; insert into refunds values (1); insert into halls values (2);
       alter table tickets drop price; drop table halls;`,
    );
    const {leftovers, tallies} = await (
      await compare(chosen(listed, 'DROP halls', 'DROP COLUMN tickets.price'))
    ).undo();
    expect(leftovers.map(({label}) => label).sort()).toEqual(['column tickets buyer', 'table refunds']);
    expect(tallies.flatMap(({conflicts}) => conflicts)).toEqual([]);
    expect(await live('select * from tickets where id = 1; table refunds; select sum(id) from halls')).toBe(
      '1|f|first|row 1\n1\n3',
    );
  });

  test('a value that both have written is a conflict, and a row that was deleted since is none', async () => {
    const {listed, compare} = await happens(
      tickets,
      `update tickets set is_sold = true, price = 0 where id <= 20; update tickets set price = 99 where id in (1, 50);
       update tickets set is_sold = true where id = 2; delete from tickets where id = 3; update tickets set id = 104 where id = 4;
       update tickets set is_sold = true, price = 0 where id between 21 and 40;`,
    );
    const [tally] = (await (await compare(chosen(listed, 'UPDATE 40'))).undo()).tallies;
    expect(tally?.conflicts?.map(({reason}) => reason)).toEqual([
      'it may have another key now',
      'it was changed since',
      'it was written again with the same values',
    ]);
    expect(tally?.deletedSince).toBe(1);
    expect(await live('select id, price from tickets where is_sold or price <> id + 0.25 order by id')).toBe(
      '1|99.00\n2|0.00\n50|99.00\n104|0.00',
    );
  });

  test.each([
    ['a DELETE', 'delete from customer where id between 101 and 500'],
    ['a DELETE of three rows', 'delete from customer where id <= 3'],
    ['an UPDATE', "update customer set name = 'nobody' where id <= 500"],
    ['a DROP', 'drop table coupon'],
    ['a DELETE and a DROP', 'delete from customer where id between 101 and 500; drop table coupon'],
  ])('%s is done without a doubt while the application inserts into that table and another', async (_, accident) => {
    const backup = await server.begin(`create table customer (id serial primary key, name text);
      insert into customer (name) select 'name ' || n from generate_series(1, 500) n;
      create table coupon as select generate_series(1, 100) as id; create table orders (id text primary key);
      create trigger same before update on coupon for each row execute function suppress_redundant_updates_trigger()`);
    const kept = 'select (select sum(hashtext(c::text)) from customer c where id <= 500), sum(id) from coupon';
    const before = await live(kept);
    const requests = `insert into orders values (gen_random_uuid()) on conflict (id) do update set id = excluded.id;
      insert into customer (name) values ('new');`;
    const bulk = "insert into customer (name) select 'new' from generate_series(1, 400);";
    // The application becomes much faster just when the accident happens.
    await backup.sql(`${(requests + waiting(0.3)).repeat(20)} ${requests.repeat(20)} ${bulk} ${accident};
      ${bulk} ${requests.repeat(20)}`);
    const {listed, compare} = await backup.list();
    const results = [];
    for (const line of listed.losses) {
      const {undo} = await compare(valueOrThrow(targetOfLine(listed, wholeLine(line))));
      await live(requests);
      results.push(await undo());
    }
    expect(results).toMatchObject(listed.losses.map(() => ({isComplete: true, doubts: [], leftovers: []})));
    expect([await live(kept), await live('select count(*) from orders')]).toEqual([before, `${60 + results.length}`]);
  });

  const contents = () => server.sql('live', everything, 'admin');

  test('305 rows that were deleted in batches of 100 come back, with the large objects that the script has unlinked first', async () => {
    const backup = await server.begin(documents(305));
    const before = await contents();
    await backup.sql(
      `select count(lo_unlink(file)) from documents; ${'delete from documents where id in (select id from documents limit 100);'.repeat(4)}`,
    );
    await server.sql('live', 'vacuum full pg_largeobject, pg_largeobject_metadata', 'admin');
    const {listed, compare} = await backup.list();
    expect(listed.losses.map(partText)).toEqual(['DELETE 610 documents, large objects (5 commits)']);
    expect(await (await compare(chosen(listed, 'DELETE'))).undo()).toMatchObject({isComplete: true});
    expect(await contents()).toBe(before);
  });

  test('a row that the application deletes right after a script is named, and the undo is not done', async () => {
    const {listed, compare} = await happens(
      `create table notes as select generate_series(1, 300) as id`,
      'delete from notes where id <= 100; delete from notes where id <= 200; delete from notes where id = 250;',
    );
    expect(await (await compare(chosen(listed, 'DELETE'))).undo()).toMatchObject({
      isComplete: false,
      doubts: [expect.stringMatching(/DELETE 1 notes .* may be the application's/)],
    });
  });

  test('a commit that only appends pages to a large object is listed and reverted, and an upload is not listed', async () => {
    const backup = await server.begin("select lo_from_bytea(900001, convert_to(repeat('x', 2048), 'UTF8'))");
    const before = await live('select md5(lo_get(900001))');
    await backup.sql("select lo_put(900001, 2048, 'more'); select lo_from_bytea(900002, 'upload');");
    const {listed, compare} = await backup.list();
    expect(listed.losses.map(partText)).toEqual(['UPDATE 1 large objects']);
    expect(await (await compare(chosen(listed, 'UPDATE'))).undo()).toMatchObject({isComplete: true});
    expect(await live("select md5(lo_get(900001)), lo_get(900002) = 'upload'")).toBe(`${before}|t`);
  });

  test('rows whose large objects were unlinked earlier are not done until those are back, also after VACUUM FULL has moved the catalogs', async () => {
    const backup = await server.begin(documents(12));
    const before = await contents();
    await server.sql('live', 'vacuum full pg_largeobject, pg_largeobject_metadata', 'admin');
    await backup.sql(`select count(lo_unlink(file)) from documents; ${waiting(60)} delete from documents;`);
    const {listed, compare} = await backup.list();
    const rows = await compare(chosen(listed, 'DELETE 12 documents'));
    expect(resultLines(await rows.undo(), '', [])).toEqual([
      'not everything is back; 12 rows are back in documents',
      '- the large objects of documents.file: 12 are still missing: look for their entry in `pgaf undo --list`',
    ]);
    expect(isAsBefore(await rows.preview())).toBe(false);
    expect(await (await compare(chosen(listed, 'DELETE 12 large objects'))).undo()).toMatchObject({isComplete: true});
    expect(await contents()).toBe(before);
  });

  test('a dropped role is named, and its large object comes back once a role has its name again', async () => {
    const backup = await server.begin(documents(3));
    await server.sql('live', 'create role clerk; alter large object 900001 owner to clerk', 'admin');
    const before = await contents();
    await server.sql('live', 'begin; drop owned by clerk; drop role clerk; commit', 'admin');
    const {listed, compare} = await backup.list();
    const {undo} = await compare(chosen(listed, 'DELETE 1 large objects'));
    expect(await undo()).toMatchObject({isComplete: false, leftovers: [{label: 'role clerk'}]});
    await server.sql('live', 'create role clerk', 'admin');
    expect(await undo()).toMatchObject({isComplete: true});
    expect(await contents()).toBe(before);
  });

  test('a run of small updates is not done while it keeps a column that few rows share', async () => {
    const run = Array.from(
      {length: 12},
      (_, index) => `update tickets set price = 0${index === 5 ? ", seat = 'odd'" : ''} where id = ${index + 1};`,
    );
    const {listed, compare} = await happens(tickets, run.join(''));
    expect(resultLines(await (await compare(chosen(listed, 'UPDATE 12'))).undo(), '', []).slice(0, 2)).toEqual([
      'this may not be everything; 12 rows are back in tickets',
      '- the other changes to tickets may belong to the accident',
    ]);
  });

  test('a time counts what is still missing, and does not settle for the line of the application', async () => {
    const usual = Array.from({length: 12}, (_, index) => `delete from tickets where id = ${index + 1}; ${waiting(2)}`);
    const {listed, compare, firstCommit} = await happens(
      tickets,
      `${usual.join('')} update tickets set is_sold = true where id > 50;`,
    );
    const moment = valueOrThrow(targetSince(listed, targetOfTime(0, firstCommit, 'live', 'tickets'), false));
    const {accident, preview, undo} = await compare(moment);
    expect(wrongGuess(moment, accident, await preview())?.fault).toMatch(
      /may be the application's: .* deleted 12 rows/,
    );
    expect(resultLines(await undo(), '', [])[0]).toBe(
      'not everything is back; 10 rows are back in tickets; the table still lacks 12 rows of that time',
    );
  });
});
