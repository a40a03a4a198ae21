import {synchronousStandbyNames} from '../../source/cluster/analysis/replication/standby-names.ts';
import {parseLsn} from '../../source/cluster/lsn.ts';
import type {ClusterEvent} from '../../source/cluster/servers/monitor-reading.ts';
import type {HostSnapshot, Snapshot} from '../../source/cluster/snapshot.ts';
import {bad} from '../../source/outcome/outcome.ts';
import {failoversOf} from '../../source/triage/timeline/failovers.ts';
import * as example from '../snapshots/snapshot.ts';
import {standbysOf} from './model/postgres.ts';
import {type ClusterModel, isRunning, type Node} from './model/world.ts';

const {at} = example;
const nameOf = (id: number) => `pg_node${id}`;
const lsnOf = (bytes: number) =>
  parseLsn(`${Math.floor(bytes / 2 ** 32).toString(16)}/${(bytes % 2 ** 32).toString(16)}`);

/** What pgaf would read from the model now. */
export function snapshotOf(world: ClusterModel): Snapshot {
  const {rows, syncStandbys} = world.monitor.table;
  const nodes = rows.map(row =>
    example.monitorNode(row.id, {
      reportedState: row.reported,
      assignedState: row.goal,
      postgresRunning: row.running,
      replicationState: row.sync,
      timeline: row.timeline,
      lsn: lsnOf(row.lsn),
      health: row.health === 1 ? 'good' : 'bad',
      candidatePriority: row.priority,
      replicationQuorum: row.quorum,
      reportAgeSeconds: world.now - row.reportAt,
      stateAgeSeconds: world.now - row.changeAt,
    }),
  );
  const reading = example.monitorReading(nodes, {
    formation: {name: 'default', kind: 'pgsql', databaseName: 'postgres', numberSyncStandbys: syncStandbys},
    synchronousStandbyNames: synchronousStandbyNames(nodes, syncStandbys),
  });
  const monitorHost = {...example.host(3), node: undefined, postgres: undefined, nodeDisk: undefined};
  return example.snapshot({
    monitor: {value: reading, at, source: 'monitor'},
    hosts: [...world.nodes.map(node => hostOf(world, node)), ...(world.nodes.length < 3 ? [monitorHost] : [])],
  });
}

function hostOf(world: ClusterModel, node: Node): HostSnapshot {
  const {id, postgres: own} = node;
  const failed = {error: bad('timeout', `no answer from vm${id}`).problem, at, source: `vm${id}`};
  if (!node.hasPower) return example.host(id, {link: failed, containers: failed, postgres: failed});
  if (!isRunning(node)) return example.host(id, {postgres: failed});
  const isPrimary = own.state === 'primary';
  const {count, ids} = own.syncStandbys;
  const value = example.postgresReading(isPrimary ? 1 : 2, {
    timeline: own.received.timeline,
    readOnly: own.isReadOnly,
    synchronousStandbyNames:
      count === 0 ? '' : `ANY ${count} (${ids.map(each => `pgautofailover_standby_${each}`).join(', ')})`,
    replication: standbysOf(world, node).map(({id: other, postgres}) =>
      example.replicationRow(other, {
        syncState: ids.includes(other) ? 'quorum' : 'async',
        flushLagBytes: own.received.lsn - postgres.received.lsn,
        replayLagBytes: own.received.lsn - postgres.replayed.lsn,
      }),
    ),
    ...(isPrimary
      ? {currentLsn: lsnOf(own.received.lsn), flushLsn: lsnOf(own.received.lsn)}
      : {
          receiveLsn: lsnOf(own.received.lsn),
          replayLsn: lsnOf(own.replayed.lsn),
          receiverStatus: own.streamsFrom && 'streaming',
          receiverHost: own.streamsFrom && `10.0.0.1${own.streamsFrom.id}`,
        }),
  });
  return example.host(id, {postgres: {value, at, source: `vm${id}`}});
}

/** What `pgaf triage` says about lost commits, for each change of the primary. */
export function dataLossStatements({monitor}: ClusterModel) {
  const events = monitor.table.events.map(
    (event, index): ClusterEvent => ({
      id: index + 1,
      at: at + Math.round(event.at * 1000),
      group: 0,
      nodeId: event.id,
      nodeName: nameOf(event.id),
      reportedState: event.reported,
      assignedState: event.goal,
      timeline: event.timeline,
      lsn: lsnOf(event.lsn),
      candidatePriority: event.priority,
      replicationQuorum: event.quorum,
      description: event.description,
    }),
  );
  return failoversOf(events, {recorded: [], containers: [], logged: [], audit: []}).map(({dataLoss}) => dataLoss);
}
