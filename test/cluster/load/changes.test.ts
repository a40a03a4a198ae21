import {expect, test} from 'vitest';
import {commandBefore} from '../../../source/cluster/causes/changes.ts';
import {emptyMemory, withCounters, withMoment} from '../../../source/cluster/load/load-memory.ts';
import type {BusyGroup, CountersReading} from '../../../source/cluster/load/load-readings.ts';
import {changeCommand} from '../../../source/cluster/load/statement-text.ts';
import {emptyBaseline} from '../../../source/cluster/load/usual-load.ts';
import {clusterNoteOf} from '../../../source/cluster/readings/notes/cluster-note.ts';
import {noteStatements} from '../../../source/postgres/note-statements.ts';
import {cluster, primaryReading} from '../example-cluster.ts';

/** What pgaf says of a statement that has run once between two readings of pg_stat_statements, with one sample of the sessions in between. */
function changesAfter(text: string, role: 'shop' | 'docker', busyGroups: readonly BusyGroup[] = []): readonly string[] {
  const server = {activeMs: 0, transactions: 0, segments: 0, resentSegments: 0, quotaPeriods: 0, throttledPeriods: 0};
  const counted = {role, database: 'shop', isOfOwner: role === 'docker', milliseconds: 1, blocks: 1, walBytes: 1};
  const counters = (time: number, calls: number): CountersReading => ({
    time,
    server,
    statements: new Map([['1', {...counted, calls}]]),
    texts: new Map([['1', text]]),
    cores: 2,
    reloadedAt: 0,
    clients: [],
  });
  const pool = {clients: 0, seconds: 0};
  const first = withCounters(withMoment(emptyMemory, primaryReading(), pool, 0), counters(1, 0), emptyBaseline, 1000);
  const activity = {oldestTransactionSeconds: 0, baseBackups: 0, busyGroups};
  const sampled = withMoment(first, primaryReading({activity}), pool, 3000);
  return withCounters(sampled, counters(6, 1), emptyBaseline, 6000).changes.map(({words}) => words);
}

test.each([
  'ALTER SYSTEM SET synchronous_standby_names TO ?',
  'ALTER SYSTEM SET default_transaction_read_only TO ?',
  'ALTER SYSTEM RESET primary_conninfo',
  'ALTER USER "pgautofailover_replicator" PASSWORD ?',
  'alter system set max_slot_wal_keep_size = ?',
  'create schema if not exists pgaf_pool',
  ...noteStatements(clusterNoteOf(cluster())).filter(each => changeCommand(each)),
])('what pg_autoctl and pgaf run is no change: %s', text => {
  expect(changesAfter(text, 'docker')).toEqual([]);
});

test('what an administrator runs with the same role is a change', () => {
  expect(changesAfter('drop table orders', 'docker')).toEqual(['docker ran DROP TABLE']);
  expect(changesAfter('alter system set work_mem = ?', 'docker')).toEqual(['docker ran ALTER SYSTEM']);
});

test('a change names its client only if a sample has seen that client, and no other, run it', () => {
  const text = 'truncate buyers';
  const client = {role: 'shop', application: 'pytest', address: '10.0.1.9', database: 'shop', kind: 'client'} as const;
  const times = {count: 1, seconds: 0.2, transactionSeconds: 0.2, isCommitting: false, writes: true};
  const tests: BusyGroup = {...client, ...times, id: '', text, wait: 'lock', pid: 7};
  const web = {...tests, application: 'web', pid: 8};
  const unrelated = {...web, text: 'select ?'};
  expect(changesAfter(text, 'shop', [unrelated, tests])).toEqual(['shop (pytest) from 10.0.1.9 ran TRUNCATE']);
  expect(changesAfter(text, 'shop', [unrelated])).toEqual(['shop ran TRUNCATE']);
  expect(changesAfter(text, 'shop', [tests, web])).toEqual(['shop ran TRUNCATE']);
});

const [insert, call] = ['insert into orders (buyer) values (?)', 'select checkout(?)'];

test.each([
  ['alter table orders drop column buyer', 'column "buyer" does not exist', insert, 'related'],
  ['drop function if exists public.checkout', 'function checkout(integer) does not exist', call, 'related'],
  ['create or replace function checkout(id int) returns int as ?', 'division by zero', call, 'related'],
  ['alter system set statement_timeout = ?', 'canceling statement due to statement timeout', insert, 'related'],
  ['create or replace function audit() returns trigger as ?', 'division by zero', insert, 'left out'],
  ['alter table rates drop column tax', 'division by zero', call, 'left out'],
  ['alter table rates drop column tax', 'division by zero', insert, 'left out'],
  ['create table log (at date)', 'division by zero', insert, 'left out'],
  ['alter system set work_mem = ?', 'division by zero', call, 'left out'],
])('`%s` before the error `%s` of `%s` is %s', (text, error, statement, relation) => {
  const changes = [{at: 0, words: '', command: changeCommand(text) ?? '', text}];
  expect(commandBefore(changes, 5000, error, statement) === undefined ? 'left out' : 'related').toBe(relation);
});
