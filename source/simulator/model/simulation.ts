import type {NodeTimeouts} from '../../cluster/analysis/failover/timeouts.ts';
import type {ReplicationState} from '../../cluster/replication-state.ts';
import type {Container} from '../../cluster/snapshot.ts';
import type {Engine, ScheduledCall} from '../engine/engine.ts';
import type {MonitorDatabase} from '../monitor-functions/database.ts';
import type {SimulatedFiles} from './machines/files.ts';

/** The current state that all modules of the simulation share: the hosts, the monitor's database and the nodes. */
export type Simulation = {
  engine: Engine;
  hosts: Map<string, SimulatedHost>;
  /** The network partitions: `vm1` drops all packets of that host, and `vm1 vm3` drops those between the two. */
  partitions: Set<string>;
  monitor: SimulatedMonitor;
  groups: ReplicationGroup[];
  nodes: DataNode[];
  nodeTimeouts: NodeTimeouts;
  transactionsPerSecond: number;
  /** The idle sessions on each primary, beside the application's usual pool. */
  moreClients: number;
  /** The groups that may have changed since the last scheduled call. */
  touched: Set<ReplicationGroup>;
  /** The last process id that was assigned on any host. */
  lastPid: number;
};

export type SimulatedHost = {
  name: string;
  address: string;
  /** Whether the host is running. It is false during the boot too. */
  powered: boolean;
  bootedAt: number;
  booting: ScheduledCall | undefined;
  frozen: {sshd: boolean; dockerd: boolean};
  delay: number;
  clockSkew: number;
  /** For how long the application's writes have kept all cores busy since the boot. */
  busyMs: number;
  disk: {totalBytes: number; usedBytes: number; growth: number; at: number};
  files: SimulatedFiles;
  containers: Map<string, ContainerState>;
  /** The data that removed containers left on their volumes, by name. */
  volumes: Map<string, Pick<DataNode, 'state' | 'postgres'>>;
};

export type ContainerState = {
  id: string;
  name: string;
  image: string;
  host: SimulatedHost;
  role: 'node' | 'monitor';
  port: number;
  state: Container['state'];
  exitCode: number;
  restarts: number;
  startedAt: number | undefined;
  finishedAt: number | undefined;
  restartPolicy: 'no' | 'always' | 'unless-stopped';
  /** /tmp of the container is in memory. Otherwise it is on the disk, and survives a restart. */
  tmpfs: boolean;
  /** The container exited at its last start because of an old pidfile. */
  heldByPidfile: boolean;
  /** Whether a user stopped the container. The restart policy `unless-stopped` then does not start it again. */
  stoppedByHand: boolean;
  pid: number;
  /** Changes whenever the container starts or stops. Work that was scheduled under an earlier value is skipped. */
  life: number;
  backOff: number;
  lines: {at: number; text: string}[];
  command: readonly string[];
  environment: readonly string[];
  labels: Readonly<Record<string, string>>;
  /** The name of the container's data volume. */
  volume: string;
  startsAsRoot: boolean;
};

export type SimulatedMonitor = {
  database: MonitorDatabase;
  container: ContainerState | undefined;
  host: SimulatedHost;
  name: string;
  port: number;
  answers: boolean;
  /** PostgreSQL has crashed, and accepts no sessions until it has replayed its WAL. */
  recovers: boolean;
  /** Changes whenever the monitor's PostgreSQL starts or crashes. That ends all earlier sessions and health checks. */
  life: number;
  /** The scheduled next round of health checks. */
  round: ScheduledCall | undefined;
  /** Set while a fault makes the health checks fail and succeed in turn. */
  flapping: {verdictsPerSecond: number; next: ScheduledCall} | undefined;
};

export type DataNode = {
  name: string;
  formation: string;
  group: ReplicationGroup;
  host: SimulatedHost;
  port: number;
  container: ContainerState;
  command: 'create' | 'run';
  /** The state file of the node's pg_autoctl; undefined until the node has registered. */
  state: KeeperFile | undefined;
  keeper: Keeper;
  postgres: SimulatedPostgres;
  fault: {receive: number | undefined; replay: number | undefined};
};

export type KeeperFile = {
  nodeId: number;
  role: ReplicationState;
  assigned: ReplicationState;
  lastMonitorContact: number;
  /** When the keeper last saw a standby connected; 0 means never. The keeper notes this only while the monitor is unreachable. */
  lastSecondaryContact: number;
};

type Keeper = {
  running: boolean;
  pid: number;
  /** The scheduled next round of the keeper's loop. */
  next: ScheduledCall | undefined;
  /** True during a transition, in which the keeper does not report to the monitor. */
  busy: boolean;
  firstRound: boolean;
  couldContact: boolean;
  /** The number of consecutive failed starts of PostgreSQL. */
  failedStarts: number;
  /** The keeper's last error, so that it is not logged again every second. */
  complaint: string;
};

/** A branch of the WAL history: a PostgreSQL timeline, and the point where it forked from its parent. */
export type TimelineBranch = {
  id: number;
  timeline: number;
  parent: TimelineBranch | undefined;
  /** The LSN at which this branch forked from its parent. */
  fork: number;
  /** The number of transactions in the WAL history up to the fork. */
  forkTransactions: number;
  /** WAL without transactions (checkpoints, the end of recovery). Each gap has its end LSN, its size, and the total size of all gaps so far. */
  gaps: {end: number; bytes: number; total: number}[];
  /** The highest LSN up to which commits were acknowledged. */
  acknowledged: number;
};

export type SimulatedPostgres = {
  running: boolean;
  /** Whether PostgreSQL hangs: it accepts connections, but answers nothing. */
  hangs: boolean;
  startedAt: number;
  /** Whether the file standby.signal exists. */
  standby: boolean;
  /** The setting default_transaction_read_only. */
  readOnly: boolean;
  /** The setting synchronous_standby_names. The next two fields are the number of standbys and the node ids that it names. */
  standbyNames: string;
  required: number;
  synchronous: ReadonlySet<number>;
  branch: TimelineBranch;
  /** The LSN up to which a primary has written WAL, or a standby has received it. */
  lsn: number;
  replayed: number;
  /** The id of the node that this standby follows (primary_conninfo). */
  upstream: number | undefined;
  stream: Stream | undefined;
  /** A dead replication connection that the upstream still lists in pg_stat_replication. */
  ghost: Stream | undefined;
  retry: ScheduledCall | undefined;
  /** When this standby last lost its replication connection. */
  lostStreamAt: number;
  /** Whether the server stopped without a shutdown checkpoint. */
  crashed: boolean;
  /** The number of commits that wait for a synchronous standby. */
  waiting: number;
  systemIdentifier: string;
  /** The time of the last commit that the server has written or replayed. */
  lastCommitAt: number;
  promotedAt?: number;
  hasData: boolean;
  /** Replication slots that belong to no node, by name, with the LSN from which they keep WAL. They do not move in a failover. */
  otherSlots: Map<string, number>;
  /** The time at which a client began a transaction that it has left open. */
  forgottenAt: number | undefined;
  /** The times without the application's index, as numbers of transactions. The last one has no end while the index is missing. */
  withoutIndex: readonly {from: number; to?: number}[];
  endedSessions: Set<number>;
};

/** A standby's connection to its upstream. */
type Stream = {
  from: DataNode;
  since: number;
  /** The time since which no packet has arrived; undefined while the stream works. */
  stalledAt: number | undefined;
  /** The upstream has closed the connection (wal_sender_timeout), but the standby does not know that yet. */
  dropped: boolean;
  catchingUp: boolean;
};

/** The roles and databases that SQL statements have created in a group, in addition to the built-in ones. */
export type ServerCatalog = {
  /** The parameter with pgaf's note. */
  note?: string | undefined;
  silence?: string | undefined;
  roles: Set<string>;
  /** The owner of each database. */
  databases: Map<string, string>;
};

export type ReplicationGroup = {
  formation: string;
  number: number;
  nodes: DataNode[];
  settledAt: number;
  branches: TimelineBranch[];
  /** The surviving WAL history, which is that of the latest promotion. */
  main: TimelineBranch;
  /** The node that the application is connected to. */
  writesTo: DataNode | undefined;
  catalog: ServerCatalog;
  acknowledged: number;
  lostSettled: number;
  writesPossible: boolean;
  since: number;
  millisecondsWithoutWrites: number;
  countedAt: number;
};

/** Returns a process id that was not used before. */
export function nextPid(simulation: Simulation): number {
  simulation.lastPid += 1;
  return simulation.lastPid;
}

/** The bytes in use on a host's disk now, including the growth since the last change. */
export function diskUsed(simulation: Simulation, host: SimulatedHost): number {
  const {usedBytes, growth, at, totalBytes} = host.disk;
  return Math.min(totalBytes, usedBytes + ((simulation.engine.now() - at) / 1000) * growth);
}

export function isDiskFull(simulation: Simulation, host: SimulatedHost): boolean {
  return diskUsed(simulation, host) >= host.disk.totalBytes;
}
