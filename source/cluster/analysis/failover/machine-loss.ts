import {clusterNoteOf} from '../../readings/notes/cluster-note.ts';
import {current, problemOf} from '../../sample.ts';
import type {PostgresReading} from '../../servers/postgres-reading.ts';
import type {HostSnapshot, Snapshot} from '../../snapshot.ts';
import type {Group, GroupNode} from '../group.ts';
import {unanswered} from '../hosts/silent-machine.ts';
import {canBePromoted, isReadyStandby} from './fault-tolerance.ts';

/** The name of a host's VM. Several hosts of a configuration may be one VM. */
export function machineName({name, sameMachineAs}: HostSnapshot): string {
  return sameMachineAs ?? name;
}

export function isBesideMonitor({hosts}: Pick<Snapshot, 'hosts'>, host: HostSnapshot | undefined): boolean {
  return (
    host !== undefined && hosts.some(each => each.monitor !== undefined && machineName(each) === machineName(host))
  );
}

/** A VM whose loss would stop writes, in a group that survives the loss of any one node. */
export function fatalMachine(snapshot: Snapshot, group: Group): string | undefined {
  const {nodes, primary, numberSyncStandbys} = group;
  const machines = Map.groupBy(nodes, ({host}) => host && machineName(host));
  const quorum = nodes.filter(node => node !== primary && acknowledges(node));
  return [...machines].find(([name, lost]) => {
    if (name === undefined) return false;
    const hasPrimary = lost.some(node => node === primary);
    const left = quorum.filter(node => !lost.includes(node)).length;
    // Without its monitor, a primary keeps waiting for a standby. If it has none, it may also stop (R19).
    if (isBesideMonitor(snapshot, lost[0]?.host))
      return (
        hasPrimary ||
        lost.length === nodes.length - 1 ||
        left < Math.min(quorum.length, Math.max(1, numberSyncStandbys))
      );
    // An election waits for every standby of the quorum.
    return (
      lost.length > 1 && (hasPrimary ? left < quorum.length || lost.length === nodes.length : left < numberSyncStandbys)
    );
  })?.[0];
}

/** The nodes that could be the primary, and would then keep committing without the monitor's VM. */
export function placesAwayFromMonitor(
  snapshot: Snapshot,
  {nodes, primary, numberSyncStandbys}: Group,
): readonly GroupNode[] {
  const away = nodes.filter(
    node => (node === primary || isReadyStandby(node)) && !isBesideMonitor(snapshot, node.host),
  );
  const standbysOf = (node: GroupNode) => away.filter(each => each !== node && each.row?.replicationQuorum).length;
  return away.filter(node => canBePromoted(node) && standbysOf(node) >= Math.max(1, numberSyncStandbys));
}

function acknowledges(node: GroupNode): boolean {
  return isReadyStandby(node) && node.row?.replicationQuorum === true;
}

/** An idle primary sends a message to its standbys every 15 s. */
const heardSeconds = 20;

export function isReceivingWal({receiverStatus, receiverSilentSeconds = 0}: PostgresReading): boolean {
  return receiverStatus === 'streaming' && receiverSilentSeconds < heardSeconds;
}

/** Whether the monitor's VM is silent, and the nodes on all other VMs show that they have lost it too. This needs no earlier reading. */
export function survivorsHaveLost({hosts, monitor}: Snapshot, host: HostSnapshot): boolean {
  const [link, problem] = [problemOf(host.link), problemOf(monitor)];
  if (host.monitor === undefined || link === undefined || problem === undefined) return false;
  if (!unanswered.includes(link.kind) || link.jumpHost !== undefined || problem.answers !== undefined) return false;
  const others = hosts.filter(each => each !== host && each.node !== undefined);
  const readings = others.flatMap(({postgres}) => current(postgres) ?? []);
  if (host.node === undefined || readings.length === 0 || readings.length < others.length) return false;
  const streaming = readings.filter(isReceivingWal).length;
  const primary = readings.find(({inRecovery}) => !inRecovery);
  return primary === undefined
    ? streaming === 0
    : primary.replication.filter(({nodeId}) => nodeId !== undefined).length <= streaming;
}

/**
 * Two or more VMs that are unreachable or empty, if the rest cannot continue without a person: the monitor is among them, or only its VM is left.
 * Otherwise none. A VM that an earlier recovery has given up does not count.
 */
export function lostTogether(snapshot: Pick<Snapshot, 'hosts'>): readonly HostSnapshot[] {
  const {lost, isRecovering} = clusterNoteOf(snapshot);
  const members = snapshot.hosts.filter(({node, monitor}) =>
    node === undefined ? monitor !== undefined : isRecovering || lost.every(each => each.node !== node.container),
  );
  const absent = members.filter(isUnreachableOrEmpty);
  const [left, second] = members.filter(host => !absent.includes(host));
  const isStuck = absent.some(({monitor}) => monitor !== undefined) || second === undefined;
  return absent.length > 1 && left?.node !== undefined && isStuck ? absent : [];
}

function isUnreachableOrEmpty({link, containers, node, monitor}: HostSnapshot): boolean {
  const servers = [node?.container, monitor?.container];
  return problemOf(link) !== undefined || current(containers)?.some(({name}) => servers.includes(name)) === false;
}
