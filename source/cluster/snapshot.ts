import type {ClosedAddress, LoginAttempt, NewSession, ProbeFailure} from './application/attempts.ts';
import type {ClientSelector} from './application/clients-reading.ts';
import type {ClusterTime} from './cluster-clock.ts';
import type {NodeLoad} from './load/node-load.ts';
import type {ArchiveBackups, LocalBackups} from './readings/backups/backup-readings.ts';
import type {ContainerChecks} from './readings/containers/container-checks.ts';
import type {CopyFailure} from './readings/containers/copy-failure.ts';
import type {KeeperInspection} from './readings/containers/keeper-inspection.ts';
import type {RouterReading, RouterRefusal, RouterTraffic} from './readings/containers/router-reading.ts';
import type {WatcherReading} from './readings/containers/watcher-reading.ts';
import type {TableSizes} from './readings/disk/table-sizes.ts';
import type {ClosedPort} from './readings/machine/closed-port.ts';
import type {MachineReading} from './readings/machine/machine-reading.ts';
import type {NodeProbes} from './readings/machine/node-probes.ts';
import type {ResourceConsumer} from './readings/machine/resource-consumers.ts';
import type {UpgradeNote} from './readings/notes/upgrade-note.ts';
import type {WorkNote} from './readings/notes/work-note.ts';
import type {ObjectInspection} from './readings/postgres/object-inspection.ts';
import type {InfrequentReading} from './readings/postgres/server-readings.ts';
import type {LateAnswer} from './readings/timing/delays.ts';
import type {Sample} from './sample.ts';
import type {ClusterEvent, MonitorMessage, MonitorReading} from './servers/monitor-reading.ts';
import type {PostgresReading} from './servers/postgres-reading.ts';
import type {SessionsReading} from './sessions/session.ts';
import type {SetupReading} from './setup/setup-reading.ts';

/** Everything that pgaf knows about a cluster at one moment. It is immutable. The screens read it, and `assess` turns it into a verdict. */
export type Snapshot = {
  cluster: ClusterIdentity;
  hosts: readonly HostSnapshot[];
  monitor: Sample<MonitorReading> | undefined;
  /** The monitor's events, newest last. The console limits their number. */
  events: readonly ClusterEvent[];
  /** The monitor's messages from its `log` channel and from NOTICEs, newest last. Some reasons for its decisions appear nowhere else. */
  monitorMessages: readonly MonitorMessage[];
  /** Why the monitor cannot connect to nodes that report to it. pgaf tests these connections only while such a node exists. */
  refusals?: readonly HealthCheckError[];
  /** When the newest backup on this machine or on a watcher was taken, in milliseconds since 1970. null if there is none. Absent if pgaf has not checked. */
  newestBackup?: number | null;
  /** Details of the backups on this machine and the watchers. Present only if there is a backup. */
  localBackups?: LocalBackups | undefined;
  /** One sentence for each backup on this machine that cannot be read, or has a date in the future. */
  backupDoubts?: readonly string[];
  /** The backups in the WAL archive. Read only while the primary archives its WAL, and only if pgaf also checks for local backups. */
  archiveBackups?: Sample<ArchiveBackups> | undefined;
  /** The configuration has no receiver for messages about incidents. */
  hasNoReceiver?: true | undefined;
  /** The receivers that the messages of `pgaf serve` on this machine do not reach. */
  failingReceivers?: readonly FailingReceiver[] | undefined;
  /** The kinds of the configured receivers, and whether a `pgaf serve` on this machine sends to them. Only a console reads this. */
  alerts?: {receivers: readonly string[]; isServed: boolean} | undefined;
  /** The operator whose pgaf acts on the cluster now, on any machine. Only `pgaf serve` reads it. */
  lockedBy?: string | undefined;
  /** The work of that operator, such as `Cold stop`. Older versions of pgaf do not name it. */
  lockedFor?: string | undefined;
  /** The result of pgaf's last login at the application's address, if the configuration has such an address. */
  login?: Sample<LoginAttempt>;
  /** The addresses that this machine no longer reaches. null until pgaf has tried them, and absent if it tries none. */
  closedAddresses?: readonly ClosedAddress[] | null;
  /** The ports of the cluster that a firewall closes between its VMs. Absent if pgaf has found none. */
  closedPorts?: readonly ClosedPort[] | undefined;
  /** The failure of the console's write probe (`:probe`). Present only while the probe fails. */
  probe?: ProbeFailure;
  /** The clock of a simulated cluster. Absent on a real cluster, which uses the local clock. */
  time?: ClusterTime;
};

/** `why` is a sentence that names the receiver too. */
export type FailingReceiver = {name: string; why: string};

/** Who gets the messages about a cluster. */
export type AlertingSetup = Pick<Snapshot, 'hasNoReceiver' | 'failingReceivers' | 'alerts'>;

/** The error that a connection from the monitor to a node gets. `at` is a time of the local clock. */
export type HealthCheckError = {nodeId: number; at: number; text: string};

export type ClusterIdentity = {
  name: string;
  environment: string | undefined;
  formation: string;
  readOnly: boolean;
  /** The role and the database that a bootstrap creates for the application. */
  application?: ClientSelector;
  /** The configuration has the address of the application. */
  logsIn?: true;
  /** The configuration has a serial, which it got from a running cluster. */
  hasExisted?: true;
  /** The configuration has a WAL archive. */
  hasArchive?: true;
};

export type HostSnapshot = {
  name: string;
  address: string;
  /** The command that runs Docker on this host, such as `sudo docker`. Absent for plain `docker`. */
  docker?: readonly string[];
  /** The first host of the configuration that is the same VM. Absent if that is this host. */
  sameMachineAs?: string;
  /** The configuration has a candidate priority for its node. */
  hasChosenPriority?: true;
  /** pgaf itself runs on this VM. */
  runsThisProgram?: true;
  /** The configured containers of this host. */
  node: {container: string; port: number} | undefined;
  monitor: {container: string; port: number} | undefined;
  router?: {container: string; port: number; readPort: number; pool?: {port: number; size: number} | undefined};
  /** The nodes to which the host's router sends connections. Absent until the router's container runs. */
  routing?: Sample<RouterReading> | undefined;
  /** The nodes that refuse a new login of the host's router. */
  routerRefusals?: Sample<readonly RouterRefusal[]> | undefined;
  /** The clients of the host's router, and the errors of its pool. */
  routerTraffic?: Sample<RouterTraffic> | undefined;
  /** The container of the host's watcher, and what that watcher says. */
  watcher?: string;
  watching?: Sample<WatcherReading> | undefined;
  /** The answers of the last minutes that came late, oldest first. */
  delays?: readonly LateAnswer[];
  /** The SSH connection to the host. Undefined while the first attempt is still under way. */
  link: Sample<HostLink> | undefined;
  containers: Sample<readonly Container[]> | undefined;
  /** Which node the configured container is, according to the files in it. Absent until pgaf has read those files. */
  identity?: Sample<NodeIdentity>;
  /** The answer of psql inside the configured node's container. */
  postgres: Sample<PostgresReading> | undefined;
  /** The catalog reading, which the node's psql session makes every few seconds. */
  seldom?: Sample<InfrequentReading>;
  /** Whether a new session can start on the node. pgaf tries that only on a primary. */
  newSession?: Sample<NewSession>;
  /** The sessions of the configured node, and of the monitor. pgaf reads them only while the user views them. */
  nodeSessions?: Sample<SessionsReading> | undefined;
  monitorSessions?: Sample<SessionsReading> | undefined;
  /** How the configured node, and the monitor, are set up. Read after a change, and before an action. */
  nodeSetup?: Sample<SetupReading>;
  monitorSetup?: Sample<SetupReading> | undefined;
  /** The disks below the configured node, and below the monitor, as their containers see them. */
  nodeDisk: Sample<DiskReading> | undefined;
  monitorDisk: Sample<DiskReading> | undefined;
  /** The sizes of the node's databases and tables. Read only when the user looks, or when its disk is nearly full. */
  tableSizes?: Sample<TableSizes>;
  /** The CPU and the memory of the whole VM. Absent until pgaf has read them. */
  machine?: Sample<MachineReading>;
  boot?: Sample<BootReading>;
  /** What the node has done in the last seconds. Absent in older recordings. */
  load?: Sample<NodeLoad>;
  /** Who takes the resources of the machine. pgaf asks only while one is scarce. */
  takers?: Sample<readonly ResourceConsumer[]>;
  /** The host's note of an upgrade, or null if it has none. Read only where pgaf may have created the containers. */
  upgrade?: Sample<UpgradeNote | null>;
  /** The same for the last bootstrap or change. */
  work?: Sample<WorkNote | null>;
  /** The last errors in PostgreSQL's own log. pgaf reads them only while the server is down, or is a standby that receives no WAL. */
  serverErrors?: Sample<readonly string[]> | undefined;
  /** The last look at an object that an error or a slow statement has named. */
  objectLook?: Sample<ObjectInspection> | undefined;
  keeperLook?: Sample<KeeperInspection> | undefined;
  /** Present only while a node of its group is unwell. */
  probes?: Sample<NodeProbes> | undefined;
};

/** Which node a container is, according to the keeper's state file and PostgreSQL's control file. */
export type NodeIdentity = {
  /** The monitor's id for the node. Undefined if the keeper has no state file, as before the node has registered. */
  nodeId: number | undefined;
  systemIdentifier: string | undefined;
  /** The role of the container's PostgreSQL at the time when the identity was read. */
  role: 'primary' | 'standby' | 'stopped';
  /** The node's name in the keeper's configuration. Some versions leave it out if nobody has named the node. */
  name?: string;
};

/** The last boot of a VM. `id` differs for each boot, and `at` is by the VM's clock, like the start of its Docker, `dockerAt`. */
export type BootReading = {id: string; at: number; needsReboot: boolean; dockerAt?: number};

export type HostLink = {
  connectedAt: number;
  roundTripMs: number | undefined;
  /** Notes for the user about the connection, one sentence each. Absent if there are none. */
  remarks?: readonly string[];
};

/** A container as `docker ps -a` and `docker inspect` show it. Times are milliseconds since 1970 by that host's clock. */
export type Container = {
  id: string;
  name: string;
  image: string;
  state: 'created' | 'running' | 'paused' | 'restarting' | 'removing' | 'exited' | 'dead';
  exitCode: number | undefined;
  restarts: number;
  startedAt: number | undefined;
  finishedAt: number | undefined;
  outOfMemory: boolean;
  health: 'starting' | 'healthy' | 'unhealthy' | undefined;
  /** Docker's restart policy: `no`, `always`, `unless-stopped` or `on-failure`. */
  restartPolicy?: string;
  /** Docker removes it at its end, as it does with those in which pgaf checks a host. */
  isTemporary?: true;
  /** The CPU quota, in cores. */
  cpuLimit?: number;
  making?: ContainerDefinition;
  /** The user and PGDATA that `docker exec` needs for psql and pg_autoctl in this container. Absent if it needs neither. */
  owner?: {user: string | undefined; pgdata: string | undefined};
  /** The published ports: each port in the container, with the port of the host that leads to it. */
  ports?: readonly {inside: number; outside: number}[];
  /** The folders in the container that survive its removal: volumes and bind mounts. */
  mounts?: readonly string[];
  /** How Compose created the container: the command with its project and files, the working directory, and the service. */
  compose?: {command: string; directory: string; service: string};
  /** The old pidfile of pg_autoctl that makes the container exit at every start (R36). */
  stalePidfile?: string;
  /** The last errors in the container's log, if pg_autoctl has exited with an error. */
  lastWords?: readonly string[];
  /** The failed pg_basebackup in the same part of its log. */
  copyFailure?: CopyFailure;
};

/** How a container was created, as far as pgaf needs that to create its node again. */
export type ContainerDefinition = {
  /** What the container runs: `pg_autoctl create postgres … --run`, `pg_autoctl run`, or a script of its own. */
  command: 'create' | 'run' | 'other';
  /** The value of PGDATA in the container. */
  dataDirectory: string | undefined;
  /** The container's network, in the form that `docker run --network` accepts. */
  network: string;
  /** The user that the container runs as. Absent for root, or if the user is not known. */
  user?: string;
};

/** The results of `df` and `du` in a container, in bytes, and other facts that change slowly. */
export type DiskReading = ContainerChecks & {
  /** pgaf had a copy of its own under way on the host, at some time since the reading before. */
  ownCopy?: 'temporary' | 'backup';
  /** The filesystem of PGDATA, and the filesystem of pg_wal if that is a different one. */
  filesystems: readonly Filesystem[];
  walBytes: number | undefined;
  /** The size of the log folder in PGDATA. */
  logBytes: number | undefined;
  /** Names of copies that pg_basebackup left in the backup folder beside PGDATA. */
  leftovers: readonly string[];
};

export type Filesystem = {
  holds: 'data' | 'WAL';
  device: string;
  mount: string;
  totalBytes: number;
  usedBytes: number;
  /** The free space, without the part that is reserved for root. */
  freeBytes: number;
  /** It is mounted read-only, or the kernel has made it so after an error. */
  isReadOnly?: true;
  /** The total and the free number of inodes. Absent if the filesystem has no such limit. */
  inodes?: {total: number; free: number};
  /** The readings of the last minutes since space was last freed, oldest first, including this one. `at` is a time of the local clock. */
  trend?: readonly {at: number; freeBytes: number}[];
};
