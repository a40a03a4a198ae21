import {isIP, isIPv6} from 'node:net';
import {isInNetwork} from '../../cluster/setup/network.ts';
import {parseAddress} from '../../config/address.ts';
import {isRolling, removesAccess} from '../files/change-request.ts';
import type {BootstrapChoices} from '../files/choices.ts';
import {type DesiredCluster, databasesOf, type RequiredHbaEntries} from '../files/desired-cluster.ts';
import {isRouterLine, linesIn} from '../files/pg-hba.ts';
import type {HostSurvey} from './host/facts.ts';
import {numbersOf} from './registered-addresses.ts';
import {addressOf, withoutPublicSubnet} from './same-network.ts';

/** The addresses that the routers admit. If no router is configured any more, returns the pg_hba.conf lines that the existing routers keep. */
export function routerAccess(
  cluster: DesiredCluster,
  {kept}: RequiredHbaEntries,
  surveys: readonly HostSurvey[],
  choices: BootstrapChoices,
): Pick<RequiredHbaEntries, 'routed' | 'hostsWithIPv6' | 'routerLines' | 'mayStopRouters'> {
  const {router} = cluster.settings;
  if (router === undefined) {
    if (removesAccess(choices) || surveys.every(survey => survey.router === undefined)) return {};
    const lines = surveys.flatMap(({servers}) => [...servers.values()].flatMap(({hba}) => linesIn(hba)));
    return {routerLines: [...new Set(lines.filter(isRouterLine))]};
  }
  const {machines, subnets} = ownNetworks(cluster, surveys);
  // A kept `samenet` still admits a public subnet.
  const keptFrom = kept.flatMap(database => database.from).flatMap(each => (each === 'samenet' ? subnets : each));
  const from = router.from ?? [...databasesOf(cluster.settings).flatMap(database => database.from), ...keptFrom];
  const networks = clientNetworks(cluster, from, surveys);
  const isAdmitted = (address: string) => networks.some(network => isInNetwork(network, address));
  const local = machines.every(isAdmitted) ? ['127.0.0.1', '::1'] : [];
  // The router on the monitor's VM connects to the other routers, so they must admit its address.
  const routed = [
    ...networks,
    ...local,
    ...numbersOf(surveys, cluster.monitor.address).filter(each => isIP(each) !== 0),
  ];
  return {
    routed: [...new Set(routed)].sort((a, b) => a.localeCompare(b, 'en')),
    hostsWithIPv6: surveys.filter(({addresses}) => addresses.some(isRoutedIPv6)).map(({host}) => host),
    // An upgrade moves the monitor only while writes are stopped anyway.
    mayStopRouters:
      isRolling(choices) ||
      removesAccess(choices) ||
      choices.isRecovering === true ||
      choices.verb === 'change-passwords' ||
      choices.verb === 'replace-node' ||
      (choices.isUpgrading === true && surveys.some(each => getsMonitor(cluster, each))),
  };
}

type NetworkSurveys = readonly Pick<HostSurvey, 'peers' | 'networks'>[];

function ownNetworks({monitor, nodes}: DesiredCluster, surveys: NetworkSurveys) {
  const machines = [monitor, ...nodes]
    .flatMap(({address}) => numbersOf(surveys, address))
    .filter(each => isIP(each) !== 0);
  const subnets = surveys.flatMap(({networks = []}) => networks).filter(each => machines.includes(addressOf(each)));
  return {machines, subnets};
}

/** The networks that these addresses of the configuration stand for. Host names are left out. */
export function clientNetworks(
  cluster: DesiredCluster,
  from: readonly string[],
  surveys: NetworkSurveys,
): readonly string[] {
  const {machines, subnets} = ownNetworks(cluster, surveys);
  const words: Readonly<Record<string, readonly string[]>> = {
    all: ['0.0.0.0/0', '::/0'],
    samehost: machines,
    samenet: subnets.map(withoutPublicSubnet),
  };
  return from.map(parseAddress).flatMap(address => {
    if (address.kind === 'keyword') return words[address.text] ?? [];
    return address.kind === 'network' ? address.network : [];
  });
}

/** Whether the monitor moves to this host. An upgrade may have removed only its container: the volume and the forwarding router are then still there. */
export function getsMonitor({monitor}: DesiredCluster, {host, containers, volumes, router}: HostSurvey): boolean {
  const hasHadIt = volumes.get(monitor.container)?.exists === true && router?.forwards === true;
  return host === monitor.host && !containers.has(monitor.container) && !hasHadIt;
}

/** Whether clients can reach this address by IPv6. Every interface has a link-local address, also in a network without IPv6. */
function isRoutedIPv6(address: string): boolean {
  return isIPv6(address) && !isInNetwork('fe80::/10', address);
}
