import {expect} from 'vitest';
import {valueOrThrow} from '../../../source/exec/psql-session.ts';
import {type CommittedTransaction, lossOf} from '../../../source/undo/loss.ts';
import {wholeLine} from '../../../source/undo/parts.ts';
import {targetOfLine} from '../../../source/undo/undo-target.ts';
import {type Dice, diceOf} from '../../dice.ts';
import type {ReplayedServer} from '../replayed-server.ts';

const first = 900_000;

/** Each document has a large object of up to four pages. */
export const documents = (count: number) => `
  create table documents (id int primary key, note text, file oid);
  insert into documents select n, 'old', lo_from_bytea((${first} + n)::oid, convert_to(repeat(md5(n::text), n * 37 % 250), 'UTF8')) from generate_series(1, ${count}) n;
  select format('grant select on large object %s to reader', file) from documents where id % 3 = 0 \\gexec
  comment on large object ${first + 2} is 'it''s 100%';
`;

/** A line for each document and each large object, with what PostgreSQL knows of its roles. */
export const everything = `select concat_ws(' ', 'document', id, note, file) from documents union all
  select concat_ws(' ', 'object', oid, lomowner::regrole, coalesce(lomacl, acldefault('L', lomowner)), md5(lo_get(oid)), obj_description(oid, 'pg_largeobject'),
      array(select concat(refobjid::regrole, deptype) from pg_shdepend
        where objid = m.oid and dbid = (select oid from pg_database where datname = current_database()) order by 1))
    from pg_largeobject_metadata m order by 1`;

const onEach = (statement: string, some: string) =>
  `do $$ declare file oid; begin for file in select d.file from documents d join pg_largeobject_metadata m on m.oid = d.file where ${some} loop ${statement}; end loop; end $$`;

const mistakes = (some: string) => [
  onEach('perform lo_unlink(file)', some),
  `${onEach('perform lo_unlink(file)', some)}; delete from documents where ${some}`,
  onEach("perform lo_put(file, 2040, 'overwritten across two pages')", some),
  onEach("perform lo_put(file, 9000, 'behind the end')", some),
  onEach('perform lo_truncate(lo_open(file, 131072), 100)', some),
  onEach("perform lo_unlink(file); perform lo_from_bytea(file, 'another')", some),
  onEach("execute format('alter large object %s owner to reader', file)", some),
  onEach("execute format('revoke all on large object %s from reader, app', file)", some),
];

function nextWork(dice: Dice, step: number): string {
  const file = first + 1 + dice.below(12);
  return dice.pick([
    `insert into documents values (${100 + step}, 'new', lo_from_bytea(${first + 100 + step}, 'new'))`,
    `select lo_put(${file}, ${dice.pick([0, 2045, 5000])}, 'later ${step}')`,
    `select lo_truncate(lo_open(${file}, 131072), ${dice.pick([0, 50, 3000])})`,
    `select lo_unlink(${file}); delete from documents where file = ${file}`,
    `grant update on large object ${file} to reader`,
  ]);
}

async function begin(server: ReplayedServer, schema: string) {
  await server.sql('postgres', 'drop database if exists oracle with (force)');
  const backup = await server.begin(schema);
  await server.sql('postgres', 'create database oracle template live owner app strategy file_copy', 'admin');
  return backup;
}

async function contentsOf(server: ReplayedServer, database: string): Promise<string[]> {
  return (await server.sql(database, everything, 'admin')).split('\n');
}

/** Damages large objects in one to three commits beside an application, and compares the undo with a database that got only the application's work. */
export async function playLargeObjects(seed: number, server: ReplayedServer): Promise<void> {
  const dice = diceOf(seed);
  const backup = await begin(server, documents(12));
  const [events, ids]: [string[], number[]] = [[], []];
  const commit = (database: string, statements: string) =>
    server.sql(database, `begin; select txid_current(); ${statements}; commit`, 'admin');
  let isAlone = true;
  for (let left = 1 + dice.below(3); left > 0; left--) {
    const mistake = dice.pick(mistakes(dice.pick(['id % 2 = 0', 'id % 3 = 0', 'id > 4'])));
    ids.push(Number.parseInt(await commit('live', mistake), 10));
    events.push(mistake);
    for (let count = dice.pick([0, 1, 3]); count > 0; count--) {
      const work = nextWork(dice, events.length);
      if ((await commit('live', work).catch(() => undefined)) === undefined) continue;
      await commit('oracle', work);
      events.push(work);
      isAlone = false;
    }
  }
  const [wanted, present] = await Promise.all([contentsOf(server, 'oracle'), contentsOf(server, 'live')]);
  const {listed, compare} = await backup.list();
  const isOwn = ({transactions: [id = 0]}: CommittedTransaction) => ids.includes(id);
  const line = lossOf(
    'live',
    listed.losses.flatMap(({commits}) => commits.filter(isOwn)),
  );
  if (line === undefined) return expect.unreachable(`no mistake is listed\n${events.join('\n')}`);
  const told = await (await compare(valueOrThrow(targetOfLine(listed, wholeLine(line))))).undo();
  const story = [...events, JSON.stringify(told)].join('\n');
  const result = await contentsOf(server, 'live');
  const isWhole = line.commits.length === ids.length;
  if (isAlone && isWhole) expect(told.isComplete, `nothing was in the way\n${story}`).toBe(true);
  if (told.isComplete && isWhole) expect(result, `done with a difference\n${story}`).toEqual(wanted);
  const bytesOf = (lines: readonly string[]) =>
    lines.flatMap(each => /^object (\d+) .* (\w{32}) /.exec(each)?.slice(1).join() ?? []);
  if (isWhole)
    expect(bytesOf([...wanted, ...present]), `an object is a mix of two versions\n${story}`).toEqual(
      expect.arrayContaining(bytesOf(result)),
    );
  expect(result, `a later document is lost\n${story}`).toEqual(
    expect.arrayContaining(present.filter(each => /^document \d+ new /.test(each))),
  );
}

/** A script works in batches, of which the last has what is left. Undo gets the first line that has one of them, as a user would choose it. */
export async function playBatches(seed: number, server: ReplayedServer): Promise<void> {
  const dice = diceOf(seed);
  const size = dice.pick([50, 100]);
  const rows = size * dice.pick([1, 2, 3, 3]) + dice.pick([1, 1, 2, 5, 9, 12, 40]);
  const backup = await begin(server, documents(400));
  const batch = `id in (select id from documents where id <= ${rows} and note = 'old' order by id limit ${size})`;
  const statement = dice.pick([
    `delete from documents where ${batch};`,
    `with gone as (delete from documents where ${batch} returning file) select count(lo_unlink(file)) from gone;`,
    `update documents set note = 'oops' where ${batch};`,
  ]);
  const isBusy = dice.oneIn(2);
  let id = 400;
  const work = () =>
    isBusy ? `${dice.pick(['delete from documents', "update documents set note = 'new'"])} where id = ${id--};` : '';
  const steps = Array.from({length: Math.ceil(rows / size)}, () => [statement, work() + work()]);
  await backup.sql(steps.flat().join('\n'));
  await server.sql('oracle', steps.map(([, others]) => others).join('\n'));
  const {listed, compare} = await backup.list();
  const line = listed.losses.findLast(({commits}) => commits[0].changes.some(each => each.rows === size));
  const told = await (
    await compare(valueOrThrow(targetOfLine(listed, wholeLine(line ?? expect.unreachable()))))
  ).undo();
  const story = `${steps.flat().join('\n')}\n${JSON.stringify(told)}`;
  const [wanted, result] = await Promise.all([contentsOf(server, 'oracle'), contentsOf(server, 'live')]);
  if (!isBusy && (rows > 2 * size || !statement.startsWith('update'))) {
    expect(result, story).toEqual(wanted);
    expect(told.doubts, story).toEqual(rows % size < 10 ? [expect.stringContaining('last batch')] : []);
  }
  if (told.isComplete) expect(result, `done with a difference\n${story}`).toEqual(wanted);
  expect(result, `a later commit is lost\n${story}`).toEqual(
    expect.arrayContaining(wanted.filter(each => each.includes(' new '))),
  );
}
