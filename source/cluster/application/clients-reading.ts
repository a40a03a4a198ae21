import type {BlamedSession, ClientSessions} from '../sessions/blamed-session.ts';
import type {LoggedError} from './logged-error.ts';

/** What a server knows about its clients, and about what keeps them from writing. An absent field means that there is nothing to report. */
export type ClientsReading = {
  /** The server's ordinary role and ordinary database. Each is present only if the server has exactly one. */
  only: ClientSelector;
  /** The client sessions in groups, largest group first. The sessions of pgaf and pg_autoctl are left out. */
  sessions?: readonly SessionGroup[];
  /** The addresses of the routers with a pool that ask this server. */
  pools?: readonly string[];
  /** The addresses of all routers that are connected, also those on an application's machine. */
  routers?: readonly string[];
  /** Those that log in as an application, and have been connected for some seconds. */
  applicationRouters?: readonly string[];
  /** The same pools in detail. A recording may have only their addresses. */
  askingPools?: readonly ConnectedPool[];
  barriers?: readonly LoginRestriction[];
  /** Messages from the last minutes of the server log, newest first. */
  messages?: readonly LoggedMessage[];
  /** The errors of the log that are none of those messages. */
  errors?: readonly LoggedError[];
  /** The errors of clients that came only once or twice, without their text. */
  rareErrors?: readonly Pick<LoggedError, 'role' | 'lastMinute' | 'agoSeconds'>[];
  /** The last transactions that wrote, newest first: `c` for a commit, `a` for a rollback, `i` while it runs. Absent if none was rolled back. */
  outcomes?: string;
  /** The session or prepared transaction at the root of the longest lock wait. */
  blocker?: BlockingTransaction;
  /** The session with the oldest transaction, if that transaction has been open for some seconds. */
  oldest?: BlamedSession;
  slowWrites?: SlowWrites;
  /** On a standby: the session for which the replay waits. */
  replayBlocker?: BlamedSession;
  /** The largest group of sessions. Present only while almost all connections are in use. */
  crowd?: ClientSessions;
  /** The temporary files of all statements, and the session that has most of them. */
  temporary?: {bytes: number; session?: BlamedSession};
  counters?: readonly WraparoundCounter[];
  /** The oldest prepared transaction. It belongs to no session. */
  prepared?: {name: string; database: string; seconds: number};
  /** The WAL files that wait to be archived. Present only if no file was archived in the last minute. */
  unarchived?: {files: number; oldestSeconds: number; archiver?: 'waits' | 'unset'};
  /** On a standby whose replay is paused: whether it has a recovery target. */
  recoveryTarget?: 'reached' | 'none';
};

/** A set of clients. An absent field matches every role, database or address. */
export type ClientSelector = {role?: string; database?: string; address?: string};

/** A pool on a VM or beside the application. One without a `size` has the old files, and shares the sessions of its clients. */
export type ConnectedPool = {address: string; isOnVm: boolean; size?: number};

/** `application` is the most frequent application_name among them. `isTunnel`: all of them come through `pgaf connect --tunnel`. */
export type SessionGroup = Required<ClientSelector> & {
  application?: string;
  count: number;
  newestSeconds: number;
  isTunnel?: boolean;
};

export const barrierKinds = ['read-only', 'read-write', 'no-login', 'expired', 'limit'] as const;

/** A catalog setting that restricts a role, a database or both. `limit`: the connection limit is reached. `read-write` overrides `read-only`. */
export type LoginRestriction = ClientSelector & {kind: (typeof barrierKinds)[number]};

export const messageKinds = [
  ...(['access', 'password', 'no-login', 'privilege', 'limit', 'full'] as const),
  ...(['read-only', 'sequence', 'lock-timeout', 'certificate', 'crash'] as const),
] as const;

/** A message of the log, with the clients that it names. */
export type LoggedMessage = ClientSelector & {
  kind: (typeof messageKinds)[number];
  text: string;
  agoSeconds: number;
  /** The first of the last minutes. Absent in older recordings. */
  firstAgoSeconds?: number;
  /** How often the message was logged in the last minute. */
  lastMinute: number;
  /** Whose session has logged it, as far as log_line_prefix says. */
  client?: ClientSelector;
  isOfSuperuser: boolean;
  /** The server has reloaded its configuration files since it logged the message. */
  isBeforeReload: boolean;
  /** The standby that logged the message, if the message is counted for the primary. */
  standby?: string;
};

/** The writes that have run for more than 5 s. `wait` is what most of them wait for, and `holder` has the lock if it is one. */
export type SlowWrites = {
  count: number;
  longestSeconds: number;
  wait?: {kind: string; event: string};
  holder?: BlamedSession;
};

export type BlockingTransaction = {kind: 'prepared'} | ({kind: 'session'} & BlamedSession);

/** The counter of transaction IDs or of multixacts, in the database that is closest to wraparound. */
export type WraparoundCounter = {
  kind: 'transaction' | 'multixact';
  database: string;
  age: number;
  /** How many IDs are left until PostgreSQL refuses to assign new ones. */
  left: number;
  /** How many IDs were used since the last checkpoint, and in how many seconds. */
  lately: {used: number; seconds: number};
  /** What holds the oldest transaction ID that VACUUM must keep. `name` is a process ID, or the name of a prepared transaction or a slot. */
  holder?: {
    kind: 'session' | 'prepared' | 'slot';
    name: string;
    database: string;
    age: number;
    session?: BlamedSession;
  };
  vacuumFailure?: {error: string; table?: string};
};
