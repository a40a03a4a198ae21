import {current, type Sample} from '../sample.ts';
import type {SessionKind} from '../sessions/session.ts';
import type {SamplesByWaitClass, StatementClient, WaitClass} from './load-readings.ts';
import type {StatementUsage} from './load-totals.ts';

/** What a node has done in the last seconds, and how that compares with what is usual. An absent figure is not known. */
export type NodeLoad = {
  /** The busy sessions of the newest sample. */
  latest: SamplesByWaitClass;
  /** The mean number of busy sessions. */
  busy: number;
  usualBusy?: number | undefined;
  /** The commits of a second, over the same samples and usually. */
  commits?: number | undefined;
  usualCommits?: number | undefined;
  /** Since when a server that usually commits in most seconds has committed next to nothing, by the local clock. */
  stoppedSince?: number | undefined;
  /** The time that these samples cover. Absent in older recordings. */
  commitSeconds?: number;
  /** The roles of the clients that are usually connected. */
  usualRoles?: readonly string[] | undefined;
  /** The reads and writes of a second, now and usually. Absent in older recordings. */
  rates?: StatementRates | undefined;
  usualRates?: StatementRates | undefined;
  writeMs?: number | undefined;
  usualWriteMs?: number | undefined;
  cores?: number | undefined;
  /** The part of its TCP segments that are sent again or arrive out of order. */
  resentPart?: number | undefined;
  /** False if no database has pg_stat_statements. */
  hasCounters?: boolean | undefined;
  /** The statements with the most load first. */
  statements: readonly StatementLoad[];
  /** The texts of the writes that usually succeed, and do not now. */
  stopped?: readonly string[] | undefined;
  slowdown?: Slowdown | undefined;
  /** There are enough samples and counters to see a slowdown. */
  isComplete: boolean;
  /** The newest sample looks like a slowdown, or another pgaf has just seen one. */
  isSuspect: boolean;
  /** What has changed in the last minutes, oldest first. */
  changes: readonly SuspectChange[];
};

/** The statements of clients that succeed in a second, and the seconds over which they were counted. */
export type StatementRates = {reads: number; writes: number; seconds: number};

/** Quick statements have multiplied, and the commits have fallen. `key` names the statement that makes up most of them. */
export type StatementFlood = {key: string; commits: number; usualCommits: number};

/** How a statement differs from what is usual. `times` is the factor. */
export type StatementChange =
  | {kind: 'new'}
  | {kind: 'more-calls' | 'more-work' | 'more-wal'; times: number}
  /** It does the same work, and takes longer. */
  | {kind: 'waits'; times: number};

export type StatementLoad = StatementClient & {
  key: string;
  /** The statement without its values. */
  text: string;
  kind: SessionKind;
  writes: boolean;
  now: StatementUsage;
  usual?: StatementUsage | undefined;
  change?: StatementChange | undefined;
  /** The mean number of its sessions, by what they wait for. */
  waits: SamplesByWaitClass;
  /** The mean number of sessions that wait for a lock that it holds. */
  blocking: number;
  /** It is new, and so is its client. */
  isOfNewClient: boolean;
  /** It is one of the statements that make the slowdown. */
  isSlow: boolean;
  /** Its oldest session in the newest samples, the age of that transaction, and whether it is idle. */
  session?: {pid: number; seconds: number; isIdle: boolean} | undefined;
};

/** Statements that the application usually runs take much longer. `since` is a time of the local clock. */
export type Slowdown = {
  since: number;
  /** `packet`: the server sees no slow statement, and only lost packets show that clients wait. */
  of: 'write' | 'read' | 'packet';
  ms: number;
  usualMs?: number | undefined;
  /** No statement is slow, but each request needs many more of them. */
  flood?: StatementFlood | undefined;
  /** What they wait for most, also if that is only the queue behind the real wait. */
  wait: WaitClass;
  /** What the sessions at the front of the queues wait for. */
  rootWait: WaitClass;
  /** Most of these wait for their commit. */
  isOfCommit: boolean;
  /** The WAL of a second, now and usually. */
  walBytes: number;
  usualWalBytes?: number | undefined;
  /** The part of its TCP segments that are sent again or arrive out of order, and the part of the time in which the container has reached its CPU limit. */
  resentPart: number;
  throttledPart: number;
  /** Its own network loses the packets, and not only the line to pgaf or to one standby. */
  isLossy: boolean;
  /** How long the synchronous standbys need to receive WAL, and to have it on their disks. */
  writeLagSeconds: number;
  flushLagSeconds: number;
};

export type SlowTimes = Pick<Slowdown, 'of' | 'ms' | 'usualMs'>;

/** Something that may have begun a slowdown. `text` is the statement that did it, and `command` its first words. `at` is a time of the local clock. */
export type SuspectChange = {at: number; words: string; command?: string; text?: string};

/** A slow node answers late, so its load counts for longer than its other readings. */
const currentMs = 20_000;

/** The load of a host's node, if it is known now. */
export function loadOf(host: {load?: Sample<NodeLoad>} | undefined, now: number): NodeLoad | undefined {
  return host?.load !== undefined && now - host.load.at < currentMs ? current(host.load) : undefined;
}
