import {innerBridge, isInNetwork, isLoopback, isPrivate, isPublic} from '../../cluster/setup/network.ts';
import type {DiscoveredHost} from '../discovered-host.ts';

/**
 * The hosts for which the address that ssh uses may be the wrong one for the cluster, each with a better one if it has any. Private addresses that ssh
 * uses stay. Otherwise a private network that all hosts share comes first.
 */
export function proposedAddresses(hosts: readonly DiscoveredHost[]): ReadonlyMap<string, string | undefined> {
  const doubtful = hosts.filter(host => lacksAddress(host, hosts) || reachedAt(host).some(isPublic));
  const common = doubtful.length === 0 ? undefined : commonNetwork(hosts);
  if (common !== undefined) return common;
  return new Map(
    doubtful.map(host => [host.name, lacksAddress(host, hosts) ? ownAddresses(host, hosts)[0] : undefined]),
  );
}

/**
 * Whether the address of a host is not on an interface of its VM, although nodes register with it. `localhost` leads each VM to itself, Ubuntu resolves a
 * VM's own name to 127.0.1.1, and a cloud translates the public address.
 */
export function lacksAddress(host: DiscoveredHost, hosts: readonly DiscoveredHost[]): boolean {
  return isLocal(host) ? hosts.length > 1 : (host.network?.addresses ?? []).length > 0 && reachedAt(host).length === 0;
}

export function isLocal({given, settings, name}: DiscoveredHost): boolean {
  return isLoopback(given.address ?? settings?.address ?? name);
}

/** An address of a host on the Internet: on one of its interfaces, or translated by a cloud. */
export function publicAddress({network}: DiscoveredHost): string | undefined {
  return network && [...network.resolved, ...network.addresses].find(isPublic);
}

/** The addresses of a host's interfaces that ssh uses. */
export function reachedAt({network}: DiscoveredHost): readonly string[] {
  return network?.resolved.filter(address => network.addresses.includes(address)) ?? [];
}

/** The addresses that can identify a host, IPv4 first. One that another host has too cannot: VirtualBox gives 10.0.2.15 to every VM. */
function ownAddresses(host: DiscoveredHost, hosts: readonly DiscoveredHost[]): readonly string[] {
  return (host.network?.addresses ?? [])
    .filter(address => isPrivate(address) || isPublic(address))
    .filter(address => !innerBridge.test(interfaceOf(host, address)?.name ?? ''))
    .filter(address => !hosts.some(other => other !== host && other.network?.addresses.includes(address)))
    .toSorted((one, other) => Number(one.includes(':')) - Number(other.includes(':')));
}

/** The address of each host in a private network that all of them have. */
function commonNetwork(hosts: readonly DiscoveredHost[]): ReadonlyMap<string, string> | undefined {
  const [first, second] = hosts;
  if (first === undefined || second === undefined) return undefined;
  const candidates = ownAddresses(first, hosts)
    .filter(isPrivate)
    .toSorted((one, other) => Number(isBesidePublic(first, one)) - Number(isBesidePublic(first, other)));
  const membersOf = (network: string) =>
    hosts.flatMap((host): [string, string][] => {
      const address = ownAddresses(host, hosts).find(each => isInNetwork(network, each));
      return address === undefined ? [] : [[host.name, address]];
    });
  return candidates.map(own => new Map(membersOf(networkOf(first, own)))).find(({size}) => size === hosts.length);
}

/** Some clouds give an interface a /32, and route the rest of the private network. That is then assumed to be a /16. */
function networkOf(host: DiscoveredHost, address: string): string {
  const length = interfaceOf(host, address)?.length;
  if (address.includes(':')) return `${address}/${Math.min(length ?? 64, 64)}`;
  return `${address}/${length === undefined || length === 32 ? 16 : length}`;
}

/** A private address on the public interface may serve only the cloud itself, as the target of a floating address. */
function isBesidePublic(host: DiscoveredHost, address: string): boolean {
  const name = interfaceOf(host, address)?.name;
  return (host.network?.interfaces ?? []).some(
    each => each.name === name && isPublic(each.address) && each.address.includes(':') === address.includes(':'),
  );
}

function interfaceOf({network}: DiscoveredHost, address: string) {
  return network?.interfaces.find(each => each.address === address);
}
