import type {Sequence} from '../readings/sequence.ts';
import type {AccessRule, Login} from './access-rules.ts';

/** How the PostgreSQL of a container is set up, according to its files. The files count at its next start, whatever is in effect now. */
export type SetupReading = {
  dataDirectory: string;
  /** The user ID of the owner of PGDATA. */
  userId: number;
  /** What `postgres` says when it refuses its configuration files. */
  refusal: readonly string[];
  /** Files and folders that PostgreSQL needs, and could not use. */
  badFiles: readonly BadFile[];
  /** The size of /dev/shm. */
  sharedMemoryBytes?: number;
  /** The machine's memory including swap, and the size of its huge pages in total. */
  memory?: {totalBytes: number; hugeBytes: number};
  /** The folders of its tablespaces. */
  tablespaces: readonly string[];
  /** The libraries of its PostgreSQL, without `.so`. Only read on a primary. */
  libraries?: readonly string[];
  /** While PostgreSQL does not run: the values in its files that must not be lower than on the primary. */
  stoppedValues?: Readonly<Record<string, string>>;
  /** On a standby that does not run: the primary's last values of the same parameters, from the standby's control file. */
  replayedValues?: Readonly<Record<string, string>>;
  /** The TLS certificate that the server's configuration names. Absent without TLS. */
  certificate?: Certificate;
  /** Why the primary refuses a new replication connection of this standby. */
  replicationRefusal?: string;
  /** The fullest sequences, on a standby or on a primary without standbys. They are part of this reading because it visits every database. */
  sequences?: readonly Sequence[];
  /** Present if this reading skipped the databases because there are too many. Sequences and function libraries then date from `lastAt`. */
  unvisited?: {lastAt?: number};
  /** network_partition_timeout in the configuration of pg_autoctl. */
  partitionSeconds?: number;
  /** Absent while PostgreSQL does not answer. */
  server?: ServerSetup;
};

/** `need`: the parameter that names the file, or `data`, `tablespace`, `leftover`, `function` (its library) or `replay` (the folder of a new tablespace). */
export type BadFile = {need: string; path: string; fault: FileFault};

export const fileFaults = ['missing', 'unreadable', 'unwritable', 'open', 'foreign', 'invalid', 'mismatch'] as const;
export type FileFault = (typeof fileFaults)[number];

/** `names`: the host names and addresses that it is valid for. Milliseconds since 1970. */
export type Certificate = {issuer: string; isSelfSigned: boolean; expiresAt: number; names: readonly string[]};

/** What a running PostgreSQL says about its files. */
export type ServerSetup = {
  /** When PostgreSQL started, in milliseconds since 1970 by the server's clock. */
  startedAt: number;
  /** The role that pgaf and pg_autoctl log in as. */
  owner: string;
  /** The parameters that pgaf compares, and those that are written but not in effect, by their names in lower case. */
  parameters: Readonly<Record<string, Parameter>>;
  /** Lines of its configuration files that it cannot apply. */
  mistakes: readonly SettingError[];
  accessFile: string;
  /** The rules of pg_hba.conf in their order. Absent when the file cannot be read. */
  access?: readonly AccessRule[];
  /** pg_hba.conf has changed since PostgreSQL loaded it, so other rules may be in effect. */
  isAccessUnloaded: boolean;
  /** The lines of pg_ident.conf; absent before PostgreSQL 15, which does not list them. */
  userMaps?: {file: string; lines: readonly UserMapping[]};
  /** The connected clients, without duplicates. */
  clients: readonly Client[];
  /** The databases of applications, with their encodings. */
  databases: readonly {name: string; encoding: string}[];
  /** wal_sender_timeout as it is in effect. */
  walSenderSeconds?: number;
  /** The encoding that a new database gets. */
  defaultEncoding: string;
};

/**
 * Numbers are in the parameter's own unit, and switches are `on` or `off`. A text that may hold a secret is replaced by `#` and a short hash.
 * `waitsFor`: what would put `next` into effect. `isCustom`: PostgreSQL only keeps it for an application.
 */
export type Parameter = {
  now: string;
  next: string;
  place?: FilePosition;
  waitsFor?: 'restart' | 'reload';
  isCustom?: true;
};

/** A line of a file in the container. */
export type FilePosition = {file: string; line: number};

/** One row of pg_ident_file_mappings. A row with an error has no `map`. */
export type UserMapping = FilePosition & {map: string; systemUser: string; role: string; error?: string};

export type SettingError = FilePosition & {parameter?: string; error: string};

/** `standby`: the monitor's number of the node that replicates through this connection. */
export type Client = Login & {password: 'none' | 'md5' | 'scram'; standby?: number};
