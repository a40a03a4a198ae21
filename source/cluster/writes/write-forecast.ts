import {demoteTimeout, secondsOfWaiting} from '../analysis/failover/countdown.ts';
import {demoteWaitSeconds} from '../analysis/failover/timeouts.ts';
import {type Group, type GroupNode, isReporting} from '../analysis/group.ts';
import {hasStopped} from '../analysis/replication/writable.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {ReplicationState} from '../replication-state.ts';
import {latest} from '../sample.ts';

/** The states in which a standby no longer follows the old primary. */
const leftStates: readonly ReplicationState[] = ['report_lsn', 'fast_forward', 'prepare_promotion', 'stop_replication'];

/**
 * Whether a silent node certainly cannot commit: each commit needs a standby, and no standby hears from the node. It then does not matter whether its
 * machine has lost power or only its network.
 */
export function cannotCommit(node: GroupNode, {nodes}: Group): boolean {
  const names = latest(node.host?.postgres)?.value.synchronousStandbyNames;
  const needsStandby =
    names === undefined ? ['sync', 'quorum'].includes(node.row?.replicationState ?? '') : names !== '';
  const others = nodes.filter(each => each !== node);
  // The monitor assigns demote_timeout only after the standbys have left the old primary.
  const isReplaced = node.rowCurrent && node.row?.assignedState === 'demote_timeout';
  const isAlone = isReplaced || others.every(other => hasLeft(other) || hearsNothing(other, node.gone));
  return needsStandby && !isReporting(node) && isAlone;
}

function hasLeft(standby: GroupNode): boolean {
  return hasStopped(standby) || leftStates.some(state => standby.row?.reportedState === state);
}

/** A machine may have kept running for this many seconds after its last answer, which is when its silence begins to count. */
const outlivedSeconds = 1.5;

function hearsNothing({postgres, postgresAge}: GroupNode, silentFor: number | null): boolean {
  if (postgres === undefined || silentFor === null) return false;
  const heardAgo = postgres.receiverSilentSeconds ?? postgres.replayAgeSeconds ?? Number.POSITIVE_INFINITY;
  return postgres.receiverStatus !== 'streaming' || heardAgo + (postgresAge ?? 0) >= silentFor - outlivedSeconds;
}

/** An election with its promotion takes about this many seconds, and so does a whole switchover. */
const promotionSeconds = 2;

/** Seconds until writes are expected to resume without help. Undefined if the time is not known, or if writes will not resume. */
export function secondsUntilWrites({group, silence, change, election, blocked}: GroupSituation): number | undefined {
  const fence = demoteWaitSeconds(group.settings);
  if (silence?.countdown !== undefined) return silence.countdown.secondsLeft + promotionSeconds + fence;
  if (blocked !== undefined) return secondsOfWaiting(group);
  const fencing = demoteTimeout(group);
  if (fencing !== undefined) return fencing.secondsLeft;
  if (election === undefined || election.stuck !== undefined || change === undefined || change.overdue)
    return undefined;
  const old = group.nodes.find(({name}) => name === change.from);
  const replay = election.replaying === undefined ? 0 : election.replaying.progress?.secondsLeft;
  if (replay === undefined) return undefined;
  return replay + promotionSeconds + (old?.row?.assignedState === 'draining' && !isReporting(old) ? fence : 0);
}
