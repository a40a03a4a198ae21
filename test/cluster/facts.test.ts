import {describe, expect, test} from 'vitest';
import {situationOf} from '../../source/actions/context.ts';
import {switchover} from '../../source/actions/primary/switchover.ts';
import type {ClientsReading} from '../../source/cluster/application/clients-reading.ts';
import {assess} from '../../source/cluster/assess.ts';
import {commandBehind} from '../../source/cluster/causes/changes.ts';
import {namedObject} from '../../source/cluster/causes/named-object.ts';
import {clusterFacts} from '../../source/cluster/facts/facts.ts';
import {workFigures} from '../../source/cluster/facts/figures.ts';
import type {BusyGroup} from '../../source/cluster/load/load-readings.ts';
import type {StatementLoad} from '../../source/cluster/load/node-load.ts';
import {tablesIn} from '../../source/cluster/load/statement-text.ts';
import {outcomeOfWrites} from '../../source/cluster/load/stopped-writes.ts';
import {whileConnecting} from '../../source/cluster/verdict/while-connecting.ts';
import {loggedError, message, sessions} from './example-clients.ts';
import {
  cluster,
  deadHost,
  failedSample,
  host,
  now,
  primaryReading,
  sample,
  serverTime,
  standbyReading,
} from './example-cluster.ts';

const withClients = (clients: Partial<ClientsReading>) => ({
  seldom: sample({setupStamp: '', clients: {only: {database: 'shop'}, ...clients}}),
});

function busy(more: Partial<BusyGroup>): BusyGroup {
  const client = {role: 'shop', application: 'api', address: '10.0.1.5', database: 'shop'};
  const state = {isCommitting: false, writes: false, count: 1, seconds: 20, transactionSeconds: 20, pid: 7};
  return {...client, ...state, kind: 'client', id: '', text: 'select pg_advisory_lock(?)', wait: 'lock', ...more};
}

type Seen = {
  quiet?: number;
  stopped?: string[];
  meanCommits?: number;
  groups?: BusyGroup[];
  primary?: Partial<ClientsReading>;
  standby?: Partial<ClientsReading>;
};

/** The application has written for a minute, until `quiet` seconds ago. */
function judged({quiet = 0, stopped, meanCommits, groups = [], primary = {}, standby = {}}: Seen) {
  const {currentLsn: lsn} = primaryReading();
  if (lsn === undefined) throw new Error('a primary has a position');
  const counted = {ended: 0, commits: 0, rollbacks: 0, time: 0, lsn};
  const lastAt = serverTime - quiet * 1000;
  const reading = primaryReading({
    activity: {oldestTransactionSeconds: 0, baseBackups: 0, busyGroups: groups},
    work: {
      last: counted,
      compared: counted,
      shares: [1, 1],
      rates: {commits: quiet === 0 ? 40 : 0, rollbacks: 0, walBytes: 0},
      writing: {since: lastAt - 60_000, lastAt, longestPauseMs: 1000},
    },
  });
  const calm = {latest: {}, busy: 0, statements: [], changes: [], isComplete: true, isSuspect: false};
  const load = (stopped ?? meanCommits) && sample({...calm, stopped, commits: meanCommits});
  const hosts = [
    host(1, {postgres: sample(reading), ...(load && {load}), ...withClients(primary)}),
    host(2, withClients(standby)),
    host(3),
  ];
  const snapshot = cluster({hosts});
  const assessment = assess(snapshot, now);
  const facts = clusterFacts(snapshot, now).map(({kind, text}) => `${kind}: ${text}`);
  return {
    ...assessment,
    facts,
    figures: workFigures(snapshot, now),
    situation: situationOf({snapshot, assessment, now}),
  };
}

const holder = busy({pid: 99, application: 'migrate', wait: 'client'});
const queue = busy({count: 8, event: 'Lock:advisory', holder});
const refusal = message('read-only', 'cannot execute INSERT in a read-only transaction', {lastMinute: 300});

test('behind a lock, writes have stopped since most of the queue began to wait', () => {
  const queued = {event: 'Lock:relation', holder};
  const busyGroups = [busy({...queued, pid: 8, count: 1, seconds: 900}), busy({...queued, count: 16, seconds: 24})];
  const lockWaits = {count: 17, longestSeconds: 900};
  const activity = {oldestTransactionSeconds: 900, baseBackups: 0, lockWaits, busyGroups};
  const hosts = [host(1, {postgres: sample(primaryReading({activity}))}), host(2), host(3)];
  expect(assess(cluster({hosts}), now).verdict).toMatchObject({writable: false, noWritesSeconds: 24});
});

describe('the facts of triage', () => {
  test('a single error and a short wait raise no alarm, and are shown', () => {
    const error = loggedError('division by zero', {count: 1, lastMinute: 1, busySeconds: 1, role: 'shop'});
    const {verdict, facts} = judged({primary: {errors: [error]}, groups: [{...queue, seconds: 0.2}]});
    expect(verdict.level).toBe('healthy');
    expect(facts).toContain('errors: on pg_node1, 0 s ago, of shop: division by zero');
    expect(facts.join('\n')).toMatch(/^wait: 8 sessions of .* for a lock \(Lock:advisory\) of the idle session 99 /m);
  });

  test.each([
    [0.1, 7, 'of shop (api): insert'],
    [7, 0.1, 'of shop (api): insert'],
    [300, 280, '300 ms each, of'],
    [300, 7, '300 ms each, usually 7 ms, of'],
  ])('a statement of %d ms that usually takes %d ms shows only a time that pgaf can measure', (ms, usualMs, words) => {
    const usage = {busy: 0.01, perSecond: 10, blocks: 3, walBytes: 100};
    const statement: StatementLoad = {
      ...{key: '1', text: 'insert', role: 'shop', application: 'api', address: '', database: 'shop', kind: 'client'},
      ...{now: {...usage, ms}, usual: {...usage, ms: usualMs}, writes: true, waits: {}, blocking: 0},
      ...{change: undefined, session: undefined, isOfNewClient: false, isSlow: false},
    };
    const load = sample({
      latest: {},
      busy: 0,
      statements: [statement],
      changes: [],
      isComplete: true,
      isSuspect: false,
    });
    const facts = clusterFacts(cluster({hosts: [host(1, {load}), host(2), host(3)]}), now);
    expect(facts.find(({kind}) => kind === 'statement')?.text.slice(0, words.length)).toBe(words);
  });

  test('the line of the commits and the figures of the work give one rate, the mean', () => {
    const {facts, figures} = judged({meanCommits: 8});
    expect(facts).toContain('commits: 8 a second');
    expect(figures).toContainEqual({name: 'commits/s', now: 8, usual: null});
  });

  test('errors whose text is not kept are counted', () => {
    const rareErrors = [9, 2].map(agoSeconds => ({role: 'shop', lastMinute: 1, agoSeconds}));
    expect(judged({primary: {rareErrors}}).facts).toContain(
      'errors: on pg_node1, 2 times in a minute, of shop: an occasional error, whose text is in the log',
    );
  });

  test('the most unusual comes first, also from a standby', () => {
    expect(judged({standby: {messages: [refusal]}}).facts[0]).toMatch(
      /^errors: on the standby pg_node2, 300 times in a minute/,
    );
  });

  test.each([7, 8])('the oldest transaction is not lost among younger ones: session %i', pid => {
    const oldest = {pid, began: 0, role: 'shop', state: 'active', transactionSeconds: 7200, waitsForStandby: false};
    const {facts} = judged({primary: {oldest}, groups: [busy({count: 50, transactionSeconds: 160})]});
    expect(facts.join('\n')).toMatch(new RegExp(`^transaction: 2 h.* old, session ${pid} of shop`, 'm'));
  });

  test('a node without a current reading is not said to have no clients', () => {
    const seldom = {...withClients({sessions: [sessions()]}).seldom, at: now - 20_000};
    const facts = clusterFacts(cluster({hosts: [host(1, {seldom}), host(2, withClients({})), deadHost(3)]}), now);
    expect(facts.find(({kind}) => kind === 'clients')?.text).toBe('none is connected to pg_node2');
  });

  test('the name of a client cannot control the terminal', () => {
    const text = judged({primary: {sessions: [sessions({application: 'evil\u001B[2J'})]}}).facts.join();
    expect(text).toContain('evil');
    expect(text).not.toContain('\u001B');
  });
});

test.each<[string, Seen, string]>([
  ['all writes go to a standby', {quiet: 20, standby: {messages: [refusal]}}, 'down'],
  ['some writes go to a standby', {standby: {messages: [refusal]}}, 'degraded'],
  ['a driver has tried a standby twice', {standby: {messages: [{...refusal, lastMinute: 2}]}}, 'healthy'],
  ['the clients have waited since the last commit', {quiet: 20, groups: [queue]}, 'down'],
  [
    'the clients retry, and the lock dates from the last commit',
    {quiet: 300, groups: [{...queue, holder: {...holder, transactionSeconds: 301}}]},
    'down',
  ],
  [
    'new workers wait for an old lock, and the application pauses',
    {quiet: 300, groups: [{...queue, holder: {...holder, transactionSeconds: 9000}}]},
    'healthy',
  ],
  ['workers wait for their turn while commits go on', {groups: [queue]}, 'healthy'],
  [
    'workers have always waited, and the application pauses',
    {quiet: 20, groups: [{...queue, seconds: 900}]},
    'healthy',
  ],
])('the verdict when %s', (_name, seen, level) => {
  expect(judged(seen).verdict.level).toBe(level);
});

test.each([
  [{address: '10.0.1.5'}, 1],
  [{address: '127.0.0.2'}, 0],
  [{address: '127.0.0.1'}, 1],
  [{address: '127.0.0.1', isTunnel: true}, 0],
  [{address: '10.0.1.6'}, 0],
])('a switchover with the client %j has %i warnings about that client', (client, count) => {
  const checks = switchover
    .of({})
    .preflight(judged({primary: {sessions: [sessions(client)], routers: ['10.0.1.6']}}).situation);
  expect(checks.filter(({id}) => id === 'direct-clients')).toHaveLength(count);
});

test.each([
  ['DROP INDEX', 'drop index orders_customer', 'DROP INDEX'],
  ['ALTER TABLE', 'alter table "Orders" add note text', 'ALTER TABLE'],
  ['ALTER TABLE', 'alter table preorders add note text', undefined],
  ['ALTER TABLE', 'alter table orders_archive add note text', undefined],
  ['CREATE TABLE', 'create table orders_2027 (id int)', undefined],
  ['ALTER SYSTEM', 'alter system set enable_indexscan = off', 'ALTER SYSTEM'],
  ['ALTER SYSTEM', 'alter system set log_connections = on', undefined],
  ['VACUUM', 'vacuum orders', undefined],
])('a DDL statement is a cause only if it has touched the table: %s, %s', (command, text, cause) => {
  expect(commandBehind([{at: 0, words: '', command, text}], 'update public.orders set paid = ?')).toBe(cause);
});

test.each([
  'insert into jobs values (?) on conflict (id) do update set done = ?',
  'select id from jobs for update skip locked',
])('an SQL keyword is not taken for a table: %s', statement => {
  expect(tablesIn(statement)).toEqual(['jobs']);
});

test("a client's error makes pgaf inspect its table, and never a file", () => {
  const objectOf = (text: string) =>
    namedObject(host(1, withClients({errors: [loggedError(text, {database: 'shop'})]})));
  expect(objectOf('permission denied for table orders')).toEqual({kind: 'table', name: '"orders"', database: 'shop'});
  expect(objectOf('see "/etc/shadow": Permission denied')).toBeUndefined();
});

test('a new console shows a split-brain without waiting for the monitor', () => {
  const hosts = [host(1), host(2, {postgres: sample(primaryReading())}), host(3)];
  const snapshot = {...cluster({hosts}), monitor: failedSample<never>('timeout', 'no answer')};
  expect(assess(snapshot, now).verdict.summary).toContain('SPLIT-BRAIN');
  expect(whileConnecting(snapshot, assess(snapshot, now), now)).toBeUndefined();
});

test('a new console says to whom it is connecting, until a source has failed', () => {
  const summaryWith = (second: ReturnType<typeof host>) => {
    const snapshot = {...cluster({hosts: [host(1), second, host(3)]}), monitor: undefined};
    return whileConnecting(snapshot, assess(snapshot, now), now)?.verdict.summary;
  };
  expect(summaryWith(host(2, {postgres: undefined}))).toBe(`connecting to the monitor, ${host(2).name}`);
  expect(summaryWith({...deadHost(2), link: failedSample('unreachable', 'no route')})).toBeUndefined();
});

test.each([
  ['the usual inserts have stopped', ['insert into orders values (?)'], 'unusual-errors'],
  ['only those of another table have', ['insert into preorders values (?)'], undefined],
])('the finding for duplicate keys beside working writes, when %s', (_name, stopped, code) => {
  const error = loggedError('duplicate key value violates unique constraint "orders_pkey"', {
    isOfWrite: true,
    count: 20,
    lastMinute: 20,
  });
  expect(judged({primary: {errors: [error]}, stopped}).findings.find(({severity}) => severity !== 'info')?.code).toBe(
    code,
  );
});

test.each([
  ['order_items', 'items', 'stopped'],
  ['items', 'order_items', 'succeed'],
  ['order_items', 'order_items', 'succeed'],
])(
  'the finding for errors in order_items, while an insert into %s has stopped and one into %s works',
  (broken, working, outcome) => {
    const usage = {busy: 0, perSecond: 10, ms: 1, blocks: 1, walBytes: 1};
    const figures = {key: '', now: usage, usual: usage, waits: {}, blocking: 0, isOfNewClient: false, isSlow: false};
    const statements = [{...busy({text: `insert into ${working} values (?)`}), ...figures}];
    const stopped = [`insert into ${broken} values (?, ?)`];
    const load = {latest: {}, busy: 0, statements, changes: [], isComplete: true, isSuspect: false, stopped};
    expect(outcomeOfWrites(load, 'duplicate key value violates unique constraint "order_items_pkey"')).toBe(outcome);
  },
);

test.each([
  [1, 'degraded'],
  [60, 'down'],
])('a primary that cannot open its files, with a commit %d s ago, is %s', (replayAgeSeconds, level) => {
  const name = 'global/pg_filenode.map';
  const postgres = failedSample<never>('query', `could not open file "${name}": Permission denied`);
  const objectLook = sample({kind: 'file' as const, name, mode: 'rw-------', owner: 1234, user: 1000});
  const standby = host(2, {postgres: sample(standbyReading({replayAgeSeconds}))});
  const {verdict} = assess(cluster({hosts: [host(1, {postgres, objectLook}), standby, deadHost(3)]}), now);
  expect(verdict).toMatchObject({level, summary: expect.stringContaining('permission denied')});
});

test('a wrong owner stays the cause after the server has stopped, until the server answers again', () => {
  const objectLook = sample({kind: 'file' as const, name: 'global/1262', mode: 'rw-------', owner: 1234, user: 1000});
  const postgres = failedSample<never>('postgres-down', 'connection refused');
  expect(namedObject(host(1, {postgres, objectLook}))?.name).toBe('global/1262');
  expect(namedObject(host(1, {objectLook}))).toBeUndefined();
  const later = failedSample('timeout', 'no answer', {value: primaryReading(), at: now + 3_600_000});
  expect(namedObject(host(1, {postgres: later, objectLook}))).toBeUndefined();
});

test("the owner of a file ranks above pgaf's failure to read the server", () => {
  const name = 'global/pg_filenode.map';
  const postgres = failedSample<never>('query', `could not open file "${name}": Permission denied`);
  const titleWith = (owner: number) => {
    const objectLook = sample({kind: 'file' as const, name, mode: 'rw-------', owner, user: 1000});
    return assess(cluster({hosts: [host(1, {postgres, objectLook}), host(2), host(3)]}), now).findings[0]?.title;
  };
  expect(titleWith(1234)).toContain('belong to the user 1234, not 1000');
  expect(titleWith(1000)).not.toContain('belong');
});
