import type {ServerSession} from './session.ts';

/** A session with the sessions that wait for it. `blocks` counts the direct and indirect waiters. */
export type LockTree = {session: ServerSession; waiters: readonly LockTree[]; blocks: number};

/** A placeholder session for prepared transactions, which hold locks but have no session. */
const prepared: ServerSession = {
  pid: 0,
  began: 0,
  kind: 'client',
  role: '',
  application: '',
  address: '',
  database: '',
  state: 'prepared',
  wait: '',
  transactionSeconds: null,
  stateSeconds: null,
  queryBegan: null,
  hasWritten: true,
  blocker: null,
  lock: null,
  query: 'a prepared transaction: pg_prepared_xacts names it',
};

/** Arranges sessions in trees, each session below the one that it waits for. In a deadlock, the first session becomes the root. */
export function lockTrees(sessions: readonly ServerSession[]): readonly LockTree[] {
  const all = sessions.some(({blocker}) => blocker === 0) ? [prepared, ...sessions] : sessions;
  const pids = new Set(all.map(({pid}) => pid));
  const waitersOf = Map.groupBy(all, ({blocker}) => blocker);
  const placed = new Set<ServerSession>();
  const grow = (session: ServerSession): readonly LockTree[] => {
    if (placed.has(session)) return [];
    placed.add(session);
    const waiters = (waitersOf.get(session.pid) ?? []).flatMap(grow).sort((one, other) => other.blocks - one.blocks);
    return [{session, waiters, blocks: waiters.reduce((sum, {blocks}) => sum + blocks + 1, 0)}];
  };
  const roots = all.filter(({blocker}) => blocker === null || !pids.has(blocker));
  const blockers = all.filter(({pid}) => waitersOf.has(pid));
  return [...roots, ...blockers].flatMap(grow);
}

/** How many sessions wait for this session, directly or indirectly. */
export function blockedBy({pid}: ServerSession, sessions: readonly ServerSession[]): number {
  const find = (trees: readonly LockTree[]): number =>
    trees.reduce((found, tree) => found || (tree.session.pid === pid ? tree.blocks : find(tree.waiters)), 0);
  return find(lockTrees(sessions));
}
