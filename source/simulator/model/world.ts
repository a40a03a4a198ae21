import type {FailoverPreset} from '../../cluster/analysis/failover/timeouts.ts';
import type {ReplicationState} from '../../cluster/replication-state.ts';
import type {PostgresReading} from '../../cluster/servers/postgres-reading.ts';
import type {ServerSession} from '../../cluster/sessions/session.ts';
import type {Container} from '../../cluster/snapshot.ts';
import type {DockerEvent, SimulationEvent} from '../engine/simulation-event.ts';
import type {MonitorAnswer, MonitorCall} from '../monitor-functions/answer.ts';
import type {EventRow, FormationRow, MonitorRow} from '../monitor-functions/tables.ts';
import type {SimulatedFiles} from './machines/files.ts';
import type {ServerCatalog} from './simulation.ts';
import type {GroundTruth} from './truth.ts';

/** The options for creating a world. The same options always produce the same simulation, to the millisecond. */
export type WorldOptions = {
  seed: number;
  /** The number of data nodes in each group; 3 by default. */
  nodesPerGroup?: number;
  /** The number of groups in the formation; 1 by default. Each further group has its own hosts. */
  groups?: number;
  /** The simulated time at the start, in milliseconds since 1970. */
  startAt: number;
  /** The transactions per second that the application writes; 25 by default. */
  transactionsPerSecond?: number;
  /** The monitor's `pgautofailover.*` settings, by name without the prefix. Values are in milliseconds or bytes. */
  settings?: Readonly<Record<string, number>>;
  /** The timeouts of a failover; 'standard' by default. `settings` overrides those of the monitor. */
  failover?: FailoverPreset;
  /** 'settled': the cluster has run for a day (the default). 'empty': hosts without containers, for a bootstrap. */
  begin?: 'settled' | 'empty';
  /** 'loopback' gives the hosts addresses that this machine can reach too, which a bootstrap needs. The default is 'private'. */
  addresses?: 'private' | 'loopback';
  /** The command of the data node containers in a settled cluster: `pg_autoctl run` (the default), or `pg_autoctl create postgres … --run`. */
  nodeCommand?: 'create' | 'run';
  /** The containers of a settled cluster start as root, and have PGDATA only in their command. */
  startAsRoot?: boolean;
};

/** A simulated cluster: hosts, containers, the monitor, the nodes, and an application that writes. It uses no sockets and no real clock. */
export type World = {
  now(): number;
  /** Advances the simulated time, and runs everything that becomes due, in order of time. */
  advance(milliseconds: number): void;
  /** Schedules a function after a simulated delay, in order with all other events. Returns a function that cancels it. */
  schedule(milliseconds: number, run: () => void): () => void;
  /** Calls the listener for every event from now on, in order. Returns a function that unsubscribes. */
  listen(listener: (happening: SimulationEvent) => void): () => void;
  /** Tells the sessions of the monitor that a pgaf has taken the lock. */
  announceLock(): void;
  hosts(): readonly HostView[];
  /** The filesystem of a host, without the files inside its containers. */
  files(host: string): SimulatedFiles;
  /** The host with this name; undefined when there is none. */
  host(name: string): HostView | undefined;
  /** The network path between two places, in both directions. A place is a host name, or `outside` for the console and the application. */
  path(from: string, to: string): Path;
  /** The containers of a host, sorted by name. Empty while the host is off. */
  containers(host: string): readonly ContainerView[];
  /** The container events that Docker on a host has kept since it started, oldest first. The limit is 256 events across all hosts. */
  dockerEvents(host: string): readonly DockerEvent[];
  /** The lines a container has written, oldest first (the last 2,000). */
  lines(host: string, container: string): readonly {at: number; text: string}[];
  monitor: MonitorView;
  /** The state of PostgreSQL as psql inside the container sees it, or psql's error text. */
  postgres(host: string, container: string): {ok: true; value: PostgresView} | {ok: false; error: string};
  /** The state of a data node's pg_autoctl, from its files and `pg_autoctl status`; undefined when the container is not a data node. */
  keeper(host: string, container: string): KeeperView | undefined;
  docker: DockerCommands;
  supervisor: Supervisor;
  faults: FaultInjector;
  truth(): GroundTruth;
};

/** The name of the network location of the console and the application. */
export const outside = 'outside';

export type HostView = {
  name: string;
  address: string;
  powered: boolean;
  bootedAt: number;
  frozen: {sshd: boolean; dockerd: boolean};
  /** The extra round-trip time in milliseconds from the fault `slow`. */
  delay: number;
  clockSkew: number;
  /** For how long the application's writes have kept all cores busy since the boot. */
  busyMs: number;
  disk: {totalBytes: number; usedBytes: number};
};

/** `open`: packets pass. `unreachable`: the machine is off, so a connection fails after 3 s. `lost`: packets are dropped without an error. */
type Path = {state: 'open' | 'unreachable' | 'lost'; roundTripMs: number};

export type ContainerView = Container & {
  host: string;
  role: 'node' | 'monitor';
  /** The port on which the container's PostgreSQL listens, at the host's address. */
  port: number;
  restartPolicy: 'no' | 'always' | 'unless-stopped';
  /** The process ID on the host; 0 while the container does not run. */
  pid: number;
  command: readonly string[];
  environment: readonly string[];
  labels: Readonly<Record<string, string>>;
  /** The name of the container's data volume. */
  volume: string;
  startsAsRoot: boolean;
  /** Whether the container's /tmp is a tmpfs. */
  tmpfs: boolean;
};

type MonitorView = {
  host: string;
  container: string;
  port: number;
  version: string;
  /** Whether PostgreSQL of the monitor accepts connections. */
  answers(): boolean;
  /** Whether PostgreSQL of the monitor has crashed and is still recovering. It then refuses sessions with a message of its own. */
  recovers(): boolean;
  startedAt(): number;
  nodes(formation?: string): readonly MonitorRow[];
  formations(): readonly FormationRow[];
  /** Events with an id above `after`, oldest first. */
  events(after: number): readonly EventRow[];
  lastEventId(): number;
  /** A counter that changes whenever the monitor's PostgreSQL starts or crashes. All earlier sessions have then ended. */
  life(): number;
  /** Calls `pgautofailover.synchronous_standby_names()`. Returns undefined if the call has crashed the monitor's PostgreSQL. */
  synchronousStandbyNames(formation: string, group: number): string | undefined;
  /** The `pgautofailover.*` settings, by name without the prefix. Values are in milliseconds or bytes. */
  settings(): Readonly<Record<string, number>>;
  /** Changes a `pgautofailover.*` setting, like ALTER SYSTEM SET followed by a reload. */
  set(name: string, value: number): void;
  /** Calls a function of the monitor. */
  call(call: MonitorCall): MonitorAnswer;
};

export type PostgresView = PostgresReading & {
  /** The times without the application's index, as numbers of transactions. */
  withoutIndex: readonly {from: number; to?: number}[];
  /** Whether PostgreSQL runs but does not answer. */
  hangs: boolean;
  port: number;
  /** The sessions of the server's clients. */
  sessions: readonly ServerSession[];
  /** The roles and databases that SQL statements have created. */
  catalog: ServerCatalog;
};

export type KeeperView = {
  nodeId: number | undefined;
  /** The system identifier of the container's data; undefined when the data directory is empty. */
  systemIdentifier: string | undefined;
  nodeName: string;
  formation: string;
  group: number;
  currentRole: ReplicationState;
  assignedRole: ReplicationState;
  running: boolean;
  lsn: number;
};

/** pg_autoctl's supervisor in a data node's container. */
export type Supervisor = {
  /** Restarts the service that runs PostgreSQL, and calls `restarted` with the new pid. Returns the old pid; undefined if it is not running. */
  restartPostgres(host: string, container: string, restarted: (pid: number) => void): number | undefined;
  /** Makes pg_autoctl's services and PostgreSQL reload their configuration. */
  reload(host: string, container: string): void;
};

/** The Docker operations on a simulated host. Each returns undefined on success, or else the error text that docker prints. */
export type DockerCommands = {
  start(host: string, container: string): string | undefined;
  /** Stops a container with SIGTERM. It takes no simulated time unless PostgreSQL needs longer to shut down. */
  stop(host: string, container: string): string | undefined;
  restart(host: string, container: string): string | undefined;
  updateRestartPolicy(host: string, container: string, policy: ContainerView['restartPolicy']): string | undefined;
  /** Creates and starts a container, as `compose up -d` does. An existing one is started. */
  create(host: string, container: NewContainer): string | undefined;
  /** Empties the data directory of a stopped container, like `find $PGDATA -mindepth 1 -delete`. */
  emptyData(host: string, container: string): string | undefined;
  /** Runs `pg_autoctl create postgres` on the files of a stopped container. `ended` gets the exit status, at once or later. */
  createAgain(host: string, container: string, ended: (status: number) => void): string | undefined;
  /** Removes a container like `docker rm --force`. With `volumes`, also deletes its data. */
  remove(host: string, container: string, volumes: boolean): string | undefined;
};

export type NewContainer = {
  name: string;
  image?: string;
  port: number;
  restartPolicy?: ContainerView['restartPolicy'];
  /** Whether the container's /tmp is a tmpfs; true by default. */
  tmpfs?: boolean;
  labels?: Readonly<Record<string, string>>;
  volume?: string;
  environment?: readonly string[];
  /** The container's process starts as root, and only its command names PGDATA. */
  startsAsRoot?: boolean;
  /** The container's entrypoint, if that is not pg_autoctl itself. */
  entrypoint?: readonly string[];
  /** A node's `command`: `create` registers the node if it has no state file (pg_autoctl create … --run), and `run` needs that file. */
  role:
    | {kind: 'monitor'}
    | {kind: 'node'; nodeName: string; formation?: string; group?: number; command: 'create' | 'run'};
};

/** The faults that the simulator can inject: those of the test lab under the same names, and some more. An unknown host or container throws. */
export type FaultInjector = {
  powerOff(host: string): void;
  powerOn(host: string): void;
  /** Drops all packets of a host, or only the packets between two hosts. */
  partition(host: string, other?: string): void;
  /** Ends the given network partition, or all partitions when no host is given. */
  heal(host?: string, other?: string): void;
  freeze(host: string, daemon: 'sshd' | 'dockerd'): void;
  thaw(host?: string): void;
  /** Kills a container. It stays down until `start` is called. */
  kill(container: string): void;
  stop(container: string): void;
  start(container: string): void;
  /** Kills pg_autoctl while its container and PostgreSQL keep running. `start` on the container repairs this. */
  killKeeper(container: string): void;
  /** Recreates a container with the same settings and its old volume, like `docker compose up -d --force-recreate`. */
  recreate(container: string): void;
  /** Makes a node's PostgreSQL accept connections but answer nothing, until the fault is ended or PostgreSQL is restarted. */
  hang(node: string, hangs: boolean): void;
  /** Creates or drops an unused replication slot in a container. The slot belongs to no node. */
  slot(container: string, name: string, exists: boolean): void;
  /** Makes a client leave a transaction open, so that writes queue behind its lock. With `isOpen` false, the client ends it. */
  forget(container: string, isOpen: boolean): void;
  /** Drops the index that the application's writes need, or creates it again. */
  dropIndex(container: string, isDropped: boolean): void;
  /** Terminates a session, like pg_terminate_backend(). */
  endSession(container: string, pid: number): void;
  /** Puts /tmp of a container on the disk, as a Compose file without `tmpfs` does. A pidfile then survives a power cut. */
  withoutTmpfs(container: string): void;
  slow(host: string, milliseconds: number): void;
  /** Sets the transactions per second that the application writes. 0 stops the writes. `moreClients` adds idle sessions on each primary. */
  load(transactionsPerSecond: number, moreClients?: number): void;
  /** Limits the bytes a second that a standby receives, or with `replay` that it replays. undefined removes the limit. */
  lag(node: string, bytesPerSecond: number | undefined, what?: 'receive' | 'replay'): void;
  /** `fillDisk` fills a host's disk to a fraction from 0 to 1. `growDisk` fills it at a rate in bytes per second until it is full. */
  fillDisk(host: string, part: number): void;
  growDisk(host: string, bytesPerSecond: number): void;
  skewClock(host: string, milliseconds: number): void;
  /** Makes the monitor's health checks fail and succeed in turn, node after node, at this many results a second. 0 stops it. */
  flapHealth(verdictsPerSecond: number): void;
  /** Ends every fault: powers the hosts on, starts the containers, and frees the disks. */
  repair(): void;
};
