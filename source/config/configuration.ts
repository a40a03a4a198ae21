import type {Problem} from '../cluster/problem.ts';
import type {HostSettings} from '../ssh/host-settings.ts';
import type {Address, Receiver} from './receivers.ts';
import type {RouterPorts, RouterSettings} from './router-settings.ts';
import type {FailoverChoice} from './schema/failover-schema.ts';

/** What the configuration file says, with the SSH settings of every host resolved through ssh_config. */
export type Configuration = {
  /** The file it was read from, absolute. */
  file: string;
  clusters: readonly ClusterConfiguration[];
  console: ConsoleSettings;
  /** `pgaf serve` calls this address while its watch works. */
  heartbeat?: Address;
  /** Where `pgaf serve` answers HTTP, as it is written. */
  listen?: string;
};

/** The user's preferences for the console. They apply to all clusters. */
export type ConsoleSettings = {
  theme: 'auto' | 'dark' | 'light' | 'mono';
  mouse: boolean;
  /** Custom key bindings, by command name. */
  keys: Readonly<Record<string, readonly string[]>>;
  /** The names of the custom actions of all clusters in the file. A key may be bound to an action that only some clusters have. */
  actions?: readonly string[];
};

/** The console's settings when there is no configuration file. */
export const defaultConsole: ConsoleSettings = {theme: 'auto', mouse: true, keys: {}};

/** One cluster and one of its formations. A console shows one of these. */
export type ClusterConfiguration = {
  name: string;
  /** `production` puts PROD into the header and asks for typed confirmations. */
  environment?: string;
  formation: string;
  /** The image that pg_auto_failover's containers run. */
  image: string;
  /** Actions that change something are refused. */
  readOnly: boolean;
  /** The receivers of the messages of `pgaf serve`: those of the cluster, else those at the top of the file. */
  notify?: readonly Receiver[];
  onChange?: ChangeReceiver;
  /** pgaf also logs in with the connection string in this environment variable. */
  application?: {url: {environment: string}};
  /** The console rings the bell of its terminal when the verdict changes. */
  bell?: boolean;
  /** The console shows the verdict in the title of its window. */
  windowTitle?: boolean;
  backup?: BackupSettings;
  hosts: readonly HostConfiguration[];
  /** The team's own actions. */
  actions: readonly CustomAction[];
  /** How `pgaf bootstrap` creates the cluster. */
  bootstrap: BootstrapSettings;
  /** The keys that the file leaves out. For these, an existing cluster keeps its present values. */
  omits?: readonly ('image' | 'bootstrap')[];
};

/** Where the backups of a cluster are, and when `pgaf serve` takes, tries and deletes them. `schedule` and `try` are lines of cron. */
type BackupSettings = {keep?: number | undefined} & {
  [Key in 'schedule' | 'try' | 'timeZone' | 'folder' | 'rate']?: string | undefined;
};

/** The image that is assumed where the file names none. */
export const defaultImage = 'citusdata/pg_auto_failover:15';

/** Where every change of the verdict is reported: a command of this machine, an address, or the variable that holds the address. */
export type ChangeReceiver = readonly string[] | string | {environment: string};

/** The settings with which a bootstrap creates a cluster, apart from the placement of its containers. */
export type BootstrapSettings = {
  /** The folder on each host that holds the Compose file and what belongs to it; absolute. Absent: each host has its default. */
  folder?: string;
  numberSyncStandbys: number;
  authentication: 'trust' | 'md5' | 'scram-sha-256';
  /** verify-ca and verify-full ask for certificates. */
  ssl: 'self-signed' | 'none' | 'verify-ca' | 'verify-full';
  certificates?: Certificates;
  /** bridge: ports are published, and pg_hba.conf gets what that needs. */
  network: 'host' | 'bridge';
  /** PostgreSQL parameters for the data nodes, in addition to those that pg_auto_failover sets. */
  parameters: Readonly<Record<string, string>>;
  /** Lines for pg_hba.conf of the data nodes. */
  hba: readonly string[];
  database?: ApplicationDatabase;
  /** The databases of further applications. */
  databases?: readonly ApplicationDatabase[];
  router?: RouterSettings | undefined;
  /** How new databases sort and compare text: `de_DE.UTF-8`. */
  locale?: string;
  /** Folders of the hosts that the data nodes see at the same path; absolute. */
  mounts?: readonly string[];
  /** The memory limit of each container, in Docker's notation: `2g`. */
  memory?: string;
  /** The size of /dev/shm, in Docker's notation: `512m`. */
  shmSize?: string;
  /** How long a container waits for the monitor, and for the primary, before it starts anyway. */
  patienceSeconds: number;
  /** The timeouts of a failover. Absent: the cluster keeps those that it has. */
  failover?: FailoverChoice;
};

/** Where certificates are on a host; absolute. */
export type Certificates = {
  /** The certificate of the authority that signed all other certificates. */
  authority: string;
  certificate: string;
  key: string;
};

/** What an application gets: a database that it owns, and a user with a password. */
export type ApplicationDatabase = {
  name: string;
  user: string;
  /** The addresses from which the application connects, in the notation of pg_hba.conf. */
  from: readonly string[];
};

/** Where the data of a container is: in a Docker volume, or in a folder of the host. */
export type Storage = {volume: string} | {path: string};

/** The defaults for keys that the `bootstrap` section leaves out. */
export const defaultBootstrap: BootstrapSettings = {
  numberSyncStandbys: 1,
  authentication: 'scram-sha-256',
  ssl: 'self-signed',
  network: 'host',
  parameters: {},
  hba: [],
  patienceSeconds: 60,
};

/** A command that a team runs often: shown, guarded and recorded like the actions of pgaf itself. */
export type CustomAction = {
  name: string;
  /** A capital letter. */
  key?: string;
  help: string;
  tier: 'read' | 'reversible' | 'service' | 'destructive';
  /** The command, which runs on the node's host. pgaf fills in {host}, {container} and {node}. */
  argv: readonly string[];
};

/** One VM: how it is reached, how Docker is called there, and which containers of the cluster it has. */
export type HostConfiguration = {
  name: string;
  ssh: HostSettings;
  /** The argv that stands for `docker`: `['docker']`, `['sudo', '-n', 'docker']`, `['podman']`. */
  docker: string[];
  /** The address at which the other VMs reach this host, if it differs from the SSH address. */
  clusterAddress?: string;
  node?: NodeConfiguration;
  monitor?: MonitorConfiguration;
  /** Present where `bootstrap.router` puts a router on this host. */
  router?: RouterPorts & {container: string};
  /** The paths of the certificates on this host, if they differ from `bootstrap.certificates`. */
  certificates?: Partial<Certificates>;
};

/** The data node of a host: its container, and the port of its PostgreSQL. */
export type NodeConfiguration = {
  /** The present name of the container. */
  container: string;
  /** The name pattern or label that finds the container, if its name changes. */
  pattern?: string;
  /** Set if the pattern matches containers of several projects. pgaf then runs nothing in any of them. */
  unclear?: Problem;
  port: number;
  /** PGDATA inside the container, for cases in which pgaf cannot find it. */
  pgdata?: string;
  /** For the bootstrap; 50 and true when not given. */
  candidatePriority?: number;
  replicationQuorum?: boolean;
  storage?: Storage;
};

/** The monitor: its container, the port of its database, and what its container cannot tell (`pg_autoctl show uri` says the rest). */
export type MonitorConfiguration = {
  /** The present name of the container. */
  container: string;
  /** The name pattern or label that finds the container, if its name changes. */
  pattern?: string;
  port: number;
  /** PGDATA inside the container, for cases in which pgaf cannot find it. */
  pgdata?: string;
  user?: string;
  database: string;
  sslMode?: SslMode;
  password?: PasswordSource;
  storage?: Storage;
};

/** libpq's sslmode. */
type SslMode = 'disable' | 'allow' | 'prefer' | 'require' | 'verify-ca' | 'verify-full';

/** Where a password comes from; never the file itself. `command` is run on this machine, its first line of output is the password. */
type PasswordSource = {environment: string} | {command: string[]};

/** The argv that stands for `docker` on each host, such as `['sudo', '-n', 'docker']`. */
export function dockerByHost({hosts}: Pick<ClusterConfiguration, 'hosts'>): ReadonlyMap<string, readonly string[]> {
  return new Map(hosts.map(host => [host.name, host.docker]));
}
