import type {ClientsReading} from '../application/clients-reading.ts';

/** Facts from a node's catalogs that rarely change. pgaf reads them every few seconds. */
export type SeldomReading = {
  /** A hash that changes whenever something in the `SetupReading` has changed. */
  setupStamp: string;
  /** The server's clients. Absent in older recordings. */
  clients?: ClientsReading;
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
  /** Present when the last attempt to archive WAL has failed. */
  archiveFailure?: {wal: string; agoSeconds: number; sinceSuccessSeconds: number | undefined};
};
