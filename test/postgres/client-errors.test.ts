import {rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import type pg from 'pg';
import {afterAll, beforeAll, describe, expect, onTestFinished, test, vi} from 'vitest';
import {isOfServer, type LoggedError, serverFaultOf} from '../../source/cluster/application/logged-error.ts';
import {assess} from '../../source/cluster/assess.ts';
import {logErrorsIn} from '../../source/cluster/readings/containers/log-errors.ts';
import {withoutClientText} from '../../source/cluster/secrets/client-text.ts';
import {statusDocument} from '../../source/cluster/status-document.ts';
import {entryWithoutClientText} from '../../source/logs/client-entry.ts';
import type {LogEntry} from '../../source/logs/log-entry.ts';
import {EntryReader} from '../../source/logs/parsing/entry-reader.ts';
import {messagesQuery} from '../../source/postgres/clients/log-queries.ts';
import {parseLog} from '../../source/postgres/clients/parse-log.ts';
import {record} from '../../source/text/json.ts';
import {cluster, host, now, primaryReading, sample} from '../cluster/example-cluster.ts';
import {serverPrograms, startPrimary} from '../connect/postgres-pair.ts';
import {setupReading} from '../snapshots/setup.ts';

const programs = serverPrograms();
const raise = (words: string) => `do $$ begin raise exception ${words}; end $$`;

/** Errors of a client that have the words or the SQLSTATE of a fault. */
const harmless = [
  raise("'sensor 7: Input/output error'"),
  raise("'invalid page in block 7 of relation base/5/16400'"),
  raise("'bad checksum' using errcode = 'data_corrupted'"),
  raise("'sorry, too many clients already'"),
  "select pg_ls_dir('pg_xlog/archive_status')",
  "select pg_ls_dir('pg_wal/missing')",
  "select pg_stat_file('base/5/999999')",
  "select pg_read_file('global/missing')",
  "copy orders from 'base/missing'",
  "select 'Input/output error'::int",
  'select "No space left on device"',
  'select * from "Too many open files"',
];

/** Statements whose errors quote what the client has sent. */
const revealing = [
  'select "alice@example.com"',
  "select '4111111111111111'::int",
  'select "say ""alice"" twice"',
  `select "alice\nsmith"`,
  `select '{"name": alice}'::json`,
  "select to_date('alice', 'YYYY')",
  "select now() at time zone 'alice'",
  'select make_date(4111, 13, 1)',
  'select alice.name',
  "insert into orders values ('alice'), ('alice')",
  raise("'the card of alice is blocked' using detail = 'alice', hint = 'call alice'"),
];

describe.skipIf(programs === undefined).each([
  ['of a bootstrap', "log_line_prefix = '%m [%p] %e %q%u@%d '"],
  ['of pg_autoctl alone', ''],
  ['with verbose errors', 'log_error_verbosity = verbose'],
])('errors in the log %s', (_log, setting) => {
  let server: Awaited<ReturnType<typeof startPrimary>>;
  let client: pg.Client;
  beforeAll(async () => {
    const login = {user: 'app', password: 'secret', database: 'app'};
    server = await startPrimary(programs ?? '', login, `logging_collector = on\nlc_messages = C\n${setting}`);
    client = await server.primary.client();
    await client.query('create table orders (name text primary key)');
  });
  afterAll(async () => {
    await client.end();
    await server.close();
  });

  const answer = async (query: string) => Object.values(record((await client.query(query)).rows[0]))[0];

  /** Lets each statement fail three times, and returns what pgaf reads from the log after that. */
  async function logged(statements: readonly string[]) {
    writeFileSync(join(`${await answer('show data_directory')}`, `${await answer('select pg_current_logfile()')}`), '');
    for (const statement of [...statements, ...statements, ...statements])
      await expect(client.query(statement)).rejects.toThrow();
    await client.query("do $$ begin raise log 'the end'; end $$");
    await vi.waitFor(() => expect(server.primary.log()).toContain('the end'), {timeout: 60_000});
    return parseLog(record(await answer(messagesQuery)));
  }

  test('of a client are never faults of the server', async () => {
    const {errors, messages} = await logged(harmless);
    expect(errors).toHaveLength(harmless.length);
    expect([errors.filter(isOfServer), messages]).toEqual([[], []]);
  });

  test('about a damaged index, a damaged table and a missing file are faults of the server', async () => {
    const session = await server.primary.client();
    onTestFinished(() => session.end());
    await session.query(
      `create table a as select 1 as id; create index on a (id); create table b (); create table c ()`,
    );
    await client.query('set enable_seqscan = off');
    const file = async (name: string) =>
      `${await answer(`select current_setting('data_directory') || '/' || pg_relation_filepath('${name}')`)}`;
    writeFileSync(await file('a_id_idx'), Buffer.alloc(16_384));
    writeFileSync(await file('b'), Buffer.alloc(8192, 1));
    rmSync(await file('c'));
    const {errors} = await logged(['select * from a where id = 1', 'table b', 'table c']);
    expect(new Set(errors.map(serverFaultOf))).toEqual(new Set(['index', 'data', 'file']));
  });

  test('reach an alert without anything that a client has sent', async () => {
    const {errors} = await logged(revealing);
    expect(errors.length).toBeGreaterThan(8);
    const told = errors.map(error => statusWith({...error, isOfWrite: true, busySeconds: 20, agoSeconds: 0}));
    expect(told.filter(({local}) => /alice|4111/.test(local)).length).toBeGreaterThan(5);
    expect(told.map(({sent}) => sent).filter(sent => /alice|smith|4111/.test(sent))).toEqual([]);
    expect(told.map(({sent}) => sent).join()).toContain('some writes fail on pg_node1: column \\"…\\" does not exist');
    expect(logErrorsIn(server.primary.log())).toEqual([]);
  });

  test('reach a support bundle without anything that a client has sent, also with every statement logged', async () => {
    await client.query("set log_statement = 'all'; set log_min_duration_statement = 0");
    onTestFinished(async () => void (await client.query('reset all')));
    await logged(revealing);
    await client.query('insert into orders values ($1)', ['alice\nsmith']);
    await client.query("do $$ begin raise warning 'alice'; raise log 'alice'; end $$; checkpoint");
    await vi.waitFor(() => expect(server.primary.log()).toContain('checkpoint complete'), {timeout: 60_000});
    const entries: LogEntry[] = [];
    const reader = new EntryReader({now: Date.now, component: 'postgres'}, entry => entries.push(entry));
    for (const line of server.primary.log().split('\n')) reader.line(line, false);
    reader.flush();
    const told = entries.map(entryWithoutClientText);
    const revealed = (list: LogEntry[]) => list.filter(each => /alice|smith|4111111/.test(JSON.stringify(each)));
    expect(revealed(entries).length).toBeGreaterThan(3 * revealing.length);
    expect(revealed(told)).toEqual([]);
    expect(told.map(({message}) => message)).toEqual(
      expect.arrayContaining([
        'duplicate key value violates unique constraint "…"',
        expect.stringMatching(/^checkpoint complete: wrote \d+ buffers/),
      ]),
    );
  });
});

/** The status of a cluster whose primary logs an error ten times as often as usual, for this machine and for a receiver. */
function statusWith(error: LoggedError) {
  const seldom = sample({setupStamp: '', clients: {only: {}, errors: [{...error, count: 900}]}});
  const nodeSetup = sample(setupReading(primaryReading().startedAt, {server: {usualErrors: {[error.shape]: 1}}}));
  const snapshot = cluster({hosts: [host(1, {seldom, nodeSetup}), host(2), host(3)]});
  const assessed = {snapshot, assessment: assess(snapshot, now), now};
  const [local = '', sent = ''] = [assessed, withoutClientText(assessed)].map(({assessment}) => {
    const {verdict, findings} = statusDocument(snapshot, assessment, now);
    return JSON.stringify([verdict.summary, findings]);
  });
  return {local, sent};
}
