import fc from 'fast-check';
import {expect, test} from 'vitest';
import {parseProcesses} from '../../../source/postgres/sessions/process-list.ts';
import {parseSessions} from '../../../source/postgres/sessions/sessions-query.ts';
import {isLike} from '../../../source/postgres/sessions/signal-statements.ts';
import {statementTimes} from '../../../source/postgres/sessions/statement-times.ts';

const server = JSON.stringify([1000.5, 100, 'docker', 'public']);
const row = (query: string) =>
  JSON.stringify([
    7,
    900.000042,
    'client backend',
    'shop',
    'api',
    '10.0.0.5',
    'shop',
    'active',
    'Lock:relation',
    990.5,
    999.5,
    999.5,
    true,
    6,
    'ShareLock',
    42,
    query,
  ]);

test('a session has its ages by the clock of its server, its table by name, and no password in its query', () => {
  const parsed = parseSessions(
    [server, row("alter role shop password 'hunter2'")],
    (database, oid) => `${database}.${oid}`,
  );
  expect(parsed?.reading.sessions).toMatchObject([
    {
      pid: 7,
      began: 900_000_042,
      transactionSeconds: 10,
      stateSeconds: 1,
      blocker: 6,
      hasWritten: true,
      lock: {mode: 'ShareLock', table: 'shop.42'},
    },
  ]);
  expect(JSON.stringify(parsed)).not.toContain('hunter2');
});

test('a statement that has failed gives no list, and no line makes a parser throw', () => {
  expect(parseSessions([], String)).toBeUndefined();
  fc.assert(
    fc.property(fc.array(fc.oneof(fc.json(), fc.string())), lines => {
      expect(parseSessions([server, ...lines], String)?.reading.maxConnections).toBe(100);
      expect(parseProcesses(lines.join('\n')).source).toBe('processes');
    }),
  );
});

test('the titles of processes give the sessions, and protect what they cannot tell apart', () => {
  const titles = [
    '50 900 postgres: checkpointer ',
    '51 901 postgres: shop shop 10.0.0.5(5001) idle in transaction   ',
    '52 902 postgres: main: shop shop ::1(5002) INSERT waiting',
    '53 903 postgres: shop shop 10.0.0.5(5003) COMMIT waiting for 0/3000148',
    '54 904 postgres: shop shop 10.0.0.5(5004) COPY',
    '55 905 postgres: docker postgres [local] idle',
    '56 906 postgres: walsender pgautofailover_replicator 10.0.0.12(5006) streaming 0/3000148',
  ];
  expect(
    parseProcesses(titles.join('\n')).sessions.map(({pid, kind, address, state, wait}) => [
      pid,
      kind,
      address,
      state,
      wait,
    ]),
  ).toEqual([
    [51, 'client', '10.0.0.5', 'idle in transaction', ''],
    [52, 'client', '::1', 'active', 'Lock'],
    [53, 'client', '10.0.0.5', 'active', 'IPC:SyncRep'],
    [54, 'backup', '10.0.0.5', 'active', ''],
    [55, 'pg_autoctl', 'local', 'idle', ''],
    [56, 'replication', '10.0.0.12', 'active', ''],
  ]);
});

test('statements get the time since an earlier reading, also after a reset, and their texts are asked for once', async () => {
  let [now, counters] = [
    0,
    [
      ['1', 'shop', 'shop', 100, 1000, 100],
      ['2', 'shop', 'shop', 5, 5, 5],
    ],
  ];
  const asked: string[] = [];
  const read = statementTimes(
    async statement => {
      asked.push(statement);
      return (statement.includes('(true)') ? [['1', 'select $1']] : counters).map(each => JSON.stringify(each));
    },
    () => now,
  );
  expect(await read('public')).toMatchObject({kind: 'unknown'});
  [now, counters] = [
    2000,
    [
      ['1', 'shop', 'shop', 110, 1300, 110],
      ['2', 'shop', 'shop', 5, 5, 5],
    ],
  ];
  expect(await read('public')).toMatchObject({
    seconds: 2,
    statements: [{calls: 10, milliseconds: 300, query: 'select $1'}],
  });
  [now, counters] = [4000, [['1', 'shop', 'shop', 3, 30, 3]]];
  expect(await read('public')).toMatchObject({seconds: 4, statements: [{calls: 3, milliseconds: 30}]});
  expect(asked.filter(statement => statement.includes('(true)'))).toHaveLength(1);
  expect(await read(undefined)).toMatchObject({why: expect.stringContaining('create extension pg_stat_statements')});
});

test('a URI as the name of an application is shown without its password, also in the statement that ends its sessions', () => {
  const line = row('select 1').replace('"api"', '"postgresql://shop:hunter2@db/shop"');
  const [session] = parseSessions([server, line], () => '')?.reading.sessions ?? [];
  expect(session?.application).toBe('postgresql://shop:***@db/shop');
  expect(session && isLike(session, 0)).toMatch(
    /= \('shop', \(select application_name from pg_stat_activity where pid = 7 and /,
  );
});
