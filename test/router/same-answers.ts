import pg from 'pg';
import {expect} from 'vitest';

type Statement = string | pg.QueryConfig;

/** What a client does. `ofPool` is the last answer of the pool where docs/application.md says that it differs from the plain port. */
type Case = {title: string; settings?: pg.ClientConfig; statements: readonly Statement[]; ofPool?: RegExp};

/** Everything of a session that outlasts a transaction. A setting that nobody has made yet is null, and afterwards empty. */
export const sessionState = `select coalesce(current_setting('app.tenant', true), '') as tenant, current_user as role,
  current_setting('search_path') as path, current_setting('statement_timeout') as timeout, current_setting('TimeZone') as zone,
  current_setting('transaction_read_only') as read_only, to_regclass('pg_temp.left_over') as temporary,
  (select count(*) from pg_cursors where is_holdable) as cursors, (select count(*) from pg_listening_channels()) as channels,
  (select count(*) from pg_prepared_statements where from_sql) as prepared,
  (select count(*) from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()) as locks`;

/** What the other clients do to their sessions. The second line is what pg_dump does. */
const disturbances = [
  "set app.tenant = 'A'",
  "select pg_catalog.set_config('search_path', '', false)",
  "set statement_timeout = '1h'; set timezone = 'Asia/Tokyo'",
  'set default_transaction_read_only = on',
  'set role pg_database_owner',
  'create temporary table left_over as select 1',
  'declare left_open cursor with hold for select 1',
  'listen orders; prepare left_behind as select 1; select pg_advisory_lock_shared(7)',
];

const everything = {name: 'everything', text: 'select * from compared'};
const table = ['drop table if exists compared', 'create table compared (id int primary key)'];
const refused = /unsupported startup parameter/;

const cases: readonly Case[] = [
  {title: 'a new session', statements: Array(20).fill(sessionState)},
  {
    title: 'transactions and errors',
    statements: [
      ...table,
      ...['begin', 'insert into compared values (1)', 'savepoint a', 'insert into compared values (1)', 'select 1'],
      ...['rollback to a', 'commit', 'begin', 'delete from compared', 'rollback', everything],
    ],
  },
  {
    title: 'a prepared statement',
    statements: [1, 2, 3, 4, 5, 6, 7].map(each => ({name: 'twice', text: 'select 2 * $1::int', values: [each]})),
  },
  {title: 'a statement before a migration', statements: [...table, 'insert into compared values (1)', everything]},
  {
    title: 'a statement after a migration',
    statements: ['alter table compared add column if not exists name text', ...Array(10).fill(everything)],
  },
  {
    title: 'settings, a lock and a table of one transaction',
    statements: [
      ...[
        'begin',
        "set local app.tenant = 'B'",
        "set local statement_timeout = '2h'",
        'select pg_advisory_xact_lock(8)',
      ],
      ...['create temporary table left_over (id int) on commit drop', sessionState, 'commit', sessionState],
    ],
  },
  {
    title: 'the settings that PostgreSQL reports',
    settings: {application_name: 'mailer', options: '-c timezone=Europe/Berlin -c datestyle=German'},
    statements: [
      "set intervalstyle = 'iso_8601'",
      "select current_setting('application_name'), timestamptz '2026-01-01 00:00Z'::text, interval '1 day'::text",
    ],
  },
  {title: 'SET', statements: ["set statement_timeout = '5s'", 'show statement_timeout'], ofPool: /"0"/},
  {
    title: 'a temporary table',
    statements: ['create temporary table mine as select 1', 'table mine'],
    ofPool: /does not exist/,
  },
  ...['statement_timeout', 'lock_timeout', 'idle_in_transaction_session_timeout'].flatMap(name => [
    {title: name, settings: {[name]: 5000}, statements: [`show ${name}`], ofPool: refused},
    {
      title: `options with ${name}`,
      settings: {options: `-c ${name}=5s`},
      statements: [`show ${name}`],
      ofPool: refused,
    },
  ]),
  {title: 'a schema', settings: {options: '-c search_path=sales'}, statements: ['show search_path'], ofPool: refused},
];

/** The rows or the error of each statement, or else the error of the login. */
export async function answersOf(
  settings: pg.ClientConfig,
  statements: readonly Statement[],
): Promise<readonly string[]> {
  const client = new pg.Client(settings).on('error', () => undefined);
  const answers: string[] = [];
  try {
    await client.connect();
    for (const statement of statements)
      answers.push(await client.query(statement).then(({rows = []}) => JSON.stringify(rows), String));
    return answers;
  } catch (error) {
    return [String(error)];
  } finally {
    await client.end();
  }
}

/** Runs every case through the plain port and through the pool, while other clients of the pool change their sessions. The role must own the database. */
export async function expectSameAnswers(plain: pg.ClientConfig, pool: pg.ClientConfig): Promise<void> {
  const ofNeighbours = new Set<string>();
  let isOver = false;
  const neighbours = [disturbances, disturbances.toReversed()].map(async statements => {
    while (!isOver) for (const answer of await answersOf(pool, statements)) ofNeighbours.add(answer);
  });
  try {
    for (const {title, settings, statements, ofPool} of cases) {
      const expected = await answersOf({...plain, ...settings}, statements);
      const answers = await answersOf({...pool, ...settings}, statements);
      expect(expected.at(-1), title).toMatch(/^\[\{/);
      if (ofPool === undefined) expect(answers, title).toEqual(expected);
      else
        expect([answers.at(-1), ofPool.test(expected.join())], title).toEqual([expect.stringMatching(ofPool), false]);
    }
  } finally {
    isOver = true;
    await Promise.all(neighbours);
  }
  expect([...ofNeighbours].filter(answer => !answer.startsWith('['))).toEqual([]);
}
