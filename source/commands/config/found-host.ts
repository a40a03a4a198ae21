import type {Container, MonitorNode, NodeIdentity} from '../../cluster/snapshot.ts';
import type {HostDraft} from '../../config/configuration-text.ts';
import type {HostSettings} from '../../ssh/host-settings.ts';

/** A container of pg_auto_failover, as far as it says what it is. */
export type FoundContainer = {
  name: string;
  image: string;
  state: Container['state'];
  role: 'node' | 'monitor';
  /** Of PostgreSQL inside the container. */
  port: number | undefined;
  /** The port of the host that leads there, where that is another one. */
  published: number | undefined;
  /** Of a data node. */
  identity: NodeIdentity | undefined;
  /** Where the other containers find it. */
  address: string | undefined;
  /** Where a data node finds its monitor. */
  monitorAddress: string | undefined;
  /** The data nodes that a monitor knows. */
  registered: readonly MonitorNode[];
};

/** How a host is reached, as far as it goes into the file. */
export type HostAccess = Pick<HostDraft, 'address' | 'clusterAddress' | 'port' | 'user' | 'identityFile' | 'jump'>;

export type ChosenContainer = {container: string; port: number};
export type ChosenMonitor = ChosenContainer & {host: string};

export type FoundHost = {
  name: string;
  given: HostAccess;
  /** undefined: ssh_config gives no way to it. */
  settings: HostSettings | undefined;
  docker: readonly string[];
  /** The containers of pg_auto_failover; undefined if the host or its Docker did not answer. */
  containers: readonly FoundContainer[] | undefined;
  /** The names of all its containers. */
  names: readonly string[];
  /** Of a host without such containers: its own IP addresses, and those that its address stands for there. */
  network?: {addresses: readonly string[]; resolved: readonly string[]};
  /** The data nodes that the person has chosen. */
  nodes: readonly ChosenContainer[];
};

/** Whether containers of the cluster may be there that pgaf has not recognised. */
export function mayHaveMore({containers, names}: FoundHost): boolean {
  return containers === undefined || (containers.length === 0 && names.length > 0);
}
