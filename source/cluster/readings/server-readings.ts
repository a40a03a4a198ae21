import type {ClientsReading} from '../application/clients-reading.ts';

/** What PostgreSQL of a node is asked every few seconds: facts from its catalogs, which change seldom. */
export type SeldomReading = {
  /** Changes when something has changed that the `SetupReading` describes. */
  setupStamp: string;
  /** Absent in older recordings. */
  clients?: ClientsReading;
};

/** What clients do on a server, and what else keeps it busy. What is absent was not asked, or by an older look. */
export type ServerActivity = {
  /** Of a client's open transaction, this console's own left out. */
  oldestTransactionSeconds: number | undefined;
  /** pg_basebackup and the like, reading from here. */
  baseBackups: number;
  /** What they have sent of all that they will send. */
  copied?: {sentBytes: number; totalBytes: number};
  /** Connections of clients, and how many there may be; those that PostgreSQL keeps for superusers are left out. */
  connections?: {used: number; allowed: number};
  /** Statements that wait for a lock and have run for 5 s or longer; `writers` of them change rows. */
  lockWaits?: {count: number; longestSeconds: number; writers?: number};
  /** Present when the last attempt to archive WAL has failed. */
  archiveFailure?: {wal: string; agoSeconds: number; sinceSuccessSeconds: number | undefined};
};
