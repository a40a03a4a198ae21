import type {ReplicationState} from '../../replication-state.ts';
import type {ClusterEvent, MonitorNode, MonitorReading} from '../../servers/monitor-reading.ts';
import {guardEventOf} from '../monitor/guard-events.ts';
import {isGuarded} from '../monitor/guard-state.ts';

/** A promotion that the election guard keeps refusing. */
export type GuardRefusal = {
  /** The node that may have the only copy of a commit. */
  awaited: MonitorNode;
  /** The guard's own explanation. */
  words: string;
  /** The standbys that wait for the promotion. The guard may roll their reports back, so the time of their last report says nothing. */
  standbys: readonly MonitorNode[];
  /** The standbys of which the monitor would promote one, the one with the most WAL first. */
  successors: readonly MonitorNode[];
};

/** A standby that votes late is awaited for less than this. */
const lastingMs = 3000;
/** While a refusal lasts, the guard records it again within this time after any other event. */
const repeatedMs = 5000;
/** No election has more events than this. */
const searchedEvents = 100;

const winnerStates: readonly ReplicationState[] = ['fast_forward', 'prepare_promotion', 'stop_replication'];

/** The lasting refusals, by the number of the group. */
export function guardRefusals(
  reading: MonitorReading | undefined,
  events: readonly ClusterEvent[],
): ReadonlyMap<number, GuardRefusal> {
  if (reading === undefined || !isGuarded(reading)) return new Map();
  const groups = Map.groupBy(events.slice(-searchedEvents), ({group}) => group);
  return new Map(
    [...groups].flatMap(([group, own]) => {
      const nodes = reading.nodes.filter(node => node.group === group);
      const refusal = refusalIn(nodes, own, reading.serverTime);
      return refusal === undefined ? [] : [[group, refusal]];
    }),
  );
}

function refusalIn(nodes: readonly MonitorNode[], events: readonly ClusterEvent[], time: number) {
  const ofElection = events.slice(events.findLastIndex(endsRefusal) + 1);
  const refusals = ofElection.filter(event => guardEventOf(event)?.awaitsNode);
  const last = refusals.at(-1);
  if (last === undefined) return undefined;
  const first = refusals.find(({nodeId}) => nodeId === last.nodeId) ?? last;
  const next = ofElection.find(({id}) => id > last.id);
  if (time - first.at < lastingMs || time - (next?.at ?? time) > repeatedMs) return undefined;
  const awaited = nodes.find(({id, assignedState}) => id === last.nodeId && assignedState !== 'dropped');
  if (awaited === undefined || nodes.some(({assignedState}) => winnerStates.includes(assignedState))) return undefined;
  const standbys = nodes.filter(node => node !== awaited && isWaiting(node));
  const priority = Math.max(1, ...standbys.map(({candidatePriority}) => candidatePriority));
  const successors = standbys
    .filter(({candidatePriority}) => candidatePriority === priority)
    .toSorted((one, other) => Number((other.lsn ?? 0n) - (one.lsn ?? 0n)));
  return {awaited, words: guardEventOf(last)?.words ?? '', standbys, successors};
}

/** A winner, a person's decision, or a primary that has a standby again. */
function endsRefusal(event: ClusterEvent): boolean {
  const {assignedState, description, reportedState} = event;
  const isBack = reportedState === 'primary' && description.startsWith('New state is reported');
  return winnerStates.includes(assignedState) || isBack || guardEventOf(event)?.verb === 'is overruled';
}

function isWaiting({reportedState, assignedState, health, postgresRunning}: MonitorNode): boolean {
  const isStandby = reportedState === 'report_lsn' || reportedState === 'secondary';
  return isStandby && reportedState === assignedState && health === 'good' && postgresRunning;
}

/**
 * The standbys in maintenance for which the guard would refuse a failover. A commit is on number_sync_standbys of the quorum, and on at least one, so
 * fewer than that may be absent. `nodes` are those of one group.
 */
export function unheardStandbys(nodes: readonly MonitorNode[], numberSyncStandbys: number): readonly MonitorNode[] {
  const absent = nodes.filter(
    ({replicationQuorum, assignedState}) =>
      replicationQuorum && (assignedState === 'maintenance' || assignedState === 'wait_maintenance'),
  );
  return absent.length >= Math.max(1, numberSyncStandbys) ? absent : [];
}

/** The end of the sentence `there is no failover: …`. */
export function formatOnlyCopy({awaited}: GuardRefusal): string {
  return `${awaited.name} may have the only copy of a commit`;
}
