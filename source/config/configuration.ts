import type {Problem} from '../outcome/outcome.ts';
import type {HostSettings} from '../ssh/host-settings.ts';
import type {AlertReceiver, ReceiverAddress} from './receivers.ts';
import type {RouterPorts, RouterSettings} from './router-settings.ts';
import type {ArchiveLocation} from './schema/archive-schema.ts';
import type {ExtensionEntry} from './schema/extensions-schema.ts';
import type {FailoverChoice} from './schema/failover-schema.ts';

/** The content of the configuration file, with the SSH settings of every host resolved through ssh_config. */
export type Configuration = {
  /** The absolute path of the configuration file. */
  file: string;
  clusters: readonly ClusterConfiguration[];
  console: ConsoleSettings;
  /** `pgaf serve` calls this address regularly while it watches the clusters successfully. */
  heartbeat?: ReceiverAddress;
  /** The address at which `pgaf serve` answers HTTP, as written in the configuration file. */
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

/** One cluster with one of its formations. A console shows exactly one such pair. */
export type ClusterConfiguration = {
  name: string;
  /** `production` puts PROD into the header and asks for typed confirmations. */
  environment?: string;
  formation: string;
  /** The image that pg_auto_failover's containers run. */
  image: string;
  /** If true, pgaf refuses all actions that change something. */
  readOnly: boolean;
  /** The receivers of the messages of `pgaf serve`: the cluster's own receivers, or else those at the top of the file. */
  notify?: readonly AlertReceiver[];
  onChange?: ChangeReceiver;
  urgentAfterSeconds?: number;
  /** The `heartbeat` of the file. Set only for a cluster with watchers, which call it. */
  heartbeat?: ReceiverAddress;
  /** pgaf also logs in with the connection string in this environment variable. */
  application?: {url: {environment: string}};
  /** The console rings the bell of its terminal when the verdict changes. */
  bell?: boolean;
  /** The console shows the verdict in the title of its window. */
  windowTitle?: boolean;
  backup?: BackupSettings;
  hosts: readonly HostConfiguration[];
  /** The custom actions that the configuration defines for this cluster. */
  actions: readonly CustomAction[];
  /** How `pgaf bootstrap` creates the cluster. */
  bootstrap: BootstrapSettings;
  /** The cluster as its file describes it, with the address of each host. Set only with `bootstrap.watch`, where the VMs keep a copy. */
  source?: {file: string; serial: number | undefined; entry: unknown};
  /** The keys that the file leaves out. For these, an existing cluster keeps its present values. */
  omits?: readonly ('image' | 'bootstrap')[];
};

/** Where the backups of a cluster are, and when `pgaf serve` takes, tries and deletes them. `schedule` and `try` are lines of cron. */
type BackupSettings = {keep?: number | undefined; archive?: ArchiveLocation | undefined} & {
  [Key in 'schedule' | 'try' | 'timeZone' | 'folder' | 'rate']?: string | undefined;
};

/** The image that pgaf assumes if the configuration names none. This tag was probably never published, so pgaf usually builds its own image instead. */
export const defaultImage = 'citusdata/pg_auto_failover:15';

/** The receiver of every change of the verdict: a local command, an address, or an environment variable that holds the address. */
export type ChangeReceiver = readonly string[] | string | {environment: string};

/** The settings with which a bootstrap creates a cluster, apart from the placement of its containers. */
export type BootstrapSettings = {
  /** The absolute path of the folder with the Compose file and its related files on each host. If absent, each host uses its default. */
  folder?: string;
  numberSyncStandbys: number;
  authentication: 'trust' | 'md5' | 'scram-sha-256';
  /** The TLS setting of the cluster. verify-ca and verify-full require `certificates`. */
  ssl: 'self-signed' | 'none' | 'verify-ca' | 'verify-full';
  certificates?: Certificates;
  /** The Docker network mode. With `bridge`, the ports are published, and pg_hba.conf gets the lines that this requires. */
  network: 'host' | 'bridge';
  /** PostgreSQL parameters for the data nodes, in addition to those that pg_auto_failover sets. */
  parameters: Readonly<Record<string, string>>;
  /** Lines for pg_hba.conf of the data nodes. */
  hba: readonly string[];
  database?: ApplicationDatabase;
  /** The databases of further applications. */
  databases?: readonly ApplicationDatabase[];
  extensions?: readonly ExtensionEntry[];
  router?: RouterSettings | undefined;
  /** Whether the VMs have watchers. If absent, the cluster keeps those that it has. */
  watch?: boolean;
  /** How new databases sort and compare text: `de_DE.UTF-8`. */
  locale?: string;
  /** Absolute paths of host folders that are mounted into the data nodes at the same path. */
  mounts?: readonly string[];
  /** The data nodes see the settings of pgBackRest. */
  hasArchive?: true;
  /** The memory limit of each container, in Docker's notation: `2g`. */
  memory?: string;
  /** The size of /dev/shm, in Docker's notation: `512m`. */
  shmSize?: string;
  /** How long a container waits for the monitor, and for the primary, before it starts anyway. */
  patienceSeconds: number;
  /** If absent, the containers repair known faults of pg_auto_failover. */
  automaticRepairs?: boolean;
  /** The failover timeouts. If absent, the cluster keeps its present timeouts. */
  failover?: FailoverChoice;
};

/** The absolute paths of the certificates on a host. */
export type Certificates = {
  /** The certificate of the authority that signed all other certificates. */
  authority: string;
  certificate: string;
  key: string;
};

/** An application's database, and the user with a password that owns it. */
export type ApplicationDatabase = {
  name: string;
  user: string;
  /** The addresses from which the application connects, in the notation of pg_hba.conf. */
  from: readonly string[];
  /** Further users with the rights of the owner. */
  logins?: readonly string[];
  /** Set if `user` is one of these: the owner. */
  actsFor?: string;
  /** A further user, who may only read. */
  reader?: string;
  /** Set if `user` is that reader: the owner, whose tables it reads. */
  readsFor?: string;
};

/** Where the data of a container is: in a Docker volume, or in a folder of the host. */
export type DataStorage = {volume: string} | {path: string};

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

/** A custom command from the configuration. pgaf shows, checks and records it like its own actions. */
export type CustomAction = {
  name: string;
  /** The key that starts the action: a capital letter. */
  key?: string;
  help: string;
  tier: 'read' | 'reversible' | 'service' | 'destructive';
  /** The command, which runs on the node's host. pgaf fills in {host}, {container} and {node}. */
  argv: readonly string[];
};

/** One VM: its SSH settings, its docker command, and the cluster's containers on it. */
export type HostConfiguration = {
  name: string;
  ssh: HostSettings;
  /** The host's docker command: `['docker']`, `['sudo', '-n', 'docker']` or `['podman']`. */
  docker: string[];
  /** The address at which the other VMs reach this host, if it differs from the SSH address. */
  clusterAddress?: string;
  node?: NodeConfiguration;
  monitor?: MonitorConfiguration;
  /** The router on this host. Set only if `bootstrap.router` puts one here. */
  router?: RouterPorts & {container: string};
  /** The container of the watcher on this host. Set only if `bootstrap.watch` puts one here. */
  watcher?: string;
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
  /** The candidate priority and replication quorum that a bootstrap gives the node. The defaults are 50, or 10 beside the monitor, and true. */
  candidatePriority?: number;
  replicationQuorum?: boolean;
  storage?: DataStorage;
};

/** The monitor's container and port, and the settings that `pg_autoctl show uri` in the container does not reveal. */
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
  storage?: DataStorage;
};

/** libpq's sslmode. */
type SslMode = 'disable' | 'allow' | 'prefer' | 'require' | 'verify-ca' | 'verify-full';

/** The source of a password, which is never in the configuration file. `command` runs locally, and its first output line is the password. */
type PasswordSource = {environment: string} | {command: string[]};

/** The docker command of each host, such as `['sudo', '-n', 'docker']`. */
export function dockerByHost({hosts}: Pick<ClusterConfiguration, 'hosts'>): ReadonlyMap<string, readonly string[]> {
  return new Map(hosts.map(host => [host.name, host.docker]));
}

/** Whether the configuration says nothing about messages. `notify: []` says that none are wanted. */
export function hasNoReceiver({notify, onChange}: ClusterConfiguration): boolean {
  return (notify ?? onChange) === undefined;
}
