import {containerAt, findContainerAt} from '../../cluster/analysis/evidence.ts';
import type {NodeDamage, NodeProgress} from '../../cluster/assessment.ts';
import {clusterClock} from '../../cluster/cluster-clock.ts';
import {current, latest, problemOf} from '../../cluster/sample.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {defaultMonitorSettings, type MonitorSettings} from '../../cluster/servers/monitor-reading.ts';
import type {PostgresReading} from '../../cluster/servers/postgres-reading.ts';
import type {Container, HostSnapshot} from '../../cluster/snapshot.ts';
import {portInside} from '../../docker/containers/published-ports.ts';
import type {Situation} from '../action.ts';

/** A node's keeper counts as absent when its last report is older than this. A healthy keeper reports once a second. */
export const freshReportSeconds = 5;

/** The current reading of the monitor. Undefined if the monitor does not answer. */
export function monitorOf(situation: Situation): MonitorReading | undefined {
  return current(situation.snapshot.monitor);
}

/** Seconds since the monitor was read. */
export function monitorAge(situation: Situation): number {
  const at = situation.snapshot.monitor?.at;
  return at === undefined ? Number.POSITIVE_INFINITY : Math.max(0, (situation.now - at) / 1000);
}

export function monitorHost({snapshot}: Situation): HostSnapshot | undefined {
  return snapshot.hosts.find(host => host.monitor !== undefined);
}

export function nodeNamed(situation: Situation, name: string | undefined): MonitorNode | undefined {
  return monitorOf(situation)?.nodes.find(node => node.name === name);
}

/** The node that the monitor has assigned to accept the writes of a group. Without `group`, all groups are searched. */
export function primaryOf(reading: MonitorReading, group?: number): MonitorNode | undefined {
  const nodes = reading.nodes.filter(node => group === undefined || node.group === group);
  return (
    nodes.find(node => node.assignedState === 'primary') ??
    nodes.find(node => node.assignedState === 'wait_primary') ??
    nodes.find(node => node.assignedState === 'single')
  );
}

/** The other nodes of the primary's group, without those that were dropped. */
export function standbysOf(reading: MonitorReading, primary: MonitorNode | undefined): readonly MonitorNode[] {
  return reading.nodes.filter(
    node => node !== primary && node.group === (primary?.group ?? node.group) && node.assignedState !== 'dropped',
  );
}

/** Standbys that could be promoted now, the preferred ones first. */
export function candidatesOf(reading: MonitorReading, primary: MonitorNode | undefined): readonly MonitorNode[] {
  return standbysOf(reading, primary)
    .filter(node => node.candidatePriority > 0 && node.health === 'good' && isSecondary(node))
    .sort((a, b) => b.candidatePriority - a.candidatePriority);
}

export function isSecondary(node: MonitorNode): boolean {
  return node.reportedState === 'secondary' && node.assignedState === 'secondary';
}

export function isStablePrimary(node: MonitorNode): boolean {
  return node.reportedState === 'primary' && node.assignedState === 'primary';
}

export function isInMaintenance(node: MonitorNode): boolean {
  return [node.reportedState, node.assignedState].some(state => state.includes('maintenance'));
}

/** Whether a node's state shows that it may accept writes, or was the last node that did (R20). */
export function isPrimaryLike(node: MonitorNode): boolean {
  const states = [
    'single',
    'primary',
    'wait_primary',
    'join_primary',
    'apply_settings',
    'draining',
    'demote_timeout',
    'prepare_promotion',
    'stop_replication',
  ];
  return [node.reportedState, node.assignedState].some(state => states.includes(state));
}

/** The host and the container of a node or of the monitor. */
export type ServerLocation = {
  role: 'node' | 'monitor';
  host: HostSnapshot;
  container: string;
  /** The port of PostgreSQL inside the container. */
  port: number;
  /** Undefined if the container is missing, and also if Docker has not answered. `whyNotInspected` tells which. */
  inspected: Container | undefined;
  /** pgaf has read from the container itself which node runs in it. */
  identified: boolean;
};

/**
 * Finds the container for the name of a node, as the table shows it, or of the monitor. `CONTAINER@HOST` finds a container regardless of what the
 * monitor has registered.
 */
export function locateServer(situation: Situation, name: string | undefined): ServerLocation | undefined {
  if (name === undefined) return undefined;
  const {snapshot, assessment} = situation;
  const node = assessment.nodes.find(each => each.name === name);
  if (node !== undefined) {
    const host = snapshot.hosts.find(each => each.node !== undefined && isAt(node, each.name, each.node.container));
    return host?.node && {...place('node', host, host.node), identified: node.identified};
  }
  const monitor = monitorLocation(situation);
  if (monitor?.container === name) return monitor;
  return findContainerAt(name, nodeLocations(situation), ({host, container}) => ({container, host: host.name}));
}

/** The name for a container whose node is no longer registered: `CONTAINER`, or `CONTAINER@HOST` if that alone is ambiguous. */
export function nameWithoutRow(situation: Situation, place: ServerLocation): string {
  const called = [...nodeLocations(situation), ...[monitorLocation(situation) ?? []].flat()].filter(
    each => each.container === place.container || nodeIn(situation, each)?.name === place.container,
  );
  return called.length <= 1 ? place.container : containerAt(place.container, place.host.name);
}

/** The containers of the configuration's nodes. */
export function nodeLocations({snapshot, assessment}: Situation): readonly ServerLocation[] {
  const identified = new Set(
    assessment.nodes
      .filter(node => node.identified)
      .map(({container, host}) => containerAt(container ?? '', host ?? '')),
  );
  return snapshot.hosts.flatMap(host => {
    if (host.node === undefined) return [];
    const isIdentified = identified.has(containerAt(host.node.container, host.name));
    return [{...place('node', host, host.node), identified: isIdentified}];
  });
}

export function monitorLocation(situation: Situation): ServerLocation | undefined {
  const host = monitorHost(situation);
  return host?.monitor === undefined ? undefined : {...place('monitor', host, host.monitor), identified: true};
}

/** The node in a container, when the monitor knows it. */
export function nodeIn(situation: Situation, {host, container}: ServerLocation): MonitorNode | undefined {
  const node = situation.assessment.nodes.find(each => each.id !== null && isAt(each, host.name, container));
  return nodeNamed(situation, node?.name);
}

export function isMonitor(situation: Situation, name: string | undefined): boolean {
  return monitorLocation(situation)?.container === name;
}

/** The current answer of psql in a node's container. */
export function postgresOf(situation: Situation, name: string | undefined): PostgresReading | undefined {
  return current(locateServer(situation, name)?.host.postgres);
}

/** Whether a node streams from the primary, according to the primary itself. Undefined if pgaf has no answer from the primary. */
export function streams(
  situation: Situation,
  primary: MonitorNode | undefined,
  node: MonitorNode,
): boolean | undefined {
  return postgresOf(situation, primary?.name)?.replication.some(
    row => row.nodeId === node.id && row.state === 'streaming',
  );
}

/** Whether a node's keeper has reported within the last seconds, according to a fresh reading of the monitor. */
export function reportsNow(situation: Situation, node: MonitorNode): boolean {
  return node.reportAgeSeconds + monitorAge(situation) <= freshReportSeconds;
}

/** Whether the keeper has reported since `before`. The monitor still calls a primary healthy that was stopped a second ago (R57). */
export function hasReportedSince(before: Situation, now: Situation, node: MonitorNode): boolean {
  const reportedAt = clusterClock(now.snapshot, now.now) - (node.reportAgeSeconds + monitorAge(now)) * 1000;
  return reportedAt > clusterClock(before.snapshot, before.now) && reportsNow(now, node);
}

/** Whether a standby can acknowledge commits: it reports, passes the monitor's health check, and is not known to have stopped streaming. */
export function isHealthyStandby(situation: Situation, primary: MonitorNode | undefined, node: MonitorNode): boolean {
  return (
    isSecondary(node) &&
    node.health === 'good' &&
    node.postgresRunning &&
    reportsNow(situation, node) &&
    streams(situation, primary, node) !== false
  );
}

/** Whether pgaf is connected to the host of a container now. */
export function isReachable({host}: ServerLocation): boolean {
  return current(host.link) !== undefined;
}

/** Says why pgaf has no facts about a container. It calls the container missing only if Docker has listed its containers. */
export function whyNotInspected(place: ServerLocation): string {
  const {host, container} = place;
  if (!isReachable(place)) return `${host.name}, the host of ${container}, is not reachable`;
  if (current(host.containers) !== undefined) return `docker on ${host.name} has no container ${container}`;
  const cause = problemOf(host.containers)?.message ?? `Docker on ${host.name} has not answered yet`;
  return `pgaf cannot read the state of ${container}: ${cause}`;
}

/** Whether a finding reports that a container's host does not answer. After a power cut, the finding appears seconds before SSH fails. */
export function isGone({assessment}: Situation, {host}: ServerLocation): boolean {
  const there = assessment.nodes.filter(node => node.host === host.name);
  return assessment.findings.some(
    ({code, node}) => code === 'host-unreachable' && there.some(({name}) => name === node),
  );
}

function isAt(node: {host: string | null; container: string | null}, host: string, container: string): boolean {
  return node.host === host && node.container === container;
}

function place(role: ServerLocation['role'], host: HostSnapshot, {container, port}: {container: string; port: number}) {
  const inspected = current(host.containers)?.find(each => each.name === container);
  return {role, host, container, port: portInside(inspected ?? {}, port, role), inspected};
}

/** The timeouts of the monitor as they were last read, or else its defaults. */
export function settingsOf({snapshot}: Situation): MonitorSettings {
  return latest(snapshot.monitor)?.value.settings ?? defaultMonitorSettings;
}

/** The copy, rewind or recovery of a node, while that advances. */
export function progressOfNode({assessment}: Situation, name: string): NodeProgress | undefined {
  return assessment.nodes.find(node => node.name === name)?.progress;
}

export function damageOfNode({assessment}: Situation, name: string): NodeDamage | undefined {
  return assessment.nodes.find(node => node.name === name)?.damage;
}

/** Says that the copy for the node on a host has failed. Waiting longer would only show the next attempt. */
export function failedCopyOn({assessment: {nodes}}: Situation, host: string): string | undefined {
  const node = nodes.find(each => each.host === host && each.copyError !== undefined);
  if (node === undefined) return undefined;
  const primary = nodes.find(({name}) => name === node.primary);
  const next =
    primary?.damage === undefined
      ? 'pg_autoctl tries again until that is corrected'
      : `The primary ${primary.name} is damaged, so every copy of it fails. For the next step: pgaf repair`;
  return `pg_basebackup has failed on ${node.name}: ${node.copyError}. ${next}`;
}
