import {besideMonitorPriority, usualPriority} from '../../cluster/analysis/failover/candidate-priority.ts';
import {systemFolder} from '../../config/bootstrap-settings.ts';
import type {
  ApplicationDatabase,
  BootstrapSettings,
  Certificates,
  ClusterConfiguration,
  DataStorage,
  HostConfiguration,
} from '../../config/configuration.ts';
import {bad, good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {type DesiredArchive, withArchiveMounts} from './archive-files.ts';
import {imageFor} from './extensions.ts';
import {unsafeValues} from './unsafe-values.ts';

/** The cluster that a bootstrap creates: one monitor and the data nodes in the order in which they join; the first becomes the primary. */
export type DesiredCluster = {
  name: string;
  formation: string;
  image: string;
  settings: BootstrapSettings;
  monitor: DesiredContainer;
  nodes: readonly DesiredNode[];
  /** The certificates of each host. Empty unless `ssl` is verify-ca or verify-full. */
  certificates: ReadonlyMap<string, Certificates>;
  /** The reason why pgaf would not create a cluster with this layout. Somebody else may have created such a cluster anyway. */
  misfit?: Problem;
  /** The configured image. Set only if no host could get that image, so that pgaf's own image is used instead. */
  inPlaceOf?: string;
  /** The folder and the memory size of each host. The generated files depend on them. Absent until the hosts were surveyed. */
  places?: ReadonlyMap<string, {folder: string; memoryBytes: number | undefined}>;
  /** The IP address at which the nodes reach a monitor that has a name. Absent if they look the name up. */
  monitorNumber?: string;
  /** The additions to pg_hba.conf that follow from the running cluster. Absent until the servers were surveyed. */
  access?: RequiredHbaEntries;
  /** Absent until the servers were surveyed. */
  archive?: DesiredArchive;
};

/** The entries that pg_hba.conf needs in addition to the configured lines. */
export type RequiredHbaEntries = {
  /** The networks of the VMs. Empty if all VMs are in one network. */
  networks: readonly string[];
  /** The addresses that replace `samenet`, if PostgreSQL would admit more than the cluster's network for it. */
  sameNetwork?: readonly string[] | undefined;
  /** The IP addresses of the monitor. Its name alone matches only with reverse DNS. */
  monitorNumbers?: readonly string[];
  /** The addresses of registered nodes that the configuration does not name. */
  strangers: readonly string[];
  /** The addresses of lost VMs. Their node and their router have to learn from the other nodes that they are replaced. */
  lost?: readonly string[];
  /** The applications that an earlier bootstrap admitted, and that are no longer in the configuration. */
  kept: readonly ApplicationDatabase[];
  /** The kept lines that `apply` would remove, if no client might depend on them. */
  inUse?: readonly RemovedRule[];
  /** The lines that `--remove-access` removes. Their clients are disconnected. */
  removed?: readonly RemovedRule[];
  /** Keeps initdb's lines that trust every account on a VM, because a program on the VM may depend on them. */
  keepsLoopback: boolean;
  /** The addresses and networks that the routers admit. */
  routed?: readonly string[];
  /** The hosts on which a router can listen for IPv6. */
  hostsWithIPv6?: readonly string[];
  /** Whether a command-line option allows the bootstrap to recreate running routers. */
  mayStopRouters?: boolean;
  /** The pg_hba.conf lines of routers that still exist, although the configuration has no router any more. */
  routerLines?: readonly string[];
};

/** An application's line of pg_hba.conf that the configuration no longer has, and the addresses of the connected clients that depend on it. */
export type RemovedRule = {name: string; user: string; from: string; clients: readonly string[]};

/** The folder with the files of the cluster on a host. */
export function folderOn({settings, places}: Pick<DesiredCluster, 'settings' | 'places'>, host: string): string {
  return settings.folder ?? places?.get(host)?.folder ?? systemFolder;
}

/** The databases of all applications. */
export function databasesOf({database, databases = []}: BootstrapSettings): readonly ApplicationDatabase[] {
  return database === undefined ? databases : [database, ...databases];
}

/** Where the clients of the nodes and of the routers may come from, as the configuration says it. */
export function clientAddressesOf(settings: BootstrapSettings): readonly string[] {
  return [...databasesOf(settings).flatMap(({from}) => from), ...(settings.router?.from ?? [])];
}

/** The logins whose passwords pgaf keeps: the owner of each database, and then the others. */
export function loginsOf(settings: BootstrapSettings): readonly ApplicationDatabase[] {
  const others = databasesOf(settings).flatMap(({name, user, from, logins = [], reader}) => [
    ...logins.map(login => ({name, user: login, from, actsFor: user})),
    ...(reader === undefined ? [] : [{name, user: reader, from, readsFor: user}]),
  ]);
  return [...databasesOf(settings), ...others];
}

export function isOwner({actsFor, readsFor}: ApplicationDatabase): boolean {
  return actsFor === undefined && readsFor === undefined;
}

export type DesiredContainer = {
  host: string;
  /** The address at which the other VMs reach the container. */
  address: string;
  container: string;
  port: number;
  storage: DataStorage;
};

export type DesiredNode = DesiredContainer & {candidatePriority: number; replicationQuorum: boolean};

/** The cluster that a configuration describes, or the reason why such a cluster cannot work. */
export function desiredCluster(cluster: ClusterConfiguration): Outcome<DesiredCluster> {
  const [unclear] = cluster.hosts.flatMap(({node}) => node?.unclear ?? []);
  if (unclear !== undefined) return {ok: false, problem: unclear};
  const monitors = cluster.hosts.flatMap(host => (host.monitor === undefined ? [] : [{host, of: host.monitor}]));
  const [first, ...others] = monitors;
  if (first === undefined)
    return bad('configuration', 'no host of the configuration has a monitor', {
      remedy: 'give one host `monitor: {container, port}`',
    });
  if (others.length > 0)
    return bad(
      'configuration',
      `a cluster has one monitor, but ${monitors.map(({host}) => host.name).join(' and ')} each have one`,
    );
  const nodes = cluster.hosts.flatMap((host): readonly DesiredNode[] =>
    host.node === undefined
      ? []
      : [
          {
            host: host.name,
            address: host.clusterAddress ?? host.ssh.address,
            container: host.node.container,
            port: host.node.port,
            storage: host.node.storage ?? volumeFor(cluster, host.node.container),
            candidatePriority: host.node.candidatePriority ?? defaultPriority(cluster, host),
            replicationQuorum: host.node.replicationQuorum ?? true,
          },
        ],
  );
  if (nodes.length === 0) return bad('configuration', 'no host of the configuration has a data node');
  const monitor = {
    host: first.host.name,
    address: first.host.clusterAddress ?? first.host.ssh.address,
    container: first.of.container,
    port: first.of.port,
    storage: first.of.storage ?? volumeFor(cluster, first.of.container),
  };
  const shared = sharedPlace([monitor, ...nodes]);
  if (shared !== undefined)
    return bad('configuration', `two containers of ${shared} have their data in the same place`, {
      remedy: 'give each its own `volume` or `path`',
    });
  const certificates = certificatesOf(cluster, [monitor.host, ...nodes.map(node => node.host)]);
  if (!certificates.ok) return certificates;
  const {name, formation, bootstrap} = cluster;
  const image = imageFor(cluster.image, bootstrap);
  if (image !== cluster.image && image.replace(/.*:/, '').length > 128)
    return bad('configuration', 'the packages of `bootstrap.extensions` do not fit into the 128 characters of a tag', {
      remedy: 'build an image with these packages, and write its name as `image`',
    });
  if (bootstrap.network === 'bridge' && databasesOf(bootstrap).some(({from}) => from.includes('samenet')))
    return bad('configuration', 'with bridge networking pgaf cannot tell the network of the application', {
      remedy: 'write where it connects from: `bootstrap.database.from: [10.0.0.0/8]`',
    });
  const own = ['archive_mode', 'archive_command'].find(each => each in bootstrap.parameters);
  if (cluster.backup?.archive !== undefined && own !== undefined && cluster.omits?.includes('bootstrap') !== true)
    return bad('configuration', `\`backup.archive\` sets ${own} too`, {
      remedy: 'remove it from `bootstrap.parameters`',
    });
  const misfit = misfitOf(cluster, monitor, nodes);
  return unsafeValues({
    name,
    formation,
    image,
    settings: withArchiveMounts(bootstrap, cluster.backup?.archive),
    monitor,
    nodes,
    certificates: certificates.value,
    ...(misfit === undefined ? {} : {misfit}),
  });
}

/** The node beside the monitor is the last choice of a failover, unless the configuration ranks another node below the default. */
function defaultPriority({hosts, bootstrap}: ClusterConfiguration, host: HostConfiguration): number {
  // Unequal priorities need the repair `standby-signal`.
  if (bootstrap.automaticRepairs === false) return usualPriority;
  const others = hosts.flatMap(each => (each === host ? [] : (each.node ?? [])));
  const isRanked = others.some(({candidatePriority = 0}) => candidatePriority > 0 && candidatePriority < usualPriority);
  return host.monitor === undefined || others.length === 0 || isRanked ? usualPriority : besideMonitorPriority;
}

function misfitOf(
  cluster: ClusterConfiguration,
  monitor: DesiredContainer,
  nodes: readonly DesiredNode[],
): Problem | undefined {
  const crowded = sameMachine(cluster);
  if (crowded !== undefined)
    return {
      kind: 'configuration',
      message: `pgaf bootstrap creates one data node on each VM, but ${crowded} are on the same one`,
      remedy: 'give each node a VM of its own: with the VM, all of its nodes are lost',
    };
  const clash = nodes.find(node => node.host === monitor.host && node.port === monitor.port);
  if (clash !== undefined)
    return {
      kind: 'configuration',
      message: `${clash.container} and ${monitor.container} have the same port ${clash.port} on ${clash.host}`,
      remedy: 'give the monitor another port, such as 6000',
    };
  const names = [monitor, ...nodes].map(({container}) => container);
  const twice = names.find((name, index) => names.indexOf(name) < index);
  if (twice === undefined) return undefined;
  return {
    kind: 'configuration',
    message: `two containers of the cluster are called ${twice}`,
    remedy: 'give each `container` a name of its own: nodes are registered under these names',
  };
}

/** Names two data nodes that are reached through the same sshd, if there are any. Their files would share one folder. */
function sameMachine({hosts}: ClusterConfiguration): string | undefined {
  const places = hosts.flatMap(({ssh, node}) =>
    node === undefined ? [] : [{at: `${ssh.address} ${ssh.port} ${ssh.jump.length}`, container: node.container}],
  );
  const second = places.find(({at}, index) => places.findIndex(each => each.at === at) < index);
  const first = places.find(({at}) => at === second?.at);
  return second === undefined ? undefined : `${first?.container} and ${second.container}`;
}

/** The hosts that run a container of the cluster, in the order of the configuration. */
export function hostsOf({monitor, nodes}: DesiredCluster): readonly string[] {
  return [...new Set([monitor.host, ...nodes.map(node => node.host)])];
}

/** The default volume for a container's data; Compose creates it. */
function volumeFor({name}: ClusterConfiguration, container: string): DataStorage {
  return {volume: `${name}_${container}`};
}

/** The host on which two containers would share their data. */
function sharedPlace(containers: readonly DesiredContainer[]): string | undefined {
  const placeOf = ({host, storage}: DesiredContainer) => `${host} ${JSON.stringify(storage)}`;
  return containers.find((each, index) => containers.findIndex(other => placeOf(other) === placeOf(each)) < index)
    ?.host;
}

function certificatesOf(
  {bootstrap, hosts}: ClusterConfiguration,
  wanted: readonly string[],
): Outcome<ReadonlyMap<string, Certificates>> {
  const found = new Map<string, Certificates>();
  if (bootstrap.ssl !== 'verify-ca' && bootstrap.ssl !== 'verify-full') return good(found);
  for (const host of hosts.filter(({name}) => wanted.includes(name))) {
    const certificates = certificatesOn(host, bootstrap);
    if (certificates === undefined)
      return bad(
        'configuration',
        `ssl is ${bootstrap.ssl}, but the configuration has no certificates for ${host.name}`,
        {
          remedy: 'write `bootstrap.certificates: {authority, certificate, key}`, with the paths on the hosts',
        },
      );
    found.set(host.name, certificates);
  }
  return good(found);
}

function certificatesOn(host: HostConfiguration, {certificates}: BootstrapSettings): Certificates | undefined {
  const {authority, certificate, key} = {...certificates, ...host.certificates};
  return authority === undefined || certificate === undefined || key === undefined
    ? undefined
    : {authority, certificate, key};
}
