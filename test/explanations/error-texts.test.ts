import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {statementErrors} from '../../source/cluster/codes/statement-errors.ts';
import {explain} from '../../source/commands/explain.ts';
import {explainError, ofClients} from '../../source/explanations/error-texts.ts';
import {codeNamed} from '../../source/explanations/explained-codes.ts';
import {nodeErrors} from '../../source/explanations/node-errors.ts';
import {reportedErrors} from './reported-errors.ts';

function page(...words: readonly string[]): string {
  const answer = explain(words, 1000);
  return answer.ok ? answer.value : '';
}

const titleOf = (...words: readonly string[]) => page(...words).split('\n')[0];

const errorTexts = [
  ...ofClients,
  {code: 'R15', message: 'This node has been dropped from the monitor'},
  {code: 'R16', message: 'Expected configuration file does not exist'},
  {code: 'R17', message: 'no pg_hba.conf entry for replication connection from host 192.0.2.7'},
  {code: 'R28', message: "requested timeline 3 is not a child of this server's history"},
  {code: 'R31', message: 'database system identifier differs between the primary and standby'},
  {code: 'R33', message: 'database files are incompatible with server'},
  {code: 'R35', message: 'expected to run on port 5432, found to be running on port 5433'},
  {code: 'R44', message: 'could not connect to the primary server: server does not support SSL, but SSL was required'},
  {code: 'R45', message: 'Failed to auto-detect the hostname'},
];

test('each listed message leads to its code', () => {
  const leadsThere = ({message, code}: (typeof errorTexts)[number]) => {
    const {explanations, isGuess} = explainError(message);
    return !isGuess && explanations.some(each => 'code' in each && each.code === code);
  };
  expect(errorTexts.filter(each => !leadsThere(each))).toEqual([]);
});

test.each([
  [
    'FATAL:  could not receive data: ERROR:  requested WAL segment 000000010000000000000003 has already been removed',
    /^R25: /,
  ],
  ['ERROR:  invalid page in block 7 of relation base/5/16384', /^server-error: /],
  ['FATAL: password authentication failed for user "pgautofailover_replicator"', /^R43: /],
  ['Too Many Clients', /^PostgreSQL has no free connection/],
  ['FATAL: no more connections allowed (max_client_conn)', /^the pool has too many clients/],
  ['server login has been failing, cached error: connect failed (server_login_retry)', /^the pool cannot log in/],
  ['FATAL: unsupported startup parameter in options: search_path', /^the pool refuses a connection parameter/],
  ['ERROR: prepared statement "s1" already exists (SQLSTATE 42P05)', /^a prepared statement/],
  ['PSQLException: Could not find a server with specified targetServerType: primary', /^the driver finds no primary/],
  [
    'ERROR: duplicate key value violates unique constraint "a" DETAIL: Key (note)=(connection refused) already exists',
    /^a key exists/,
  ],
  [
    'SQLSTATE[25006]: 7 FEHLER: INSERT kann nicht in einer Read-Only-Transaktion ausgeführt werden',
    /^a write has reached a standby/,
  ],
  ['asyncpg.exceptions.AdminShutdownError', /^the server has ended the session/],
  ['57P03', /^the server is starting or stopping/],
  ['connect ECONNREFUSED 192.0.2.7:53300', /^nothing listens/],
])('pgaf explain "%s" knows the error, also without quotes', (text, title) => {
  for (const words of [[text], text.replaceAll('"', '').split(/ +/)]) expect(titleOf(...words)).toMatch(title);
});

test.each([
  ['FATAL:  could not receive data from WAL stream: server closed the connection unexpectedly', /^not-streaming: /],
  ['FATAL:  could not connect to the primary server: Connection refused', /^not-streaming: /],
  ['LOG:  could not receive data from client: Connection reset by peer', /^a client has gone/],
  ['LOG:  could not send data to the collector: Connection refused', /^a message of a node/],
  ['10:00:01 22 ERROR Connection to database failed: timeout expired', /^a message of a node/],
  ['10:00:01 22 WARN  Failed to connect to "postgres://autoctl_node@vm3:6000/pg_auto_failover?", retrying', /^R18: /],
  ['10:00:01 22 ERROR Monitor ERROR:  node 2 does not belong to formation default', /^R40: /],
  ['FATAL pg_autoctl does not know how to reach state "draining" from "wait_primary"', /^R41: /],
  ['Failed to transition to state "primary", retrying... Failed to start Postgres', /^R34: /],
  ['10:00:01 ERROR [orders] Connection refused', /^nothing listens/],
])('who has written "%s" decides about the advice', (text, title) => expect(titleOf(text)).toMatch(title));

test('each message of a node leads to a code that has an explanation', () => {
  expect(nodeErrors.filter(([code]) => codeNamed(code) === undefined)).toEqual([]);
});

test('a wrong password of the application does not lead to those of the cluster', () => {
  const text = page('FATAL: password authentication failed for user "shop"');
  expect(text).toContain('pgaf connect');
  expect(text).not.toMatch(/R43|replicat/);
});

test('"read-only transaction" names a standby first, and the parameter as the other cause', () => {
  expect(page('cannot execute INSERT in a read-only transaction')).toMatch(/standby[\s\S]*pgaf explain read-only/);
});

test('every error in the table of triage is found by its SQLSTATE and by its condition name', () => {
  for (const error of statementErrors)
    for (const word of Object.entries(error.states).flat())
      expect(explainError(word).explanations, word).toContain(error);
});

test.each(['WAL segment has already been removed', 'the monitor is down', 'socket hang up', 'SQLSTATE[55000] lastval'])(
  'a mere match of words, as for "%s", is shown as a guess',
  text => expect(titleOf(text)).toMatch(/^A guess: /),
);

test('an error of a public report gets its explanation, and never another one as certain', () => {
  const certain = (text: string) => titleOf(text)?.replace(/^A guess.*/, '');
  expect(reportedErrors.map(([text]) => [text, certain(text)])).toEqual(reportedErrors);
});

test('an unknown message gets no explanation', () => {
  expect(explain(['the toaster is on fire'])).toMatchObject({problem: {message: 'pgaf knows no such message'}});
});

test('the pasted text is never printed', async () => {
  await fc.assert(
    fc.property(fc.string(), text => {
      expect(page(`${text} secret-value: deadlock detected ${text}`)).toMatch(
        /^(?![\s\S]*secret-value)[\s\S]*different orders/,
      );
    }),
  );
});
