import type {ProbePeer, ProbePlan} from '../../readings/machine/node-probes.ts';
import {canTakeWrites} from '../../replication-state.ts';
import {current, latest, problemOf} from '../../sample.ts';
import type {MonitorNode} from '../../servers/monitor-reading.ts';
import type {PostgresReading, ReplicationRow} from '../../servers/postgres-reading.ts';
import type {HostSnapshot, Snapshot} from '../../snapshot.ts';
import {matchNodes} from './match-nodes.ts';

/** An idle primary sends its standbys a message every 15 s. */
export const unheardSeconds = 20;
const stalledSeconds = 2;
const lateReportSeconds = 10;
const mostPeers = 4;

type Member = {row: MonitorNode; host: HostSnapshot};

/**
 * The probes of each host, by its name. A group is probed only while one of its nodes is unwell on a VM that answers. Then all its nodes try, because
 * a network may lose packets in one direction only.
 */
export function probePlans({hosts, monitor}: Snapshot): ReadonlyMap<string, ProbePlan> {
  const rows = latest(monitor)?.value.nodes ?? [];
  const isLate = (row: MonitorNode) => current(monitor) !== undefined && row.reportAgeSeconds > lateReportSeconds;
  const primaries = hosts.flatMap(({postgres}) => current(postgres) ?? []).filter(({inRecovery}) => !inRecovery);
  const streaming = new Set(primaries.flatMap(streamingNodes));
  const isBehind = (row: MonitorNode) => !canTakeWrites(row.reportedState) && !streaming.has(row.id);
  if (!hosts.some(isUnwell) && !rows.some(row => isLate(row) || isBehind(row))) return new Map();
  const members = matchNodes(rows, hosts).flatMap(({row, host, container}): readonly Member[] =>
    row !== undefined && host !== undefined && container !== undefined && runs(host) ? [{row, host}] : [],
  );
  const needsProbes = ({row, host}: Member) =>
    row.assignedState !== 'maintenance' && (isUnwell(host) || isLate(row) || isBehind(row));
  const plans = [...Map.groupBy(members, ({row}) => row.group).values()]
    .filter(group => group.some(needsProbes))
    .flatMap(group =>
      group.map((member): [string, ProbePlan] => {
        const others = group.filter(other => other !== member && current(other.host.postgres) !== undefined);
        const peers = others
          .toSorted((one, other) => rank(one) - rank(other))
          .slice(0, mostPeers)
          .map(({row, host}): ProbePeer => ({host: host.name, address: row.host, port: row.port}));
        return [member.host.name, {triesWrite: needsProbes(member), peers}];
      }),
    );
  return new Map(plans);
}

/** The standbys that stream, and acknowledge what they get. */
function streamingNodes({replication, owedSeconds}: PostgresReading): readonly (number | undefined)[] {
  const owes = ({applicationName}: ReplicationRow) => (owedSeconds?.get(applicationName) ?? 0) >= stalledSeconds;
  return replication.filter(row => row.state === 'streaming' && !owes(row)).map(({nodeId}) => nodeId);
}

function rank({host}: Member): number {
  return current(host.postgres)?.inRecovery === false ? 0 : isUnwell(host) ? 1 : 2;
}

function runs({link, containers, node}: HostSnapshot): boolean {
  const container = current(containers)?.find(({name}) => name === node?.container);
  return current(link) !== undefined && container?.state === 'running';
}

function isUnwell({postgres}: HostSnapshot): boolean {
  const reading = current(postgres);
  if (reading === undefined) return problemOf(postgres)?.kind === 'postgres-down';
  return (
    reading.inRecovery &&
    (reading.receiverStatus !== 'streaming' || (reading.receiverSilentSeconds ?? 0) > unheardSeconds)
  );
}
