import {canTakeWrites} from '../replication-state.ts';
import {latest} from '../sample.ts';
import {defaultMonitorSettings, type MonitorSettings} from '../servers/monitor-reading.ts';
import type {Evidence, NodeEvidence} from './evidence.ts';
import {type Fork, forkOf, isPromoted} from './failover/forks.ts';
import {type GuardRefusal, unheardStandbys} from './failover/guard-refusal.ts';
import {isGuarded} from './monitor/guard-state.ts';
import {isOfAnotherCluster} from './nodes/other-cluster.ts';
import {commitsWait, type SynchronousReplication, synchronousReplication} from './replication/synchronous.ts';
import {hasStopped, isBeingDemoted, staleReportSeconds, type WriteProof, writeProof} from './replication/writable.ts';

/** A node, with pgaf's conclusion on whether it accepts writes. */
export type GroupNode = NodeEvidence & {proof: WriteProof; fork?: Fork};

/** One group of a formation: one primary and its standbys (plain PostgreSQL has group 0 only). */
export type Group = {
  number: number;
  /** True when the monitor's rows are current. Otherwise all conclusions rest on what the nodes themselves report. */
  monitorCurrent: boolean;
  /** The nodes of the group. While the monitor's rows are current, this leaves out the nodes that the monitor does not know. */
  nodes: readonly GroupNode[];
  /** The node to which the monitor has assigned a writable state. Without the monitor, the only node that provably accepts writes. */
  primary: GroupNode | undefined;
  /** The nodes on which psql shows that they accept writes, including nodes that the monitor does not know. */
  open: readonly GroupNode[];
  /** Nodes in the configuration that the monitor does not know. */
  strangers: readonly GroupNode[];
  /** The nodes that still acknowledge writes, or may do so, although the monitor does not count them as its primary. */
  unfenced: readonly GroupNode[];
  numberSyncStandbys: number;
  settings: MonitorSettings;
  synchronous: SynchronousReplication | undefined;
  /** The promotion that the election guard keeps refusing. */
  refusal: GuardRefusal | undefined;
  /** The standbys in maintenance without which the election guard would refuse a failover. */
  unheard: readonly GroupNode[];
};

/**
 * Sorts the nodes into groups. Configured nodes that the monitor does not list belong to the first group. If no registered nodes are known, the system
 * identifier decides the group, so that the primaries of two unrelated databases do not look like a split brain.
 */
export function groupsOf(evidence: Evidence): readonly Group[] {
  const registered = evidence.monitor?.reading.nodes.length ?? 0;
  // A monitor without registered nodes has no information about the configured nodes.
  const monitorCurrent = evidence.monitor?.current === true && registered > 0;
  const unread = registered === 0 ? groupsBySystem(evidence.nodes) : undefined;
  const own = evidence.nodes.filter(node => !isOfAnotherCluster(node, evidence));
  const groups = Map.groupBy(own, node => node.row?.group ?? unread?.get(node) ?? 0);
  return [...groups]
    .sort(([one], [other]) => one - other)
    .map(([number, nodes]) => makeGroup(evidence, number, nodes, {monitorCurrent, alone: groups.size === 1}));
}

function groupsBySystem(nodes: readonly NodeEvidence[]): ReadonlyMap<NodeEvidence, number> {
  const known = nodes.flatMap(node => {
    const system = latest(node.host?.postgres)?.value.systemIdentifier;
    return system === undefined ? [] : [{node, system}];
  });
  const systems = [...new Set(known.map(({system}) => system))];
  return new Map(known.map(({node, system}) => [node, systems.indexOf(system)]));
}

type Circumstances = {monitorCurrent: boolean; alone: boolean};

function makeGroup(
  evidence: Evidence,
  number: number,
  known: readonly NodeEvidence[],
  {monitorCurrent, alone}: Circumstances,
): Group {
  const proven = known.map(node => ({...node, proof: writeProof(node), ...forkFacts(evidence, node, known)}));
  const nodes = proven.filter(node => node.row !== undefined || !monitorCurrent);
  // With several groups, pgaf cannot tell to which group an unregistered node belongs.
  const strangers = alone && monitorCurrent ? proven.filter(node => node.row === undefined) : [];
  const open = [...nodes, ...strangers].filter(node => node.proof.source === 'node' && node.proof.writable === true);
  const primary = primaryOf(nodes, open, monitorCurrent);
  const reading = evidence.monitor?.reading;
  const numberSyncStandbys = reading?.formation.numberSyncStandbys ?? 0;
  const rows = isGuarded(reading) ? nodes.flatMap(({row}) => row ?? []) : [];
  const unheard = unheardStandbys(rows, numberSyncStandbys);
  return {
    number,
    monitorCurrent,
    nodes,
    primary,
    open,
    strangers,
    unfenced: [
      ...nodes.filter(node => isLeftOpen(node) && !commitsWait(synchronousReplication(node, nodes))),
      ...nodes.filter(isLeftRunning),
      // Without a primary, the monitor refuses all reports. Missing reports then do not prove that the standbys are down.
      ...strangers.filter(node => open.includes(node) && !commitsWait(synchronousReplication(node, []))),
    ],
    numberSyncStandbys,
    settings: reading?.settings ?? defaultMonitorSettings,
    synchronous: synchronousReplication(primary, nodes),
    refusal: evidence.monitor?.refusals.get(number),
    unheard: nodes.filter(({row}) => row !== undefined && unheard.includes(row)),
  };
}

function forkFacts({snapshot}: Evidence, {row}: NodeEvidence, group: readonly NodeEvidence[]): Pick<GroupNode, 'fork'> {
  if (row === undefined || isPromoted(row.assignedState) || row.assignedState === 'dropped') return {};
  const writer = group.find(
    node => node.row !== undefined && canTakeWrites(node.row.assignedState) && node.postgres?.inRecovery === false,
  );
  const fork = forkOf(row.name, snapshot.events, writer && {name: writer.name, timeline: writer.postgres?.timeline});
  return fork?.id === row.id && fork.isReplaced !== true ? {fork} : {};
}

/** Whether a node reports that it accepts writes while the monitor is taking it out of service. */
function isLeftOpen({proof, row}: GroupNode): boolean {
  return proof.source === 'node' && proof.writable === null && row !== undefined && isBeingDemoted(row);
}

/** Whether the monitor is demoting a node whose PostgreSQL still answers, while the keeper that should stop PostgreSQL is silent (R11). */
function isLeftRunning(node: GroupNode): boolean {
  const {proof, row} = node;
  const notFenced = proof.source === 'monitor' && proof.writable === null && row !== undefined && isBeingDemoted(row);
  return notFenced && row.health === 'good' && !isReporting(node);
}

function primaryOf(
  nodes: readonly GroupNode[],
  open: readonly GroupNode[],
  monitorCurrent: boolean,
): GroupNode | undefined {
  if (!monitorCurrent) return open.length === 1 ? open[0] : undefined;
  return (
    nodes.find(node => node.row?.assignedState === 'primary') ??
    nodes.find(node => node.row !== undefined && canTakeWrites(node.row.assignedState))
  );
}

/** Whether the keeper of a node reports to the monitor. A fresh report does not count if the container has stopped or the machine is gone. */
export function isReporting(node: GroupNode): boolean {
  if (node.gone !== null || hasStopped(node)) return false;
  return node.reportAge !== null && node.reportAge <= staleReportSeconds;
}
