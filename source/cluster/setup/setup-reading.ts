import type {KeeperProcess, MonitorConnectivity} from '../readings/containers/keeper-process.ts';
import type {SequenceUsage} from '../readings/postgres/sequence.ts';
import type {AccessRule, HbaLogin} from './access-rules.ts';

/** The setup of a container's PostgreSQL according to its files. The files apply at the next start, and may differ from what is in effect now. */
export type SetupReading = {
  dataDirectory: string;
  /** The user ID of the owner of PGDATA. */
  userId: number;
  /** The messages with which `postgres` rejects its configuration files. */
  refusal: readonly string[];
  /** Files and folders that PostgreSQL needs, and could not use. */
  badFiles: readonly BadFile[];
  /** The size of /dev/shm. */
  sharedMemoryBytes?: number;
  /** The machine's memory including swap, and the size of its huge pages in total. */
  memory?: {totalBytes: number; hugeBytes: number};
  /** The folders of the server's tablespaces. */
  tablespaces: readonly string[];
  /** The installed libraries of PostgreSQL, without `.so`. They are read only on a primary. */
  libraries?: readonly string[];
  /** The configured values of the parameters that must not be lower than on the primary. Read only while PostgreSQL does not run. */
  stoppedValues?: Readonly<Record<string, string>>;
  /** The primary's last values of the parameters in `stoppedValues`, from the control file of a standby that does not run. */
  replayedValues?: Readonly<Record<string, string>>;
  /** The TLS certificate that the server's configuration names. Absent without TLS. */
  certificate?: Certificate;
  /** Why the primary refuses a new replication connection of this standby. */
  replicationRefusal?: string;
  /** The fullest sequences, on a standby or on a primary without standbys. They are part of this reading because it visits every database. */
  sequences?: readonly SequenceUsage[];
  /** Up to 20 unlogged tables. The nodes that read the sequences read them too. */
  unloggedTables?: readonly UnloggedTable[];
  /** Up to 20 tables whose policies limit nobody, read in the same way. `table` is quoted. */
  bypassedPolicies?: readonly {database: string; table: string; owner: string}[];
  /** Present if this reading skipped the databases because there are too many. Sequences and function libraries then date from `lastAt`. */
  unvisited?: {lastAt?: number};
  /** network_partition_timeout in the configuration of pg_autoctl. */
  partitionSeconds?: number;
  /** How pg_autoctl reaches the monitor, according to its configuration. */
  monitorReach?: MonitorConnectivity;
  /** The running pg_autoctl of a node. Read only while PostgreSQL runs. */
  keeper?: KeeperProcess | undefined;
  /** The newest timeline in the control file. */
  timeline?: number;
  /** The newest timeline of which pg_wal has a segment. After a crash, the control file of a standby may not know it yet. */
  walTimeline?: number;
  /** Whether the control file has data checksums on. */
  hasChecksums?: boolean;
  /** The part of the setup that only a running server can report. Absent while PostgreSQL does not answer. */
  server?: ServerSetup;
};

/**
 * A file that PostgreSQL cannot use. `need` is the parameter that names the file, or `data`, `tablespace`, `leftover`, `function` (the library of a
 * function) or `replay` (the folder of a new tablespace).
 */
export type BadFile = {need: string; path: string; fault: FileFault};

export const fileFaults = ['missing', 'unreadable', 'unwritable', 'open', 'foreign', 'invalid', 'mismatch'] as const;
export type FileFault = (typeof fileFaults)[number];

/** A TLS certificate. `names` are the host names and addresses that it is valid for. `expiresAt` is in milliseconds since 1970. */
export type Certificate = {issuer: string; isSelfSigned: boolean; expiresAt: number; names: readonly string[]};

/** What a running PostgreSQL reports about its configuration files. */
export type ServerSetup = {
  /** When PostgreSQL started, in milliseconds since 1970 by the server's clock. */
  startedAt: number;
  /** The role that pgaf and pg_autoctl log in as. */
  owner: string;
  /** The parameters that pgaf compares, and those that are changed in a file but not in effect yet. The keys are in lower case. */
  parameters: Readonly<Record<string, Parameter>>;
  /** What ALTER ROLE and ALTER DATABASE have set, of the parameters that can endanger the data. */
  roleParameters?: readonly RoleParameter[];
  /** The lines of the configuration files that PostgreSQL cannot apply. */
  mistakes: readonly SettingError[];
  accessFile: string;
  /** The rules of pg_hba.conf in their order. Absent when the file cannot be read. */
  access?: readonly AccessRule[];
  /** pg_hba.conf has changed since PostgreSQL loaded it, so other rules may be in effect. */
  isAccessUnloaded: boolean;
  /** The lines of pg_ident.conf; absent before PostgreSQL 15, which does not list them. */
  userMaps?: {file: string; lines: readonly UserMapping[]};
  /** The connected clients, without duplicates. */
  clients: readonly ConnectedClient[];
  /** The roles that the catalogs keep out of a database. Beyond ten roles, only those with sessions are listed. */
  closedLogins?: readonly ClosedLogin[];
  /** The databases of applications, with their encodings. */
  databases: readonly {name: string; encoding: string}[];
  /** The value of wal_sender_timeout that is in effect. */
  walSenderSeconds?: number;
  /** server_version_num, and when the last package of an image that is based on Debian was installed. */
  software?: {version: number; installedAt?: number};
  /** Where the oldest WAL file begins, in bytes, and the value of wal_keep_size. */
  wal?: {oldestPosition: number; keptBytes: number};
  /** The value of max_slot_wal_keep_size, unless it has no limit. */
  slotLimitBytes?: number;
  /** When this node got its data from initdb, a clone, a restore or an upgrade, in milliseconds since 1970. */
  dataSince?: number;
  /** The shapes of the errors that the server logged more than an hour ago, each with its highest count in a minute. */
  usualErrors?: Readonly<Record<string, number>>;
  /** The encoding that a new database gets. */
  defaultEncoding: string;
};

/**
 * The current and the next value of a parameter. Numbers are in the parameter's own unit, and booleans are `on` or `off`. A text that may hold a secret
 * is replaced by `#` and a short hash. `waitsFor` is what would put `next` into effect. `isCustom` marks a parameter of an application.
 */
export type Parameter = {
  now: string;
  next: string;
  place?: FilePosition;
  waitsFor?: 'restart' | 'reload';
  isCustom?: true;
};

/** The value of a parameter for the sessions of a role in a database. An absent role or database means all of them. */
export type RoleParameter = {name: string; value: string; role: string | undefined; database: string | undefined};

/** A line of a file in the container. */
export type FilePosition = {file: string; line: number};

/** One row of pg_ident_file_mappings. A row with an error has no `map`. */
export type UserMapping = FilePosition & {map: string; systemUser: string; role: string; error?: string};

export type SettingError = FilePosition & {parameter?: string; error: string};

/** A connected client. For a replication connection, `standby` is the monitor's id of the node that replicates. */
export type ConnectedClient = HbaLogin & {password: 'none' | 'md5' | 'scram'; standby?: number};

export const closedReasons = ['no-login', 'expired', 'closed', 'no-connect'] as const;

export type ClosedLogin = {role: string; database: string; why: (typeof closedReasons)[number]};

/** `name` is `DATABASE.TABLE`. `createdAt` is when this server got the table's file, in milliseconds since 1970. */
export type UnloggedTable = {name: string; createdAt: number};
