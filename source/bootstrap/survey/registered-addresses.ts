import {isIP} from 'node:net';
import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {isLoopback} from '../../cluster/setup/network.ts';
import {changesAddresses} from '../files/change-request.ts';
import {type BootstrapChoices, rebuildsMonitor} from '../files/choices.ts';
import {recordOf, serviceIn} from '../files/compose-services.ts';
import type {DesiredCluster, DesiredContainer, DesiredNode} from '../files/desired-cluster.ts';
import type {HostSurvey} from './host/facts.ts';
import {lostNodes, nodeOf} from './membership.ts';
import {neverStarted} from './never-started.ts';

/** A container whose configured address does not lead to the same place as its registered address. */
export type OtherAddress = {host: string; container: string; registered: string; configured: string};

/** The surveys of the hosts, and the monitor's reading. */
type AddressInput = {surveys: readonly HostSurvey[]; monitor: MonitorReading | undefined};

/**
 * Gives the cluster the addresses that it is registered with. The configuration says how this machine reaches a VM, and the same file can resolve
 * differently elsewhere, for example on one of the VMs. A registered address changes only with `--change-addresses`, and never to another name for
 * the same address. A container that never started is not registered. `others`: the addresses that this option would change.
 */
export function asRegistered(
  cluster: DesiredCluster,
  found: AddressInput,
  choices: BootstrapChoices,
): {cluster: DesiredCluster; others: readonly OtherAddress[]} {
  const {surveys, monitor} = found;
  const changeAddresses = changesAddresses(choices);
  const others: OtherAddress[] = [];
  const unregistered = neverStarted(cluster, surveys, monitor);
  const resolve = ({host, container, address}: DesiredContainer, registered: string | undefined): string => {
    if (registered === undefined || unregistered.includes(container)) return address;
    if (changeAddresses && isIP(address) !== 0) return address;
    if (registered === address || isSame(surveys, registered, address)) return registered;
    if (changeAddresses) return address;
    const survey = surveys.find(each => each.host === host);
    if (survey?.unreachable === undefined && !isAt(surveys, survey, registered))
      others.push({host, container, registered, configured: address});
    return registered;
  };
  const lost = lostNodes(cluster, surveys, monitor);
  const addressOf = (node: DesiredNode) => {
    // A lost node joins as a new one, perhaps on another machine.
    if (lost.includes(node)) return node.address;
    return resolve(node, nodeOf(monitor, node.container)?.host ?? createdWith(surveys, node));
  };
  const nodes = cluster.nodes.map(node => ({...node, address: addressOf(node)}));
  const registered = monitorAddress(cluster, surveys);
  const here = surveys.find(({host}) => host === cluster.monitor.host);
  const moves =
    registered !== undefined &&
    !isAt(surveys, here, registered) &&
    (rebuildsMonitor(choices) || surveys.some(survey => isAt(surveys, survey, registered)));
  const address = moves ? cluster.monitor.address : resolve(cluster.monitor, registered);
  return {cluster: {...cluster, nodes, monitor: {...cluster.monitor, address}}, others};
}

/** The line in a plan for a container that keeps its registered address, although another one is configured. */
export function otherAddressLine({host, container, registered, configured}: OtherAddress): string {
  return `${container} is registered at ${registered}, which is no address of ${host} now; the configuration says ${configured}: \`pgaf apply --change-addresses\` registers it there`;
}

/** The monitor's address that most nodes use. If no node reports one, the address that the monitor's container was created with. */
function monitorAddress({monitor, nodes}: DesiredCluster, surveys: readonly HostSurvey[]): string | undefined {
  const places = nodes.flatMap(({host, container}) => {
    const place = surveys.find(survey => survey.host === host)?.containers.get(container)?.registration?.place;
    return place === undefined || place === 'disabled' ? [] : [hostIn(place)];
  });
  const count = (place: string) => places.filter(each => each === place).length;
  return places.toSorted((a, b) => count(b) - count(a))[0] ?? createdWith(surveys, monitor);
}

/** The host in an address such as `10.0.0.13:6000/pg_auto_failover?sslmode=require`. */
function hostIn(place: string): string {
  return /^\[?(.*?)\]?:\d+(\/|$)/.exec(place)?.[1] ?? place;
}

/** The address in the Compose file that a container was created with. */
function createdWith(surveys: readonly HostSurvey[], {host, container}: DesiredContainer): string | undefined {
  const survey = surveys.find(each => each.host === host);
  if (survey?.containers.has(container) !== true) return undefined;
  const {environment} = serviceIn(survey.files.get('docker-compose.yml') ?? '', container);
  const {PGAF_HOSTNAME: address} = recordOf(environment);
  return typeof address === 'string' ? address : undefined;
}

/** Whether the VMs resolve two names to the same address. This machine may resolve them differently. */
function isSame(surveys: readonly HostSurvey[], one: string, other: string): boolean {
  const addresses = numbersOf(surveys, other);
  return numbersOf(surveys, one).some(each => addresses.includes(each));
}

/** Whether an address is on one of a VM's own interfaces. */
function isAt(surveys: readonly HostSurvey[], survey: HostSurvey | undefined, address: string): boolean {
  return numbersOf(surveys, address).some(each => survey?.addresses.includes(each));
}

/** The IP addresses to which the VMs resolve a name. Debian resolves a machine's own name to loopback, which is useless to other hosts. */
export function numbersOf(surveys: readonly Pick<HostSurvey, 'peers'>[], address: string): readonly string[] {
  const resolved = surveys
    .flatMap(({peers}) => peers.filter(each => each.address === address))
    .flatMap(each => each.resolved);
  return [address, ...resolved].filter(each => !isLoopback(each));
}
