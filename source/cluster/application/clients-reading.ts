import type {Crowd, Culprit} from '../sessions/culprit.ts';
/** What a server knows about its clients, and about what keeps them from writing. What is absent is empty. */
export type ClientsReading = {
  /** The only ordinary role and the only database, where there is just one. */
  only: Party;
  /** The largest groups first. Those of pgaf and pg_autoctl are left out. */
  sessions?: readonly Sessions[];
  barriers?: readonly Barrier[];
  /** From the last minutes of its log, newest first. */
  messages?: readonly LoggedMessage[];
  /** What the statement that has waited longest for a lock waits for in the end. */
  blocker?: Blocker;
  /** The session with the oldest transaction, if that is seconds old. */
  oldest?: Culprit;
  /** On a standby: the session for which the replay waits. */
  replayBlocker?: Culprit;
  /** The largest group of sessions, while hardly any connection is free. */
  crowd?: Crowd;
  counters?: readonly Counter[];
  /** The oldest prepared transaction. It belongs to no session. */
  prepared?: {name: string; database: string; seconds: number};
  /** WAL that waits for the archive, where none was archived in the last minute. */
  unarchived?: {files: number; oldestSeconds: number};
};

/** Some clients. What is absent stands for all. */
export type Party = {role?: string; database?: string; address?: string};

export type Sessions = Required<Party> & {count: number; newestSeconds: number};

export const barrierKinds = ['read-only', 'read-write', 'no-login', 'expired', 'limit'] as const;

/** What the catalogs say of a role, a database or both. `limit`: their connection limit is reached. `read-write` is an exception to `read-only`. */
export type Barrier = Party & {kind: (typeof barrierKinds)[number]};

export const messageKinds = [
  ...(['access', 'password', 'no-login', 'privilege', 'limit', 'full'] as const),
  ...(['read-only', 'sequence', 'lock-timeout', 'certificate', 'crash'] as const),
] as const;

/** A message of the log, with the clients that it names. */
export type LoggedMessage = Party & {
  kind: (typeof messageKinds)[number];
  text: string;
  agoSeconds: number;
  /** How often it came. */
  lastMinute: number;
  isOfSuperuser: boolean;
  /** The server has loaded its files again since. */
  isBeforeReload: boolean;
  /** The standby in whose log it stands, where it counts for the primary. */
  standby?: string;
};

export type Blocker = {kind: 'prepared'} | ({kind: 'session'} & Culprit);

/** Transaction IDs or multixacts, in the database that has used up most of them. */
export type Counter = {
  kind: 'transaction' | 'multixact';
  database: string;
  age: number;
  /** Until PostgreSQL refuses new ones. */
  left: number;
  /** Since the last checkpoint. */
  lately: {used: number; seconds: number};
  /** What has the oldest transaction ID that VACUUM must keep. `name`: a process number, the name of a transaction or of a slot. */
  holder?: {kind: 'session' | 'prepared' | 'slot'; name: string; database: string; age: number; session?: Culprit};
  vacuumFailure?: {error: string; table?: string};
};
