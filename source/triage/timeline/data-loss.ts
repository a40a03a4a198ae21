import type {EndedOutage, Outage} from '../../cluster/analysis/history.ts';
import {unloggedTables} from '../../cluster/analysis/primary-only.ts';
import type {ReplicationState} from '../../cluster/replication-state.ts';
import type {ClusterEvent} from '../../cluster/servers/monitor-reading.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';

/** Whether acknowledged commits may be missing on the new primary, and why. `possible` is null while that is not decided yet. */
export type DataLoss = {possible: boolean | null; because: string};

/** Judges from the monitor's events whether commits may be lost. `before` and `during` refer to the outage. In doubt, a loss is possible. */
export function dataLossOf(
  {cause, from, to}: EndedOutage | (Outage & {to: null}),
  during: readonly ClusterEvent[],
  before: readonly ClusterEvent[],
): DataLoss {
  if (to === null) return {possible: null, because: 'there is no new primary yet'};
  if (to === from) return none(`${from} is the primary again, with all of its data`);
  const hasStopped = during.some(
    ({nodeName, reportedState}) => nodeName === from && stoppedStates.includes(reportedState),
  );
  if ((cause === 'switchover' || cause === 'maintenance') && hasStopped)
    return none(`${from} shut down cleanly, and its standbys had received everything`);
  const nodes = lastStates(before, during);
  const old = nodes.get(from);
  if (old?.reportedState !== 'primary')
    return possible(`commits on ${from} did not wait for a standby: the newest ones may be missing on ${to}`);
  const removed = during.find(({assignedState, nodeName}) => assignedState === 'dropped' && nodeName !== to);
  if (removed !== undefined)
    return possible(`${removed.nodeName} was removed before ${to} took over, and may have had newer commits`);
  const away = [...nodes.values()].find(({assignedState}) => assignedState === 'maintenance');
  if (away !== undefined) return possible(`${away.nodeName} was in maintenance, and may have newer commits than ${to}`);
  const hasElected = during.some(({nodeName, reportedState}) => nodeName === to && reportedState === 'report_lsn');
  if ((!hasElected && nodes.size > 2) || nodes.get(to)?.replicationQuorum === false)
    return possible(`${to} took over without an election: another standby may have newer commits`);
  return none('every commit had reached a standby before the application heard of it');
}

/** A change of the primary empties the unlogged tables, although it may keep every other commit. */
export function withUnloggedRows(
  loss: DataLoss,
  {from, to, beganAt}: Outage & {to: string | null},
  hosts: readonly HostSnapshot[],
): DataLoss {
  const [emptied] = to === null || to === from ? [] : unloggedTables(hosts, beganAt);
  if (emptied === undefined) return loss;
  return possible(
    `${emptied.after}; ${loss.possible === true ? 'also, ' : 'the other tables are whole: '}${loss.because}`,
  );
}

/** A primary in these states has ended its PostgreSQL itself. */
const stoppedStates: readonly ReplicationState[] = [
  'draining',
  'demoted',
  'report_lsn',
  'prepare_maintenance',
  'maintenance',
];

/** The last event of each node before the outage. For a node without such an event, its first event during the outage is used. */
function lastStates(before: readonly ClusterEvent[], during: readonly ClusterEvent[]) {
  const states = new Map<string, ClusterEvent>();
  for (const event of during) if (!states.has(event.nodeName)) states.set(event.nodeName, event);
  for (const event of before) {
    if (event.assignedState === 'dropped' || event.description.startsWith('Removing node'))
      states.delete(event.nodeName);
    else states.set(event.nodeName, event);
  }
  return states;
}

function none(because: string): DataLoss {
  return {possible: false, because};
}

function possible(because: string): DataLoss {
  return {possible: true, because};
}
