import type {ChartHistory} from '../cluster/charts/history.ts';
import type {ClusterTime} from '../cluster/cluster-clock.ts';
import type {LocalBackups} from '../cluster/readings/backups/backup-readings.ts';
import type {AlertingSetup, Snapshot} from '../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import type {LoginMemory} from '../monitor/connection/login-memory.ts';
import type {LockAttempt} from '../monitor/hold-lock.ts';
import type {Outcome} from '../outcome/outcome.ts';
import type {PlaybackOverview} from '../recording/player.ts';
import type {AdapterClock} from '../scheduling/back-off.ts';
import type {PollRound} from '../scheduling/poll-schedule.ts';
import type {ConcurrencyLimiter} from '../scheduling/slots.ts';
import type {SshPrompter} from '../ssh/ask.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import type {SessionsRequest} from './host/watch-host-sessions.ts';

/** All pollers of one cluster, and the snapshot that they keep up to date. */
export type Collector = {
  /** When it began to connect. Absent in a replay. */
  startedAt?: number;
  snapshot(): Snapshot;
  host(name: string): HostConnection | undefined;
  /**
   * Calls the listener after every change. `urgent` is true if the monitor sent news, or if something on a host has failed or works again. Changes
   * within one turn of the event loop cause one call, but news from the monitor is delivered at once.
   */
  subscribe(listener: (urgent: boolean) => void): () => void;
  /** Resolves when every source has answered or failed once, when the snapshot `isEnough`, or when the deadline is over. */
  settled(deadlineMs: number, isEnough?: (snapshot: Snapshot) => boolean): Promise<void>;
  /** Resolves when all sources have answered, and each node's container has reported which node it is. pgaf changes nothing before that. */
  identified(deadlineMs: number): Promise<void>;
  /**
   * Takes the hosts of a changed configuration into the one that it was started with, and resolves when they are read. Unchanged hosts keep their
   * connections. Absent in a replay.
   */
  follow?(changed: ClusterConfiguration): Promise<void>;
  /** Retries now the connections that are waiting for their back-off. `asking` includes those that would ask the user again. */
  retryNow(asking: boolean): void;
  /** Reads the monitor, the containers and the backups at once. */
  refresh(): void;
  /** Resolves when the setup of every container has been read again, or has failed. A replayed recording does not have this method. */
  readSetup?(): Promise<unknown>;
  /** Reads the sizes of the tables of a host's node into the snapshot. A replayed recording does not have this method. */
  readSizes?(host: string): void;
  /** Resolves after a pause, when the nodes have been read again. A replayed recording does not have this method. */
  lookAgain?(pauseMs: number): Promise<void>;
  /** Samples the nodes that may be slow, until that is decided. It takes about five seconds, and no time if none looks slow. */
  measureLoad?(): Promise<void>;
  /** Counts the work of a primary with clients, which takes about a second. It begins while the first look is under way, and `looked` is its end. */
  measureRates?(looked: Promise<void>): Promise<void>;
  /** Tries the cluster's ports between the VMs, which takes 4 s if one is closed. Only a collector with `once` needs this call. */
  tryPorts?(): Promise<void>;
  /** Measures the load of every VM, which takes half a second. Only a collector with `once` needs this call. */
  readMachines?(): Promise<unknown>;
  /** Access to the sessions of the servers. Absent in a replayed recording. */
  sessions?: {
    /** Chooses which sessions the snapshot contains from now on. */
    want(wanted: SessionsRequest): void;
    /** Resolves when the wanted sessions of a host's node, or of all nodes, have been read again. */
    read(host?: string): Promise<unknown>;
    /** Runs a statement in the psql that is open in a host's node. */
    ask(host: string, statement: string): Promise<Outcome<readonly string[]>>;
  };
  /** Sets the snapshot's read-only flag, which decides whether this console may change the cluster. */
  setReadOnly(readOnly: boolean): void;
  /**
   * Keeps other consoles from acting on this formation until the lock is released or this program ends. Those consoles see the operator's name.
   * `pgaf serve` names `work` in its message. `onTaken` is called if somebody else has taken the lock while the monitor was unreachable.
   */
  lock(operator: string, work?: string, onTaken?: (by: string) => void): Promise<LockAttempt>;
  /** Only in a replayed recording: an overview of the whole recording. */
  timeline?(): PlaybackOverview;
  /** Only in a replayed recording that has charts: those up to the moment that is shown. */
  curves?(): ChartHistory | undefined;
  close(): Promise<void>;
};

/** What a task needs to follow the cluster. */
export type ClusterReadings = Pick<Collector, 'snapshot' | 'subscribe'>;

export type CollectorEnvironment = AdapterClock & {
  ask: SshPrompter;
  readOnly: boolean;
  /** Returns the simulated time of an embedded cluster. */
  time?: () => ClusterTime | undefined;
  /** The newest backup that this machine has of the cluster. */
  lastBackup?(doubt: (sentence: string) => void): Promise<{at?: number; local?: LocalBackups} | undefined>;
  /** Who gets the messages about the cluster now. It matters only to a program that keeps watching a real cluster. */
  alerting?: () => Promise<AlertingSetup>;
  /** The slots that limit concurrent SSH handshakes, shared with the other clusters that are being connected. */
  turns?: ConcurrencyLimiter;
  /** If this function is given, the snapshot has `lockedBy`. It returns whether the lock's holder is likely to change now, even without an event. */
  wantsHolder?: () => boolean;
  lastLogin?: LoginMemory;
  round?: PollRound;
  /** Read every source only once. No source then waits for the monitor, and as little as possible runs on the hosts. */
  once?: boolean;
};
