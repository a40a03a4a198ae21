import type {Problem} from '../cluster/problem.ts';
import type {HostSettings} from '../ssh/host-settings.ts';

/** What the configuration file says, with the SSH settings of every host resolved through ssh_config. */
export type Configuration = {
  /** The file it was read from, absolute. */
  file: string;
  clusters: readonly ClusterConfiguration[];
  console: ConsoleSettings;
};

/** What a person chooses for the console, whatever the cluster is. */
export type ConsoleSettings = {
  theme: 'auto' | 'dark' | 'light' | 'mono';
  mouse: boolean;
  /** Other keys, by the names of the commands. */
  keys: Readonly<Record<string, readonly string[]>>;
  /** The teams' own actions in all clusters of the file, by name: a key may be for one that only some clusters have. */
  actions?: readonly string[];
};

/** What holds where there is no configuration. */
export const defaultConsole: ConsoleSettings = {theme: 'auto', mouse: true, keys: {}};

/** One cluster and one formation of it: what a console looks at. */
export type ClusterConfiguration = {
  name: string;
  /** `production` puts PROD into the header and asks for typed confirmations. */
  environment?: string;
  formation: string;
  /** The image that pg_auto_failover's containers run. */
  image: string;
  /** Actions that change something are refused. */
  readOnly: boolean;
  onChange?: ChangeReceiver;
  /** pgaf also logs in with the connection string in this environment variable. */
  application?: {url: {environment: string}};
  /** The console rings the bell of its terminal when the verdict changes. */
  bell?: boolean;
  /** The console shows the verdict in the title of its window. */
  windowTitle?: boolean;
  hosts: readonly HostConfiguration[];
  /** The team's own actions. */
  actions: readonly CustomAction[];
  /** What `pgaf bootstrap` makes of it. */
  bootstrap: BootstrapSettings;
  /** The keys that the file does not have. A cluster that exists keeps what it has in their place. */
  omits?: readonly ('image' | 'bootstrap')[];
};

/** The image that is assumed where the file names none. */
export const defaultImage = 'citusdata/pg_auto_failover:15';

/** Where every change of the verdict is reported: a command of this machine, an address, or the variable that holds the address. */
export type ChangeReceiver = readonly string[] | string | {environment: string};

/** How a cluster is made, beside where its containers are. */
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
  /** Of PostgreSQL on the data nodes, beside those of pg_auto_failover. */
  parameters: Readonly<Record<string, string>>;
  /** Lines for pg_hba.conf of the data nodes. */
  hba: readonly string[];
  database?: ApplicationDatabase;
  /** The databases of further applications. */
  databases?: readonly ApplicationDatabase[];
  /** How new databases sort and compare text: `de_DE.UTF-8`. */
  locale?: string;
  /** Folders of the hosts that the data nodes see at the same path; absolute. */
  mounts?: readonly string[];
  /** As Docker takes it: `2g`. */
  memory?: string;
  /** The size of /dev/shm, written in the same way. */
  shmSize?: string;
  /** How long a container waits for the monitor, and for the primary, before it starts anyway. */
  patienceSeconds: number;
};

/** Where certificates are on a host; absolute. */
export type Certificates = {
  /** Of the authority that all of them were signed by. */
  authority: string;
  certificate: string;
  key: string;
};

/** What an application gets: a database that it owns, and a user with a password. */
export type ApplicationDatabase = {
  name: string;
  user: string;
  /** Where it connects from, as pg_hba.conf says it. */
  from: readonly string[];
};

/** Where the data of a container is: in a Docker volume, or in a folder of the host. */
export type Storage = {volume: string} | {path: string};

/** What the file says where it says nothing. */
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
  /** Run on the node's host; {host}, {container} and {node} in its words stand for where that is. */
  argv: readonly string[];
};

/** One VM: how it is reached, how Docker is called there, and which containers of the cluster it has. */
export type HostConfiguration = {
  name: string;
  ssh: HostSettings;
  /** The argv that stands for `docker`: `['docker']`, `['sudo', '-n', 'docker']`, `['podman']`. */
  docker: string[];
  /** Where the other VMs reach it, if that is not where ssh does. */
  clusterAddress?: string;
  node?: NodeConfiguration;
  monitor?: MonitorConfiguration;
  /** Where they are elsewhere on this host, for the bootstrap. */
  certificates?: Partial<Certificates>;
};

/** The data node of a host: its container, and the port of its PostgreSQL. */
export type NodeConfiguration = {
  /** The present name of the container. */
  container: string;
  /** How it is found, where its name changes. */
  pattern?: string;
  /** The pattern fits containers of several projects: nobody knows which one it is, and nothing is run in any. */
  unclear?: Problem;
  port: number;
  /** PGDATA in the container, where pgaf does not find it. */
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
  /** How it is found, where its name changes. */
  pattern?: string;
  port: number;
  /** PGDATA in the container, where pgaf does not find it. */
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
