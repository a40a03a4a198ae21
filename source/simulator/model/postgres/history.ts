import type {DataNode, ReplicationGroup, SimulatedPostgres, TimelineBranch} from '../simulation.ts';
import {transactionsAt} from './wal.ts';

/** The number of WAL branches that are kept. Older ones that no server uses are reduced to their count of lost writes. */
const keptBranches = 40;

/** The LSN at which the WAL of a new cluster begins. */
const firstLsn = 0x155_a068;

/** The first WAL branch of a new cluster. */
export function firstBranch(): TimelineBranch {
  return {
    id: 1,
    timeline: 1,
    parent: undefined,
    fork: firstLsn,
    forkTransactions: 0,
    gaps: [],
    acknowledged: firstLsn,
  };
}

/** Starts the WAL history of a new database, as initdb does. It shares nothing with an earlier history of the group. */
export function beginHistory(group: ReplicationGroup, {postgres}: DataNode): void {
  const {main} = group;
  const [oldest] = group.branches;
  if (main.acknowledged > main.fork || main.parent !== undefined || oldest !== main) {
    const branch = {...firstBranch(), id: (group.branches.at(-1)?.id ?? 0) + 1};
    group.branches.push(branch);
    group.main = branch;
    forgetOldBranches(group);
  }
  const {main: begun} = group;
  Object.assign(postgres, {branch: begun, lsn: begun.fork, replayed: begun.fork});
}

/** Starts a new timeline at the node's current LSN, as a promotion does. */
export function forkHistory(group: ReplicationGroup, node: DataNode): void {
  const {postgres} = node;
  const parent = ownBranch(postgres);
  const branch: TimelineBranch = {
    id: (group.branches.at(-1)?.id ?? 0) + 1,
    timeline: postgres.branch.timeline + 1,
    parent,
    fork: postgres.lsn,
    forkTransactions: transactionsAt(parent, postgres.lsn),
    gaps: [],
    acknowledged: postgres.lsn,
  };
  group.branches.push(branch);
  group.main = branch;
  postgres.branch = branch;
  forgetOldBranches(group);
}

/**
 * Whether a standby can follow an upstream, which requires its WAL to be a prefix of the upstream's. `behind`: the standby must wait until the upstream
 * has reached its LSN. `forked`: it cannot follow without pg_rewind.
 */
export function canFollow(standby: SimulatedPostgres, upstream: SimulatedPostgres): 'yes' | 'behind' | 'forked' {
  const own = ownBranch(standby);
  if (own === upstream.branch) return standby.lsn <= upstream.lsn ? 'yes' : 'behind';
  const left = leavingPoint(upstream.branch, own);
  if (left === undefined) return 'forked';
  return standby.lsn <= left ? 'yes' : 'forked';
}

/** The last LSN that a standby and its upstream have in common. pg_rewind goes back to this point. */
export function commonPosition(standby: SimulatedPostgres, upstream: SimulatedPostgres): number {
  for (
    let branch: TimelineBranch | undefined = standby.branch, limit = standby.lsn;
    branch !== undefined;
    branch = branch.parent
  ) {
    if (branch === upstream.branch) return Math.min(limit, upstream.lsn);
    const left = leavingPoint(upstream.branch, branch);
    if (left !== undefined) return Math.min(limit, left);
    limit = Math.min(limit, branch.fork);
  }
  return 0;
}

/** The number of acknowledged writes that are missing from the surviving history. */
export function lostWrites(group: ReplicationGroup): number {
  let lost = group.lostSettled;
  for (const branch of group.branches) lost += lostOn(group, branch);
  return Math.round(lost);
}

function lostOn(group: ReplicationGroup, branch: TimelineBranch): number {
  if (branch === group.main) return 0;
  const left = leavingPoint(group.main, branch) ?? branch.fork;
  return Math.max(0, transactionsAt(branch, branch.acknowledged) - transactionsAt(branch, Math.max(left, branch.fork)));
}

/** The LSN at which the history of `branch` forked from `ancestor`; undefined when that is not an ancestor. */
function leavingPoint(branch: TimelineBranch, ancestor: TimelineBranch): number | undefined {
  let limit = Number.POSITIVE_INFINITY;
  for (let each: TimelineBranch | undefined = branch; each !== undefined; each = each.parent) {
    if (each === ancestor) return limit;
    limit = Math.min(limit, each.fork);
  }
  return undefined;
}

/** The branch that a server's WAL really ends on. A standby that has received nothing from a new timeline is still on the old one. */
function ownBranch(postgres: SimulatedPostgres): TimelineBranch {
  let {branch} = postgres;
  while (branch.parent !== undefined && postgres.lsn <= branch.fork) branch = branch.parent;
  return branch;
}

function forgetOldBranches(group: ReplicationGroup): void {
  if (group.branches.length <= keptBranches) return;
  const used = new Set<TimelineBranch>();
  for (const node of group.nodes) used.add(node.postgres.branch).add(ownBranch(node.postgres));
  const firstUsed = group.branches.findIndex(branch => used.has(branch));
  const surplus = group.branches.length - keptBranches / 2;
  // With too many WAL branches, drop even those still in use. A node on such an old branch then needs a new base backup.
  const cut = group.branches.length > keptBranches * 10 ? surplus : Math.min(firstUsed, surplus);
  const old = group.branches.slice(0, Math.max(0, cut));
  for (const branch of old) group.lostSettled += lostOn(group, branch);
  group.branches = group.branches.slice(old.length);
  for (const branch of group.branches) {
    if (branch.parent !== undefined && old.includes(branch.parent)) branch.parent = undefined;
  }
}
