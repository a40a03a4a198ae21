import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import type {ServerSession} from '../../../source/cluster/sessions/session.ts';
import {kindOf} from '../../../source/cluster/sessions/session.ts';
import {connectionRows, sessionRows} from '../../../source/cluster/sessions/session-rows.ts';
import {aSession, pileUp, waiting} from './a-session.ts';

const on = (sessions: readonly ServerSession[]) =>
  [
    {
      name: 'pg_node1',
      role: 'primary',
      problem: undefined,
      reading: {source: 'server', readAt: 0, maxConnections: 100, sessions},
    },
  ] as const;
const tree = (sessions: readonly ServerSession[], fits?: (text: string) => boolean) =>
  sessionRows(on(sessions), {order: 0, fits}).map(
    ({session, depth, blocks}) => `${depth} ${session.pid} blocks ${blocks}`,
  );

test('the session at the root comes first, with its waiters below it, and without the idle ones', () => {
  expect(tree([aSession(40, {transactionSeconds: 9000}), ...pileUp])).toEqual([
    ...['0 20 blocks 3', '1 30 blocks 2', '2 31 blocks 0', '2 32 blocks 0', '0 40 blocks 0'],
  ]);
});

test('a session that fits the filter keeps its blockers, and an idle one can be found', () => {
  expect(tree(pileUp, text => text.includes(' 32 '))).toEqual(['0 20 blocks 3', '1 30 blocks 2', '2 32 blocks 0']);
  expect(tree(pileUp, text => text.includes(' 12 '))).toEqual(['0 12 blocks 0']);
});

test('a prepared transaction is a root, although it has no session', () => {
  expect(tree([waiting(7, 0)])).toEqual(['0 0 blocks 1', '1 7 blocks 0']);
});

test('every session is listed once, also in a deadlock and behind a blocker that is gone', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({min: 1, max: 14}), {maxLength: 12}), blockers => {
      const sessions = blockers.map((blocker, index) => waiting(index + 1, blocker));
      const listed = sessionRows(on(sessions), {order: 0}).map(({session}) => session.pid);
      expect(listed.toSorted((one, other) => one - other)).toEqual(sessions.map(({pid}) => pid));
    }),
  );
});

test('connections are grouped by client, without replication, and a group is ended in its most frequent state', () => {
  const rows = connectionRows(on(pileUp), {order: 0});
  expect(rows.map(({most, sessions}) => [most.role, sessions.length, most.state])).toEqual([
    ['shop', 5, 'active'],
    ['reports', 1, 'idle in transaction'],
  ]);
});

test.each([
  ['client', {}],
  ['client', {role: 'docker', address: 'local', isOwner: true, application: 'psql'}],
  ['pg_autoctl', {role: 'docker', address: 'local', isOwner: true, application: ''}],
  ['pg_autoctl', {role: 'pgautofailover_monitor'}],
  ['pgaf', {application: 'pgaf probe'}],
  ['backup', {application: 'pg_dump'}],
  ['backup', {application: 'pgBackRest [backup]'}],
  ['backup', {application: 'pg_basebackup', backendType: 'walsender'}],
  ['replication', {backendType: 'walsender'}],
  ['autovacuum', {backendType: 'autovacuum worker'}],
])('the sessions screen classifies a session as %s: %j', (kind, more) => {
  expect(
    kindOf({
      role: 'shop',
      application: 'api',
      address: '10.0.0.5',
      backendType: 'client backend',
      isOwner: false,
      ...more,
    }),
  ).toBe(kind);
});
