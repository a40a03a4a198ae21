import type {ServerSession, SessionsReading} from '../../../source/cluster/sessions/session.ts';
import type {Snapshot} from '../../../source/cluster/snapshot.ts';
import {at, snapshot} from '../../snapshots/snapshot.ts';

export function aSession(pid: number, more: Partial<ServerSession> = {}): ServerSession {
  return {
    ...{
      pid,
      began: 1_768_446_000_000_042 + pid,
      kind: 'client',
      role: 'shop',
      application: 'api',
      address: '10.0.0.50',
      database: 'shop',
    },
    ...{
      state: 'active',
      wait: '',
      transactionSeconds: 3,
      stateSeconds: 3,
      queryBegan: 1_768_446_700_000_000,
      hasWritten: false,
    },
    ...{blocker: null, lock: null, query: 'select 1', ...more},
  };
}

export function waiting(pid: number, blocker: number, query = 'insert into orders default values'): ServerSession {
  return aSession(pid, {blocker, query, wait: 'Lock:relation', lock: {mode: 'RowExclusiveLock', table: 'orders'}});
}

export const idle = (pid: number, stateSeconds = 5) =>
  aSession(pid, {state: 'idle', transactionSeconds: null, stateSeconds, query: 'COMMIT'});

/** A forgotten transaction, a migration behind it, two writes behind that, and an idle pool. */
export const pileUp: readonly ServerSession[] = [
  ...[idle(11), idle(12, 900), waiting(31, 30), waiting(32, 30), waiting(30, 20, 'alter table orders add note text')],
  aSession(20, {
    role: 'reports',
    application: 'psql',
    state: 'idle in transaction',
    transactionSeconds: 700,
    stateSeconds: 700,
    query: 'table orders',
  }),
  aSession(5, {kind: 'replication', role: 'pgautofailover_replicator', database: '', transactionSeconds: null}),
];

/** A healthy cluster whose nodes have these sessions, by the names of their hosts. */
export function withSessions(
  byHost: Record<string, readonly ServerSession[]>,
  more: Partial<SessionsReading> = {},
  base = snapshot(),
  readAt = at,
): Snapshot {
  const hosts = base.hosts.map(host => {
    const value = {
      source: 'server',
      readAt: readAt * 1000,
      maxConnections: 100,
      sessions: byHost[host.name] ?? [],
      ...more,
    } as const;
    return {...host, nodeSessions: {value, at: readAt, source: 'test'}};
  });
  return {...base, hosts};
}
