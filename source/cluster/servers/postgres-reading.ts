import type {Lsn} from '../lsn.ts';
import type {ClusterNote} from '../readings/notes/cluster-note.ts';
import type {AlertSilence} from '../readings/notes/silence.ts';
import type {ProgressRate} from '../readings/postgres/progress-rate.ts';
import type {PrimaryWorkload, ServerActivity, TransactionCounters} from '../readings/postgres/server-readings.ts';

/** One reading of psql inside a data node's container. */
export type PostgresReading = {
  inRecovery: boolean;
  /** The role that pgaf has logged in with. */
  user?: string;
  /** `default_transaction_read_only` of the whole server. It is on while a promoted standby waits for the old primary to stop. */
  readOnly: boolean;
  timeline: number;
  systemIdentifier: string | undefined;
  /** Primary: pg_current_wal_lsn. */
  currentLsn: Lsn | undefined;
  /** Primary: pg_current_wal_flush_lsn. */
  flushLsn: Lsn | undefined;
  /** Standby: the positions up to which WAL was received and replayed. */
  receiveLsn: Lsn | undefined;
  replayLsn: Lsn | undefined;
  /** Standby: seconds since the last replayed transaction's commit; grows when the primary is idle. */
  replayAgeSeconds: number | undefined;
  replayPaused: boolean;
  /** Standby: how its replay has advanced. replay-pace.ts calculates this from consecutive readings. Absent until pgaf has seen it advance. */
  replayPace?: ProgressRate;
  /** On a standby: the status of the WAL receiver, and the host that it streams from. */
  receiverStatus: string | undefined;
  receiverHost: string | undefined;
  /** Standby: seconds since the last message of the primary. */
  receiverSilentSeconds?: number;
  synchronousStandbyNames: string;
  /** Absent until the first planned outage or recovery. */
  note?: ClusterNote;
  silence?: AlertSilence;
  /** On a primary: one row of pg_stat_replication for each connected standby. */
  replication: readonly ReplicationRow[];
  slots: readonly ReplicationSlot[];
  /** Backends whose commit waits for a synchronous standby (wait_event SyncRep). */
  waitingForSyncRep: number;
  /** What clients do on the server. Undefined if that was not queried, or if the reading is an older one. */
  activity?: ServerActivity;
  /** Primary: its counters of transactions. Absent in older recordings. */
  transactions?: TransactionCounters;
  /** Primary: its commits and its WAL in a second. work-rates.ts calculates this from consecutive readings. */
  work?: PrimaryWorkload;
  /** For how many seconds commits have waited without any acknowledgement. commit-stall.ts calculates this from consecutive readings. */
  commitsStalledSeconds?: number;
  /** Seconds since each synchronous standby's flush position advanced, by application name. Absent for one that pgaf never saw advance. */
  flushedAgoSeconds?: ReadonlyMap<string, number>;
  /** For how many seconds each synchronous standby has left WAL unacknowledged, by application name. Absent for one that is up to date. */
  owedSeconds?: ReadonlyMap<string, number>;
  /** The usual number of seconds between two answers of psql. See poll-interval.ts. */
  answersEverySeconds?: number;
  /** This server's clock, milliseconds since 1970. */
  serverTime: number;
  startedAt: number;
  /** Primary: when its start, crash recovery or promotion has ended. PostgreSQL starts its WAL writer then. */
  openedAt?: number;
};

/** One row of pg_replication_slots. */
export type ReplicationSlot = {
  name: string;
  /** The monitor's node id, when the name is `pgautofailover_standby_<id>`. */
  nodeId: number | undefined;
  active: boolean;
  /** The WAL that PostgreSQL retains for the slot. Undefined if it retains none. */
  retainedBytes: number | undefined;
  type?: 'physical' | 'logical';
  /** For a logical slot: its output plugin and its database. */
  plugin?: string;
  database?: string;
  /** The slot's wal_status. `lost` means that PostgreSQL has removed WAL that the slot's consumer needs. */
  walStatus?: string;
  /** For an inactive slot: the retained WAL in the readings of the last minutes, oldest first. `at` is a time of the local clock. */
  trend?: readonly {at: number; bytes: number}[];
};

/** One row of pg_stat_replication. Lags in bytes are against the primary's current position; times in seconds. */
export type ReplicationRow = {
  applicationName: string;
  clientAddress: string | undefined;
  /** The monitor's node id, when the application name is `pgautofailover_standby_<id>`. */
  nodeId: number | undefined;
  state: string;
  syncState: string;
  /** When the standby has connected, by the primary's clock. */
  connectedAt?: number;
  sentLagBytes: number | undefined;
  writeLagBytes: number | undefined;
  flushLagBytes: number | undefined;
  replayLagBytes: number | undefined;
  writeLagSeconds: number | undefined;
  flushLagSeconds: number | undefined;
  replayLagSeconds: number | undefined;
};
