import {type Lsn, parseLsn} from '../../../cluster/lsn.ts';
import type {ReplicationRow} from '../../../cluster/servers/postgres-reading.ts';
import {lsnText} from '../../monitor-functions/tables.ts';
import {copiesFrom} from '../keeper/transition.ts';
import {routeBetween} from '../machines/network.ts';
import type {DataNode, Simulation} from '../simulation.ts';
import type {PostgresView} from '../world.ts';
import {activityOf, clientSessions} from './clients.ts';
import {busyGroupsOf} from './statements.ts';
import {bytesPerTransaction, settle, streamsOf, transactionsAt} from './wal.ts';

/** The state of a node's PostgreSQL, as psql inside its container would see it. */
export function postgresView(simulation: Simulation, node: DataNode): PostgresView {
  settle(simulation, node.group);
  const {postgres, host} = node;
  const now = simulation.engine.now();
  const primary = !postgres.standby;
  const connected = postgres.stream !== undefined;
  const sessions = clientSessions(
    postgres,
    Math.min(8, simulation.transactionsPerSecond) + (primary ? simulation.moreClients : 0),
    now,
  );
  // A transaction whose commit waits for a standby has not ended.
  const commits = Math.round(transactionsAt(postgres.branch, postgres.lsn)) - postgres.waiting;
  const busyGroups = busyGroupsOf(
    postgres,
    sessions,
    node.group.writesTo === node ? simulation.transactionsPerSecond : 0,
    now,
  );
  return {
    inRecovery: postgres.standby,
    user: 'postgres',
    readOnly: postgres.readOnly,
    timeline: postgres.branch.timeline,
    systemIdentifier: postgres.systemIdentifier,
    currentLsn: primary ? lsnOf(postgres.lsn) : undefined,
    flushLsn: primary ? lsnOf(postgres.lsn) : undefined,
    receiveLsn: primary ? undefined : lsnOf(postgres.lsn),
    replayLsn: primary ? undefined : lsnOf(postgres.replayed),
    replayAgeSeconds: primary ? undefined : Math.max(0, (now - postgres.lastCommitAt) / 1000),
    replayPaused: false,
    receiverStatus: !primary && connected ? 'streaming' : undefined,
    receiverHost: !primary && connected ? postgres.stream?.from.host.address : undefined,
    synchronousStandbyNames: postgres.standbyNames,
    replication: streamsOf(node).map(standby => replicationRow(simulation, node, standby)),
    waitingForSyncRep: postgres.waiting,
    sessions,
    activity: {
      ...activityOf(sessions),
      ...(busyGroups.length > 0 && {busyGroups}),
      baseBackups: node.group.nodes.filter(other => copiesFrom(simulation, other) === node).length,
    },
    ...(primary && {transactions: {ended: commits, commits, rollbacks: 0}}),
    serverTime: now + host.clockSkew,
    startedAt: postgres.startedAt + host.clockSkew,
    ...(primary && {openedAt: Math.max(postgres.startedAt, postgres.promotedAt ?? 0) + host.clockSkew}),
    hangs: postgres.hangs,
    withoutIndex: postgres.withoutIndex,
    port: node.port,
    catalog: node.group.catalog,
    slots: slotsOf(simulation, node),
  };
}

/** The error of psql when the node's PostgreSQL is not running. */
export function psqlError(node: DataNode): string {
  return (
    `psql: error: connection to server on socket "/var/run/postgresql/.s.PGSQL.${node.port}" failed: No such file or directory\n` +
    '\tIs the server running locally and accepting connections on that socket?'
  );
}

function replicationRow(simulation: Simulation, node: DataNode, standby: DataNode): ReplicationRow {
  const {postgres} = node;
  const stream = standby.postgres.stream ?? standby.postgres.ghost;
  const id = standby.state?.nodeId ?? 0;
  const lag = (position: number) => Math.max(0, Math.floor(postgres.lsn) - Math.floor(position));
  const rate = simulation.transactionsPerSecond * bytesPerTransaction;
  const wire = stream?.stalledAt === undefined ? (simulation.engine.now() % 7) / 10_000 + 0.0004 : undefined;
  // As in PostgreSQL, the lag in seconds is unknown while the connection is idle.
  const seconds = (bytes: number) =>
    rate === 0 || wire === undefined ? undefined : wire + standby.host.delay / 1000 + bytes / rate;
  return {
    applicationName: `pgautofailover_standby_${id}`,
    clientAddress: standby.host.address,
    nodeId: id,
    ...(stream && {connectedAt: stream.since + node.host.clockSkew}),
    state: stream?.catchingUp === true ? 'catchup' : 'streaming',
    syncState: postgres.synchronous.has(id) ? 'quorum' : 'async',
    sentLagBytes: stream?.stalledAt === undefined ? 0 : lag(standby.postgres.lsn),
    writeLagBytes: lag(standby.postgres.lsn),
    flushLagBytes: lag(standby.postgres.lsn),
    replayLagBytes: lag(standby.postgres.replayed),
    writeLagSeconds: seconds(lag(standby.postgres.lsn)),
    flushLagSeconds: seconds(lag(standby.postgres.lsn)),
    replayLagSeconds: seconds(lag(standby.postgres.replayed)),
  };
}

function slotsOf(simulation: Simulation, node: DataNode): PostgresView['slots'] {
  const rows = simulation.monitor.database.group(node.formation, node.group.number);
  const others = [...node.postgres.otherSlots].map(([name, restartLsn]) => ({
    name,
    nodeId: undefined,
    type: 'physical' as const,
    active: false,
    walStatus: 'extended',
    retainedBytes: Math.max(0, Math.floor(node.postgres.lsn) - restartLsn),
  }));
  const ofNodes = rows
    .filter(row => row.nodeid !== node.state?.nodeId)
    .map(row => {
      const standby = node.group.nodes.find(other => other.state?.nodeId === row.nodeid);
      const restartLsn = Math.floor(Math.min(standby?.postgres.lsn ?? node.postgres.lsn, node.postgres.lsn));
      return {
        name: `pgautofailover_standby_${row.nodeid}`,
        nodeId: row.nodeid,
        type: 'physical' as const,
        active: standby?.postgres.stream?.from === node && routeBetween(simulation, node, standby) === 'open',
        walStatus: 'reserved',
        retainedBytes: Math.max(0, Math.floor(node.postgres.lsn) - restartLsn),
      };
    });
  return [...others, ...ofNodes];
}

function lsnOf(bytes: number): Lsn | undefined {
  return parseLsn(lsnText(Math.floor(bytes)));
}
