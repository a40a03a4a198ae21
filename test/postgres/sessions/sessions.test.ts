import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {parseProcesses} from '../../../source/postgres/sessions/process-list.ts';
import {parseSessions} from '../../../source/postgres/sessions/sessions-query.ts';
import {isLike} from '../../../source/postgres/sessions/signal-statements.ts';

const server = JSON.stringify([1000.5, 100, 'docker']);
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
  expect(parsed?.sessions).toMatchObject([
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

test('a statement that has failed gives no list, and no line makes a parser throw', async () => {
  expect(parseSessions([], String)).toBeUndefined();
  await fc.assert(
    fc.property(fc.array(fc.oneof(fc.json(), fc.string())), lines => {
      expect(parseSessions([server, ...lines], String)?.maxConnections).toBe(100);
      expect(parseProcesses(lines.join('\n')).source).toBe('processes');
    }),
  );
});

test('process titles give the sessions, and those that cannot be identified are protected', () => {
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

test('a URI as the name of an application is shown without its password, also in the statement that ends its sessions', () => {
  const line = row('select 1').replace('"api"', '"postgresql://shop:hunter2@db/shop"');
  const [session] = parseSessions([server, line], () => '')?.sessions ?? [];
  expect(session?.application).toBe('postgresql://shop:***@db/shop');
  expect(session && isLike(session, 0)).toMatch(
    /= \('shop', \(select application_name from pg_stat_activity where pid = 7 and /,
  );
});
