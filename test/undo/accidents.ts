import {readFileSync} from 'node:fs';
import {expect, onTestFinished, test} from 'vitest';
import {killed} from '../bootstrap/bare-lab.ts';
import {primaryOf, witness} from '../lab/clients/witness.ts';
import {movePrimary} from '../lab/faults/move-primary.ts';
import type {Lab} from '../lab/lab.ts';
import {waitUntil} from '../lab/wait.ts';
import {labStage} from './invented/on-lab.ts';
import {playSeed} from './invented/play.ts';
import {filled, patience, undoStory} from './undo-story.ts';

const odd = `"Odd ""one"" 'x' $$ \\q"`;

const tables = `
${['customers', 'emptied', 'changed', 'timed', 'late', odd].map(name => filled(name)).join('')}
${filled('orders', ', customer int references customers default 1')} create index on orders (note); grant select on orders to undo_reader;
create view big_orders as select * from orders;
${filled('parents')} ${filled('children', ', parent int references parents on delete cascade default 1, twice int generated always as (id * 2) stored')}
create function stamp() returns trigger language plpgsql as 'begin new.at = now(); return new; end';
create trigger stamp before insert on children for each row execute function stamp();
create schema sales; create type sales.mood as enum ('good'); ${filled('sales.sums', ", mood sales.mood default 'good'")}
create view sales.all_sums as select * from sales.sums;
create table events (id int generated always as identity primary key, note text) partition by range (id);
create table events_1 partition of events for values from (0) to (500); create table events_2 partition of events default;
insert into events (note) select generate_series(1, 1000);`;

/** Every kind of accident, on the PostgreSQL of a lab. */
export function undoesAccidents(lab: () => Lab): void {
  const story = undoStory(lab, tables);
  const {pgaf, start, sql, checksum, undo, newest, copies, untilNoCopy} = story;
  const it = (title: string, run: () => Promise<void>) => test(title, run, patience);
  const newName = (printed: string) => /(\S+) is back with/.exec(printed)?.[1] ?? printed;

  it('undo restores a dropped table with its rows, its view and all its parts, and loses no later row', async () => {
    // After a vacuum, the records of the catalogs also have pages of the visibility map.
    await sql("insert into orders (note) values ('after the backup'); vacuum pg_class, pg_attribute");
    const shape = `select relowner::regrole, relacl, (select string_agg(indexdef, ';' order by indexdef) from pg_indexes where tablename = 'orders'),
      (select count(*) from pg_constraint where conrelid = pg_class.oid and convalidated) from pg_class where relname = 'orders'`;
    const before = [await checksum('orders'), await sql(shape)];
    await sql("drop table orders cascade; insert into customers (note) values ('after the accident')");
    const later = await checksum('customers');
    const testimony = await witness(lab(), async () => {
      const printed = await undo([{kind: 'DROP', name: 'orders'}]);
      expect(printed).toMatch(/orders +1,001\n[\s\S]*the last comparison finds no difference/);
    });
    expect(testimony).toMatchObject({touched: [], lostRows: 0});
    expect([await checksum('big_orders'), await sql(shape), await checksum('customers')]).toEqual([...before, later]);
    await sql('set role undo_owner; insert into orders default values');
    expect((await pgaf('audit')).stdout).toMatch(/undo/i);
  });

  it('a dropped schema comes back whole, also after somebody has created it again', async () => {
    const before = await checksum('sales.all_sums');
    await sql('drop schema sales cascade; create schema sales');
    await undo([
      {kind: 'DROP SCHEMA', name: 'sales'},
      {kind: 'DROP', name: 'sales.sums'},
    ]);
    expect(await checksum('sales.all_sums')).toBe(before);
  });

  it('after a TRUNCATE, a new row keeps its key, and the exit status and a file name the row that stays out', async () => {
    const before = await checksum('(select * from emptied where id > 1)');
    await sql("truncate emptied restart identity; insert into emptied (note) values ('new')");
    const {exitCode, stderr} = await pgaf('undo', `${(await newest()).id}`, '--yes');
    expect([exitCode, stderr]).toEqual([
      1,
      expect.stringMatching(/not everything is back[\s\S]*1 row of emptied: its key belongs to another row/),
    ]);
    expect(await sql(readFileSync(/read (\S+\.sql)/.exec(stderr)?.[1] ?? stderr, 'utf8'))).toMatch(/^1\|/);
    expect(await checksum('(select * from emptied where id > 1)')).toBe(before);
    expect(
      await sql('select note from emptied where id = 1; insert into emptied default values returning id > 1000'),
    ).toBe('new\nt');
  });

  it('the batches of a script come back together, with what they have cascaded to', async () => {
    const before = [await checksum('parents'), await checksum('children')];
    await sql(
      `select 'delete from parents where id between ' || n || ' and ' || n + 99 from generate_series(1, 1000, 100) n \\gexec`,
    );
    await undo([
      {kind: 'DELETE', rows: 1000},
      {kind: 'DELETE', rows: 1000},
    ]);
    expect([await checksum('parents'), await checksum('children')]).toEqual(before);
  });

  it('305 rows that a script has deleted in batches of 100 come back with their large objects', async () => {
    await sql(
      "create table files as select n as id, lo_from_bytea(0, convert_to(repeat(md5(n::text), n), 'UTF8')) as file from generate_series(1, 305) n",
    );
    const files = '(select id, md5(lo_get(file)) from files)';
    const before = await checksum(files);
    await sql(
      'with gone as (delete from files where id in (select id from files limit 100) returning file) select count(lo_unlink(file)) from gone;'.repeat(
        4,
      ),
    );
    await undo(
      [
        {kind: 'DELETE', name: 'files', rows: 305},
        {kind: 'DELETE', name: 'large objects', rows: 305},
      ],
      '--with',
      `${(await newest()).id}`,
    );
    expect(await checksum(files)).toBe(before);
  });

  it('undo reverts an UPDATE, and can be undone itself', async () => {
    const before = await checksum('changed');
    await sql("update changed set note = 'oops'");
    const after = await checksum('changed');
    const changes = [{kind: 'UPDATE', name: 'changed', rows: 1000}];
    await undo(changes);
    expect(await checksum('changed')).toBe(before);
    await undo(changes);
    expect(await checksum('changed')).toBe(after);
  });

  it('a dropped database comes back under its own name', async () => {
    await sql('create database lost owner undo_owner', 'postgres');
    await sql(`set role undo_owner; ${filled('kept')}`, 'lost');
    await sql('drop database lost', 'postgres');
    const {losses} = JSON.parse((await pgaf('undo', '--list', '--json', '--database', 'lost')).stdout);
    const {exitCode, stderr} = await pgaf('undo', `${losses[0].id}`, '--yes');
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('the database lost is back with 1,000 rows')]);
    expect(await sql('select count(*) from kept', 'lost')).toBe('1000');
    await sql('drop database lost', 'postgres');
  });

  it('a partitioned table comes back after a DELETE, beside itself, and after a DROP', async () => {
    const before = await checksum('events');
    await sql('delete from events');
    const deleted = [{kind: 'DELETE', name: 'events', rows: 1000}];
    expect(await checksum(newName(await undo(deleted, '--new-name')))).toBe(before);
    await undo(deleted);
    await sql('drop table events');
    await undo([{kind: 'DROP', name: 'events'}]);
    expect([await checksum('events'), await sql('select count(*) from events_1')]).toEqual([before, '499']);
  });

  it('a name with quotes and blanks comes back', async () => {
    const before = await checksum(odd);
    await sql(`drop table ${odd}`);
    await undo([{kind: 'DROP', name: odd}]);
    expect(await checksum(odd)).toBe(before);
  });

  it('a time brings a dropped column back, and a wrong name or a time before the backup is refused', async () => {
    const before = await checksum('timed');
    const time = await sql(`select to_char(now() at time zone 'UTC', 'YYYY-MM-DD HH24:MI:SS.MS'), pg_sleep(0.01)`);
    await sql('alter table timed drop column share');
    const at = (time: string, table = 'TIMED') =>
      pgaf('undo', '--at', time, '--database', 'undone', '--table', table, '--yes');
    const wrong = await at(time.replace('|', 'Z'), 'timer');
    expect([wrong.exitCode, wrong.stderr]).toEqual([4, expect.stringContaining('it had timed')]);
    expect(wrong.stderr).not.toContain('replaying');
    const {exitCode, stderr} = await at(time.replace('|', 'Z'));
    expect([exitCode, await checksum('timed')], stderr).toEqual([0, before]);
    expect(await at('2d')).toMatchObject({exitCode: 4, stderr: expect.stringContaining('undo reaches back to')});
  });

  // These seeds drop a type, drop and create a table, and free keys that are then used again.
  for (const seed of [27, 26, 38])
    it(`the random accident ${seed} is undone as its oracle expects, or undo names the difference`, async () => {
      const stage = await labStage(lab(), story);
      onTestFinished(async () => void (await stage.clear()));
      await playSeed(seed, stage);
    });

  it('an accident before a failover comes back, and an undo that is killed leaves nothing', async () => {
    await sql(filled('younger'));
    const before = [await checksum('late'), await checksum('younger')];
    await sql('drop table late');
    const old = await primaryOf(lab());
    await lab().fault('poweroff', old.host);
    await lab().waitFor(
      nodes =>
        nodes.some(node => lab().nodeOf(node)?.name !== old.name && /^(wait_)?primary$/.test(node.current_group_state)),
      patience,
    );
    await undoWithoutOne(`${(await newest()).id}`);
    await lab().restore();
    await movePrimary(lab(), old.name);
    await sql('drop table younger');

    const program = start('undo', `${(await newest()).id}`, '--yes');
    await waitUntil('the copy exists', patience, async () => (await copies()) !== '');
    await killed(program);
    await untilNoCopy();
    await undo([{kind: 'DROP', name: 'younger'}]);
    expect([await checksum('late'), await checksum('younger')]).toEqual(before);
  });

  /** The lab cannot list the containers of a VM that is off. */
  async function undoWithoutOne(id: string): Promise<void> {
    const {exitCode, stderr} = await pgaf('undo', id, '--yes');
    expect(exitCode, stderr).toBe(0);
  }
}
