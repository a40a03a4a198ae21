import type {Lsn} from '../lsn.ts';
import type {ReplicationState} from '../replication-state.ts';

/** One read of the monitor's database. Ages are computed by the monitor, at the moment of the sample. */
export type MonitorReading = {
  version: string;
  /** The monitor's clock, milliseconds since 1970. */
  serverTime: number;
  /** Seconds since the monitor's PostgreSQL started. The monitor treats no node as unhealthy during its start-up grace period. */
  uptimeSeconds: number;
  formation: {name: string; kind: string; databaseName: string; numberSyncStandbys: number};
  /** The value that the monitor assigns to the primary of group 0. An empty text means asynchronous replication. */
  synchronousStandbyNames: string;
  settings: MonitorSettings;
  nodes: readonly MonitorNode[];
  /** Nodes of other formations. */
  elsewhere?: readonly {id: number; formation: string}[];
  /** The used and the allowed number of client connections, without those that are reserved for superusers. */
  connections?: {used: number; allowed: number};
  /** The size of the monitor's event table, as estimated by PostgreSQL's statistics. */
  eventTable?: {rows: number; bytes: number};
  /** Absent in the recordings of versions that did not read it. */
  electionGuard?: ElectionGuardState;
};

/** `current` includes the revision of a newer pgaf. `unsupported`: no guard works, and pgaf has none for this version of the extension. */
export type ElectionGuardState = 'current' | 'outdated' | 'disabled' | 'missing' | 'unsupported';

/** The monitor's own timeouts (`pgautofailover.*`), in milliseconds; thresholds in bytes. */
export type MonitorSettings = {
  healthCheckPeriod: number;
  healthCheckTimeout: number;
  healthCheckMaxRetries: number;
  healthCheckRetryDelay: number;
  nodeConsideredUnhealthyTimeout: number;
  primaryDemoteTimeout: number;
  startupGracePeriod: number;
  enableSyncWalLogThreshold: number;
  promoteWalLogThreshold: number;
  /** The primary keeps a session for its lease, which outlives a power cut. */
  isAskedForLease?: true;
};

/** The defaults of pg_auto_failover 2.0 to 2.2 (pg_auto_failover.c). */
export const defaultMonitorSettings: MonitorSettings = {
  healthCheckPeriod: 5000,
  healthCheckTimeout: 5000,
  healthCheckMaxRetries: 2,
  healthCheckRetryDelay: 2000,
  nodeConsideredUnhealthyTimeout: 20_000,
  primaryDemoteTimeout: 30_000,
  startupGracePeriod: 10_000,
  enableSyncWalLogThreshold: 16_777_216,
  promoteWalLogThreshold: 16_777_216,
};

/** One row of `pgautofailover.node`. */
export type MonitorNode = {
  id: number;
  name: string;
  host: string;
  port: number;
  group: number;
  reportedState: ReplicationState;
  assignedState: ReplicationState;
  postgresRunning: boolean;
  /** The column `reportedrepstate`. On the primary, it is the best sync_state among the standbys. */
  replicationState: string;
  timeline: number;
  /** The flush LSN on the primary, or the received LSN on a standby. Undefined while PostgreSQL is stopped. */
  lsn: Lsn | undefined;
  /** The last report had no LSN, because pg_autoctl got no answer from PostgreSQL. It still reports a PostgreSQL that hangs as running. */
  reportLacksLsn?: boolean;
  health: 'good' | 'bad' | 'unknown';
  candidatePriority: number;
  replicationQuorum: boolean;
  systemIdentifier: string | undefined;
  nodeCluster: string;
  reportAgeSeconds: number;
  healthAgeSeconds: number | undefined;
  stateAgeSeconds: number;
};

/** One row of `pgautofailover.event`. `at` is the monitor's clock, milliseconds since 1970. */
export type ClusterEvent = {
  id: number;
  at: number;
  group: number;
  nodeId: number;
  nodeName: string;
  reportedState: ReplicationState;
  assignedState: ReplicationState;
  timeline: number;
  lsn: Lsn | undefined;
  candidatePriority: number;
  replicationQuorum: boolean;
  description: string;
};

/** A message of the monitor. `at` is a time of the local clock. */
export type MonitorMessage = {at: number; text: string};
