import {
  isInNetwork,
  isLinkLocal,
  isLoopback,
  isPublic,
  networkText,
  parseNetwork,
} from '../../cluster/setup/network.ts';
import type {HostSurvey} from './host/facts.ts';
import {numbersOf} from './registered-addresses.ts';

/**
 * The addresses that replace `samenet` in pg_hba.conf: the private networks of the cluster's `addresses`, the VMs themselves, and their containers.
 * PostgreSQL would admit every network of a VM, also a provider's public subnet. Undefined if the VMs have no such further network.
 */
export function sameNetwork(
  addresses: readonly string[],
  surveys: readonly HostSurvey[],
): readonly string[] | undefined {
  const numbers = addresses.flatMap(address => numbersOf(surveys, address));
  const own = surveys.flatMap(survey => {
    const {networks = [], innerNetworks = []} = survey;
    const named = networks.filter(each => numbers.includes(addressOf(each)));
    // Behind a NAT, no interface has the address of the cluster.
    const used = named.length > 0 ? named : networks.filter(each => !isLocal(each) && !isPublic(addressOf(each)));
    return [...used.map(withoutPublicSubnet), ...innerNetworks];
  });
  const isFurther = (network: string) =>
    !isLocal(network) && ![...own, addressOf(network)].some(each => isInNetwork(each, network));
  if (!surveys.some(({networks = []}) => networks.some(isFurther))) return undefined;
  const texts = [...own, ...numbers.filter(each => !own.some(network => isInNetwork(network, each)))]
    .filter(each => !isLocal(each))
    .flatMap(each => parseNetwork(each) ?? [])
    .map(networkText);
  return [...new Set(texts.toSorted((a, b) => a.localeCompare(b, 'en'))), 'samehost'];
}

/** The network of an interface, or only its address if that is public: the other addresses there belong to strangers. */
export function withoutPublicSubnet(network: string): string {
  return isPublic(addressOf(network)) ? addressOf(network) : network;
}

export function addressOf(network: string): string {
  return network.split('/')[0] ?? '';
}

export function isLocal(network: string): boolean {
  return isLoopback(addressOf(network)) || isLinkLocal(addressOf(network));
}
