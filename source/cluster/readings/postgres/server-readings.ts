import type {ClientsReading} from '../../application/clients-reading.ts';
import type {BusyGroup} from '../../load/load-readings.ts';
import type {Lsn} from '../../lsn.ts';

/** Facts from a node's catalogs that rarely change. pgaf reads them every few seconds. */
export type InfrequentReading = {
  /** A hash that changes whenever something in the `SetupReading` has changed. */
  setupStamp: string;
  /** The server's clients. Absent in older recordings. */
  clients?: ClientsReading;
  /** Absent if the server knows of no damage, and its statistics were never reset. */
  damage?: DamageReading;
};

/** What a server knows of damage to its files, apart from its log. pg_stat_reset() ends all that is older. */
export type DamageReading = {
  /** The wrong checksums that queries have read. The count survives a restart, but no crash. `database` has the newest one. */
  checksumFailures?: {count: number; agoSeconds: number; database?: string};
  /** What an action of pgaf has noted beside PGDATA, since the node got its data. */
  noted?: {reason: string; agoSeconds: number};
  resetAgoSeconds?: number;
};

/** What clients do on a server, and what else keeps it busy. A field is absent if it was not queried, or if the reading is an older one. */
export type ServerActivity = {
  /** The age of the oldest open client transaction. The sessions of this console do not count. */
  oldestTransactionSeconds: number | undefined;
  /** The number of base backups that this server is sending, to pg_basebackup or a similar program. */
  baseBackups: number;
  /** How many bytes of these base backups the server has sent, and their total size. */
  copied?: {sentBytes: number; totalBytes: number};
  /** The used and the allowed number of client connections, without those that are reserved for superusers. */
  connections?: {used: number; allowed: number};
  /** Statements that wait for a lock and have run for 5 s or longer; `writers` of them change rows. */
  lockWaits?: {count: number; longestSeconds: number; writers?: number};
  /** The sessions that run a statement or have a transaction open. A recording has the load that follows from them. */
  busyGroups?: readonly BusyGroup[];
  /** Present when the last attempt to archive WAL has failed. */
  archiveFailure?: {wal: string; agoSeconds: number; sinceSuccessSeconds: number | undefined};
};

/**
 * The counters of a primary. `ended` counts transaction IDs, which only a transaction that writes gets. So it leaves out the queries of pgaf and
 * pg_autoctl, and it has no delay. The other two are PostgreSQL's statistics: they count every transaction, and are up to 10 s late.
 */
export type TransactionCounters = {ended: number; commits: number; rollbacks: number};

/** What a primary does in a second. `commits` counts the transactions that wrote something. */
export type WorkRates = {commits: number; rollbacks: number; walBytes: number};

/** The counters at a time of the server's clock. */
export type CounterSample = TransactionCounters & {time: number; lsn: Lsn};

/** The rates of a primary, and what the next reading needs to calculate its own. */
export type PrimaryWorkload = {
  /** Absent in a first reading. */
  rates?: WorkRates;
  last: CounterSample;
  /** The start of the present comparison with the statistics, and the commits for each transaction ID in the last two. */
  compared: CounterSample;
  shares: readonly [number, number];
  /** The start of the comparison before, 10 to 20 s ago. */
  earlier?: CounterSample | undefined;
  /** The rollbacks of the statistics for each transaction ID, in the last two comparisons. */
  rollbackShares?: readonly [number, number];
  /** When pgaf first and last saw a transaction write, by the server's clock, and the longest pause between two. Absent until it has seen one. */
  writing?: {since: number; lastAt: number; longestPauseMs: number};
};
