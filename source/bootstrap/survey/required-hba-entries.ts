import {isIP, isIPv4} from 'node:net';
import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {isInNetwork} from '../../cluster/setup/network.ts';
import {isRolling, removesAccess} from '../files/change-request.ts';
import type {BootstrapChoices} from '../files/choices.ts';
import type {DesiredCluster, RemovedRule, RequiredHbaEntries} from '../files/desired-cluster.ts';
import type {HostSurvey} from './host/facts.ts';
import {numbersOf} from './registered-addresses.ts';
import {asDatabases, nodeServers, removedRules} from './removed-access.ts';
import {routerAccess} from './router-access.ts';
import {sameNetwork} from './same-network.ts';

/** Adds the entries that pg_hba.conf needs beyond the configuration, so that a bootstrap does not lock out existing clients. */
export function withRequiredHbaEntries(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
  choices: BootstrapChoices,
): DesiredCluster {
  const {nodes} = cluster;
  const isOlder = surveys.some(({containers}) => [...containers.values()].some(({isCurrent}) => isCurrent === false));
  const access: RequiredHbaEntries = {
    networks: otherNetworks(
      nodes.map(({address}) => address),
      surveys,
    ),
    sameNetwork: sameNetwork(
      [cluster.monitor, ...nodes].map(({address}) => address),
      surveys,
    ),
    monitorNumbers: numbersOf(surveys, cluster.monitor.address)
      .filter(each => isIP(each) !== 0)
      .sort(),
    strangers: (monitor?.nodes ?? [])
      .filter(({name}) => nodes.every(({container}) => container !== name))
      .map(({host}) => host),
    ...(choices.lostAddresses && {lost: choices.lostAddresses}),
    kept: [],
    keepsLoopback: isOlder && !isRolling(choices),
  };
  const withRouters = (found: RequiredHbaEntries): DesiredCluster => ({
    ...cluster,
    access: {...found, ...routerAccess(cluster, found, surveys, choices)},
  });
  const removed = removedRules({...cluster, access}, surveys);
  if (removesAccess(choices)) return withRouters({...access, removed});
  // Another command may run with an old file, and while a node is down, its clients are not connected.
  const isApplying = ['bootstrap', 'apply', 'restore'].includes(choices.verb) && choices.isUpgrading !== true;
  if (!isApplying || nodeServers(cluster, surveys).includes(undefined))
    return withRouters({...access, kept: asDatabases(removed)});
  const routers = surveys.flatMap(({router}) => router?.container ?? []);
  const routedWith = (rules: readonly RemovedRule[]) =>
    withRouters({...access, kept: asDatabases(rules)}).access?.routed ?? [];
  const routed = routedWith([]);
  const isRouted = (rule: RemovedRule) =>
    routers.length > 0 && routedWith([rule]).some(each => !routed.some(network => isInNetwork(network, each)));
  const inUse = removed.filter(rule => rule.clients.length > 0 || isRouted(rule));
  return withRouters({...access, kept: asDatabases(inUse), inUse});
}

/** The sorted networks of the VMs with these addresses. Empty if all VMs are in one network. */
export function otherNetworks(addresses: readonly string[], surveys: readonly HostSurvey[]): readonly string[] {
  const numbers = addresses.flatMap(address => numbersOf(surveys, address));
  const own = surveys.flatMap(({networks = []}) => networks).filter(each => numbers.includes(each.split('/')[0] ?? ''));
  const networks = [...new Set(own.flatMap(networkOf))].sort((a, b) => a.localeCompare(b, 'en'));
  return networks.length > 1 ? networks : [];
}

/** The network of an address: `10.0.1.0/24` for `10.0.1.13/24`. Empty for IPv6, where VMs seldom share a network with their applications. */
function networkOf(text: string): readonly string[] {
  const [address = '', length] = text.split('/');
  if (!isIPv4(address)) return [];
  const bits = Number(length ?? 32);
  const bytes = address
    .split('.')
    .map((byte, index) => Number(byte) & (0xff00 >> Math.min(8, Math.max(0, bits - 8 * index))));
  return [`${bytes.join('.')}/${bits}`];
}
