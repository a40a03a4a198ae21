import {builtImages} from '../../bootstrap/files/built-image.ts';
import {defaultBootstrap} from '../../config/configuration.ts';
import type {BackupDraft, BootstrapDraft} from '../../config/configuration-text.ts';
import type {RouterPorts} from '../../config/router-settings.ts';
import {usualPool, usualRouterPorts} from '../../config/router-settings.ts';
import type {ArchiveLocation} from '../../config/schema/archive-schema.ts';
import {isPlainName, reservedRoles} from '../../config/schema/bootstrap-schema.ts';
import type {ChosenMonitor, DiscoveredHost} from '../discovered-host.ts';
import {usualHosts} from '../propose-host.ts';
import {isLocal, proposedAddresses} from './addresses.ts';
import type {ReceiverChoice} from './receiver.ts';

/** All answers about a cluster that `pgaf bootstrap` should create. */
export type NewClusterChoices = Pick<
  BootstrapDraft,
  'authentication' | 'ssl' | 'certificates' | 'numberSyncStandbys' | 'database'
> & {
  name: string;
  environment: string;
  hosts: readonly DiscoveredHost[];
  /** The address at which the other VMs reach a host, where it is not the one that ssh uses. */
  addresses: ReadonlyMap<string, string>;
  monitor: string;
  /** The host of the monitor has a data node too. */
  isShared: boolean;
  isQuick: boolean;
  router: RouterPorts | undefined;
  /** The VMs send the alerts and take the backups. */
  hasWatch: boolean;
  archive: ArchiveLocation | undefined;
  /** This machine keeps a copy of the backups. */
  isFetched: boolean;
  /** Why it cannot. */
  whyNotHere: string | undefined;
  image: string;
  backup: BackupDraft | undefined;
  receiver: ReceiverChoice | undefined;
  file: string;
};

export const usualBackups: BackupDraft = {schedule: '30 2 * * *', keep: 7, try: '0 4 * * sun'};

/** What a user gets who changes nothing. */
export function usualChoices(
  given: Pick<
    NewClusterChoices,
    'name' | 'environment' | 'hosts' | 'receiver' | 'archive' | 'isFetched' | 'whyNotHere' | 'file'
  >,
): NewClusterChoices {
  const {hosts} = given;
  const name = composeName(given.name);
  const plain = name.replaceAll('-', '_');
  const database = isPlainName(plain) && !reservedRoles.includes(plain) ? plain : 'app';
  const {authentication, ssl, numberSyncStandbys} = defaultBootstrap;
  return {
    ...given,
    name,
    addresses: new Map(
      [...proposedAddresses(hosts)].flatMap(([host, address]) => (address === undefined ? [] : [[host, address]])),
    ),
    monitor: hosts[Math.min(usualHosts, hosts.length) - 1]?.name ?? '',
    isShared: true,
    numberSyncStandbys,
    isQuick: true,
    database: {name: database, user: database},
    router: freeRouterPorts(hosts),
    hasWatch: true,
    image: builtImages.find(({postgres}) => postgres === 15)?.name ?? '',
    authentication,
    ssl,
    certificates: undefined,
    backup: usualBackups,
  };
}

/** The name as Docker Compose accepts it for a project. */
export function composeName(name: string): string {
  if (/^[a-z0-9][a-z0-9_-]*$/.test(name)) return name;
  const plain = name
    .toLowerCase()
    .replaceAll(/[^a-z0-9_-]+/g, '-')
    .replaceAll(/^[-_]+|-+$/g, '');
  return plain === '' ? 'orders' : plain;
}

export function nodeCount({hosts, isShared}: NewClusterChoices): number {
  return hosts.length - (isShared ? 0 : 1);
}

/** The monitor requires one standby more than the synchronous ones, so two data nodes leave no choice. */
export function mostSyncStandbys(choices: NewClusterChoices): number {
  return Math.max(0, nodeCount(choices) - 2);
}

export function mayHaveRouters({database, hosts, authentication}: NewClusterChoices): boolean {
  return database !== undefined && hosts.length > 1 && authentication !== 'trust';
}

/** The usual ports of the routers, or the first hundred above them in which all three are free on every host. */
export function freeRouterPorts(hosts: readonly DiscoveredHost[], hasPool = false): RouterPorts {
  const isTaken = (port: number) => port === 6000 || hosts.some(({network}) => network?.ports.includes(port));
  let {port} = usualRouterPorts;
  while ([port, port + 1, port + 2].some(isTaken)) port += 100;
  return {port, readPort: port + 1, ...(hasPool && {pool: {...usualPool, port: port + 2}})};
}

/** The hosts with their containers and addresses, the monitor, and the settings of the bootstrap. */
export function clusterOf(choices: NewClusterChoices): {
  hosts: readonly DiscoveredHost[];
  monitor: ChosenMonitor;
  bootstrap: BootstrapDraft;
} {
  const {monitor, isShared, authentication, ssl, certificates, database, router} = choices;
  const hosts = choices.hosts.map((host, index): DiscoveredHost => {
    const address = choices.addresses.get(host.name);
    // A port on localhost may be a tunnel to another machine. Only port 22 means that this machine is the VM.
    const key = isLocal(host) && (host.settings?.port ?? 22) === 22 ? 'address' : 'clusterAddress';
    return {
      ...host,
      given: address === undefined ? host.given : {...host.given, [key]: address},
      nodes: host.name === monitor && !isShared ? [] : [{container: `pg_node${index + 1}`, port: 5432}],
    };
  });
  return {
    hosts,
    monitor: {host: monitor, container: 'pg_monitor', port: isShared ? 6000 : 5432},
    bootstrap: {
      authentication,
      ssl,
      certificates,
      numberSyncStandbys: Math.min(choices.numberSyncStandbys, mostSyncStandbys(choices)),
      ...(choices.isQuick && nodeCount(choices) > 1 && {failover: 'quick'}),
      database,
      ...(router !== undefined && mayHaveRouters(choices) && {router}),
      ...(choices.hasWatch && hosts.length > 1 && {watch: true}),
    },
  };
}
