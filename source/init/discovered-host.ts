import type {InterfaceAddress} from '../bootstrap/survey/host/facts.ts';
import type {DiskUsage} from '../cluster/disk-budget.ts';
import type {MonitorNode} from '../cluster/servers/monitor-reading.ts';
import type {Container, NodeIdentity} from '../cluster/snapshot.ts';
import type {HostDraft} from '../config/configuration-text.ts';
import type {ReadableConfiguration} from '../config/shared/stored-configuration.ts';
import type {HostSettings} from '../ssh/host-settings.ts';

/** A pg_auto_failover container that `config init` found on a host. Facts that could not be read are undefined. */
export type DiscoveredContainer = {
  name: string;
  image: string;
  state: Container['state'];
  role: 'node' | 'monitor';
  /** The port of PostgreSQL inside the container. */
  port: number | undefined;
  /** The port that Docker publishes on the host, if it differs from `port`. */
  published: number | undefined;
  /** Which data node the container is, according to its files. */
  identity: NodeIdentity | undefined;
  /** The address at which other containers reach this container. */
  address: string | undefined;
  /** The address at which a data node reaches its monitor. */
  monitorAddress: string | undefined;
  /** The data nodes that are registered on this container, if it is a monitor. */
  registered: readonly MonitorNode[];
};

/** The settings for reaching a host that are written to the configuration file. */
export type HostAccess = Pick<HostDraft, 'address' | 'clusterAddress' | 'port' | 'user' | 'identityFile' | 'jump'>;

export type ChosenContainer = {container: string; port: number};
export type ChosenMonitor = ChosenContainer & {host: string};

export type DiscoveredHost = {
  name: string;
  given: HostAccess;
  /** The resolved SSH settings; undefined when the host could not be resolved with ssh_config. */
  settings: HostSettings | undefined;
  docker: readonly string[];
  /** The containers of pg_auto_failover; undefined if the host or its Docker did not answer. */
  containers: readonly DiscoveredContainer[] | undefined;
  /** The names of all containers on the host. */
  names: readonly string[];
  /** Set for a host without pg_auto_failover containers: its IP addresses, what its configured address resolves to there, and its ports in use. */
  network?: {
    addresses: readonly string[];
    interfaces: readonly InterfaceAddress[];
    resolved: readonly string[];
    ports: readonly number[];
    listenerOn(port: number): Promise<string | undefined>;
  };
  /** Set for such a host too: the disk of Docker's volumes. */
  disk?: DiskUsage;
  /** The configuration that the host keeps. No further question is needed then. */
  stored?: ReadableConfiguration;
  /** The containers that the user has chosen as data nodes. */
  nodes: readonly ChosenContainer[];
};

/** Whether a host may have containers of the cluster that pgaf has not recognised. */
export function mayHaveMore({containers, names}: DiscoveredHost): boolean {
  return containers === undefined || (containers.length === 0 && names.length > 0);
}
