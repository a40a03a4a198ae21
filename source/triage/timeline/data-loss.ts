import {isPromoted} from '../../cluster/analysis/failover/forks.ts';
import type {MonitorOutage} from '../../cluster/analysis/failover/primary-history.ts';
import {unloggedTables} from '../../cluster/analysis/replication/unreplicated-data.ts';
import {type Lsn, lsnDistance} from '../../cluster/lsn.ts';
import {canTakeWrites, type ReplicationState} from '../../cluster/replication-state.ts';
import type {ClusterEvent} from '../../cluster/servers/monitor-reading.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import {size} from '../../text/size.ts';
import {fewNames} from '../../text/words.ts';

/**
 * Whether acknowledged commits may be missing on the new primary, and why. `possible` is null if that is not known. `exceptAsynchronous` limits
 * "none" to the commits that waited for a standby, because the old primary may have had more.
 */
export type DataLoss = {possible: boolean | null; because: string; exceptAsynchronous?: true};

/** The monitor's events of one group, divided by an outage. */
export type EventsAround = Record<'before' | 'during' | 'after', readonly ClusterEvent[]>;

/** Compares the fork with what the other nodes had received, as far as the monitor's events show that. */
export function dataLossOf({oldPrimary: from, newPrimary: to}: MonitorOutage, events: EventsAround): DataLoss {
  if (to === null) return unknown('there is no new primary yet');
  const rivals = rivalEvents(to, events);
  const writer = rivals.find(({assignedState}) => canTakeWrites(assignedState));
  if (writer !== undefined)
    return possible(`${writer.nodeName} was promoted too, and may have acknowledged commits that ${to} lacks`);
  const promoted = rivals.find(({assignedState}) => isPromoted(assignedState));
  const loss = lossWithoutRival(from, to, events);
  return promoted === undefined || loss.possible === true
    ? loss
    : unknown(`${promoted.nodeName} was promoted too, and was read-only only by default`);
}

/** The events of the other nodes that have won in this outage, for as long as each was on its way to be a primary, or was one. */
function rivalEvents(to: string, {during, after}: EventsAround): readonly ClusterEvent[] {
  const hasWon = ({assignedState}: ClusterEvent) => winning.includes(assignedState);
  const byNode = Map.groupBy([...during, ...after], ({nodeName}) => nodeName);
  return during
    .filter(event => event.nodeName !== to && hasWon(event))
    .flatMap(win => {
      const own = byNode.get(win.nodeName) ?? [];
      const since = own.slice(own.indexOf(win));
      const end = since.findIndex(event => !hasWon(event) && !canTakeWrites(event.assignedState));
      return end < 0 ? since : since.slice(0, end);
    });
}

const winning: readonly ReplicationState[] = ['fast_forward', 'prepare_promotion', 'stop_replication'];

function lossWithoutRival(from: string, to: string, events: EventsAround): DataLoss {
  if (to === from) return none(`${from} is the primary again, with all of its data`);
  const {before, during} = events;
  const nodes = lastStates(before, during);
  const old = nodes.get(from);
  const fork = forkOf(to, during);
  const discarded = old === undefined ? 0 : bytesAfter(fork, lastPosition(old, events));
  if (old !== undefined && discarded <= 0 && hasFollowed(old, events)) return none(`${to} has all WAL of ${from}`);
  const standbys = [...nodes.values()].filter(
    ({nodeName, replicationQuorum, reportedState}) =>
      nodeName !== from && nodeName !== to && replicationQuorum && !withoutWal.includes(reportedState),
  );
  const awaited = standbys.filter(standby => !hasFollowed(standby, events));
  for (const standby of standbys) {
    const bytes = bytesAfter(fork, lastPosition(standby, events));
    if (bytes > 0) return possible(`${standby.nodeName} had received ${size(bytes)} of WAL that ${to} lacks`);
  }
  // A primary may have reached its goal state without a report.
  const wasAlone = old?.reportedState !== 'primary' || old.assignedState === 'wait_primary';
  if (wasAlone || bytesAfter(fork, synchronousSince(from, before)) > 0)
    return possible(`commits on ${from} did not wait for a standby: the newest ones may be missing on ${to}`);
  const removed = during.find(({assignedState, nodeName}) => assignedState === 'dropped' && nodeName !== to);
  if (removed !== undefined)
    return possible(`${removed.nodeName} was removed before ${to} took over, and may have had newer commits`);
  const away = awaited.find(({assignedState}) => assignedState === 'maintenance');
  if (away !== undefined) return possible(`${away.nodeName} was in maintenance, and may have newer commits than ${to}`);
  if (standbys.length === 0 && nodes.get(to)?.replicationQuorum === false)
    return possible(`no standby was synchronous: the newest commits may be missing on ${to}`);
  if (awaited[0] !== undefined)
    return unknown(`${awaited[0].nodeName} has not followed ${to} with its data, and may have received more`);
  const had = standbys.length === 0 ? 'it' : fewNames(standbys.map(({nodeName}) => nodeName));
  const rest = discarded > 0 ? `; ${size(discarded)} that only ${from} had are discarded` : '';
  return {...none(`${to} has all WAL that ${had} had received${rest}`), exceptAsynchronous: true};
}

/** The first words of a statement about lost commits. */
export function formatDataLoss({possible: isPossible, exceptAsynchronous}: DataLoss, tense: 'is' | 'was'): string {
  if (isPossible === null) return 'Whether commits are lost is not known';
  if (isPossible) return 'Acknowledged commits may be lost';
  return `No acknowledged commit ${tense} lost${exceptAsynchronous ? ', unless synchronous_commit was off' : ''}`;
}

/** A node in these states receives no WAL, and so has acknowledged nothing. */
const withoutWal: readonly ReplicationState[] = ['init', 'wait_standby', 'demote_timeout', 'demoted'];

/** A node leaves these states by a rewind or a new copy. A recloned node gets its old id again. */
const dataMayBeReplaced: readonly ReplicationState[] = [...withoutWal, 'dropped', 'maintenance'];

/** The new primary's first position after its promotion, which is a few hundred bytes past the fork. */
function forkOf(to: string, during: readonly ClusterEvent[]): Lsn | undefined {
  return during.find(
    ({nodeName, reportedState, lsn}) =>
      nodeName === to && lsn !== undefined && (reportedState === 'stop_replication' || canTakeWrites(reportedState)),
  )?.lsn;
}

function bytesAfter(fork: Lsn | undefined, position: Lsn | undefined): number {
  return fork === undefined || position === undefined ? 0 : lsnDistance(position, fork);
}

/**
 * Whether a node has become a secondary of the new primary without a rewind. It first replays all WAL that it has, so PostgreSQL allows that only
 * if none of it is past the fork.
 */
function hasFollowed({nodeId}: ClusterEvent, {during, after}: EventsAround): boolean {
  const states = [...during, ...after].filter(event => event.nodeId === nodeId).map(event => event.reportedState);
  const joined = states.findIndex((state, index) => state === 'secondary' && index > 0 && states[index - 1] !== state);
  return joined > 0 && !states.slice(0, joined).some(state => dataMayBeReplaced.includes(state));
}

/** The highest position that a node has reported before it was told to follow the new primary. */
function lastPosition({nodeId}: ClusterEvent, {during, after}: EventsAround): Lsn | undefined {
  const order = after.find(event => event.nodeId === nodeId);
  const own = [
    ...during.filter(event => event.nodeId === nodeId),
    ...(order?.reportedState === 'join_secondary' ? [order] : []),
  ];
  return own.reduce<Lsn | undefined>(
    (most, {lsn}) => (lsn !== undefined && lsn > (most ?? 0n) ? lsn : most),
    undefined,
  );
}

/** The position from which the commits of a primary have waited for a standby. */
function synchronousSince(primary: string, before: readonly ClusterEvent[]): Lsn | undefined {
  const own = before.filter(({nodeName}) => nodeName === primary);
  const alone = own.findLastIndex(({reportedState}) => reportedState === 'wait_primary');
  return alone < 0 ? undefined : own[alone + 1]?.lsn;
}

/** A change of the primary empties the unlogged tables, although it may keep every other commit. */
export function withUnloggedRows(
  loss: DataLoss,
  {oldPrimary: from, newPrimary: to, beganAt}: MonitorOutage,
  hosts: readonly HostSnapshot[],
): DataLoss {
  const [emptied] = to === null || to === from ? [] : unloggedTables(hosts, beganAt);
  if (emptied === undefined) return loss;
  return possible(
    `${emptied.after}; ${loss.possible === false ? 'the other tables are whole: ' : 'also, '}${loss.because}`,
  );
}

/** The last event of each node before the outage. For a node without such an event, its first event during the outage is used. */
function lastStates(before: readonly ClusterEvent[], during: readonly ClusterEvent[]) {
  const states = new Map<string, ClusterEvent>();
  for (const event of during) if (!states.has(event.nodeName)) states.set(event.nodeName, event);
  for (const event of before) {
    if (event.assignedState === 'dropped' || event.description.startsWith('Removing node'))
      states.delete(event.nodeName);
    else states.set(event.nodeName, event);
  }
  // A change of the quorum writes no event for its node, so only a later event shows it.
  for (const [name, event] of states) {
    const {replicationQuorum} = during.find(({nodeName}) => nodeName === name) ?? event;
    states.set(name, {...event, replicationQuorum});
  }
  return states;
}

function none(because: string): DataLoss {
  return {possible: false, because};
}

function possible(because: string): DataLoss {
  return {possible: true, because};
}

function unknown(because: string): DataLoss {
  return {possible: null, because};
}
