import type {VmPort} from '../../../cluster/readings/machine/closed-port.ts';
import type {MonitorReading} from '../../../cluster/servers/monitor-reading.ts';
import {parseAddress} from '../../../config/address.ts';
import {closedPorts, type PortTester} from '../../../docker/machine/closed-ports.ts';
import {clusterPorts} from '../../files/cluster-ports.ts';
import {clientAddressesOf, type DesiredCluster, type DesiredContainer} from '../../files/desired-cluster.ts';
import {stillClosed} from '../firewall-rules.ts';
import {blockedHosts, type ProbingHost} from './blocked-ports.ts';
import type {HostSurvey} from './facts.ts';
import {surveyPeers} from './peers.ts';

const deadlineMs = 15_000;

/**
 * Adds to each survey how its host resolves and reaches the other hosts. Connections are tried to the addresses in `registered`, which the cluster
 * really uses. The addresses in `configured` are only resolved, for comparison.
 */
export async function withNeighbours(
  configured: DesiredCluster,
  registered: DesiredCluster,
  {surveys, monitor}: {surveys: readonly HostSurvey[]; monitor: MonitorReading | undefined},
  connectionOf: (host: string) => ProbingHost | undefined,
): Promise<readonly HostSurvey[]> {
  const hosts = surveys.flatMap(({host, unreachable}) => (unreachable === undefined && connectionOf(host)) || []);
  const addresses = [...namedAddresses(registered), ...namedAddresses(configured)];
  const reach = async (target: DesiredContainer) => {
    // No rule of a firewall helps a VM that does not answer at all.
    if (hosts.every(({name}) => name !== target.host)) return [];
    const mayListen = registered.settings.network === 'host' && isUnknownToAll(target, surveys, monitor);
    return [...(await blockedHosts(target, hosts, mayListen))].map(([from, how]) => ({...target, from, how}));
  };
  const [targets, peers] = await Promise.all([
    Promise.all([registered.monitor, ...registered.nodes].map(reach)),
    Promise.all(hosts.map(host => surveyPeers(addresses, argv => host.run(argv, {deadlineMs})))),
  ]);
  const spare = await trySparePorts(registered, surveys, hosts);
  const resolved = surveys.map(survey => ({
    ...survey,
    peers: peers[hosts.findIndex(({name}) => name === survey.host)] ?? [],
  }));
  const closed = stillClosed(registered, resolved, [
    ...targets.flat(),
    ...spare.map(path => ({...path, how: 'spare'})),
  ]);
  return resolved.map(survey => {
    const places = (how: string) => closed.filter(path => path.from === survey.host && path.how === how).map(placeOf);
    return {...survey, cutOff: places('dropped'), rejected: places('rejected'), closedSparePorts: places('spare')};
  });
}

/** The addresses that the hosts have to resolve: those of the VMs, and the names of clients. */
export function namedAddresses({monitor, nodes, settings}: DesiredCluster): readonly string[] {
  const names = clientAddressesOf(settings).filter(each => parseAddress(each).kind === 'name' && !each.startsWith('.'));
  return [...[monitor, ...nodes].map(({address}) => address), ...names];
}

/**
 * Tries the ports of each VM on which it has no server of PostgreSQL: those of its router, and that of the monitor. A port that Docker publishes
 * bypasses ufw, so a test without the container says nothing about it.
 */
async function trySparePorts(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  hosts: readonly ProbingHost[],
): Promise<readonly (VmPort & {from: string})[]> {
  if (cluster.settings.network !== 'host') return [];
  const servers = [cluster.monitor, ...cluster.nodes];
  const {ports: all, testers} = portsOfVms(cluster, hosts);
  const ports = all.filter(({host, port}) => !servers.some(each => each.host === host && each.port === port));
  const isNew = surveys.every(({containers, docker}) => containers.size === 0 && docker && 'version' in docker);
  if (!isNew) return closedPorts(ports, testers);
  const ofVm = async ({host, listeningPorts}: HostSurvey) => {
    const results = [];
    // One after the other, because each test takes a session on every VM.
    for (const target of ports.filter(each => each.host === host && !listeningPorts.includes(each.port)))
      for (const from of (await blockedHosts(target, hosts, true)).keys()) results.push({...target, from});
    return results;
  };
  return (await Promise.all(surveys.map(ofVm))).flat();
}

/** Every port that the VMs among these hosts may need, and those VMs. */
export function portsOfVms(
  {monitor, nodes, settings}: DesiredCluster,
  hosts: readonly ProbingHost[],
): {ports: readonly VmPort[]; testers: readonly PortTester[]} {
  const testers = hosts.flatMap(connection => {
    const server = [...nodes, monitor].find(({host}) => host === connection.name);
    return server === undefined ? [] : {connection, address: server.address};
  });
  const ports = testers.flatMap(({connection: {name: host}, address}) => {
    const servers = [...nodes.filter(node => node.host === host), monitor];
    return clusterPorts(servers, settings.router).map(port => ({host, address, port}));
  });
  return {ports, testers};
}

function placeOf({address, port}: VmPort): string {
  return `${address}:${port}`;
}

/** Whether no server is about to open a port, and no client knows it yet. Only then can a listener on it disturb nobody. */
function isUnknownToAll(
  {host, container, address, port}: DesiredContainer,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
): boolean {
  const own = surveys.find(each => each.host === host);
  if (own?.docker === undefined || 'problem' in own.docker || own.containers.has(container)) return false;
  return monitor === undefined
    ? surveys.every(({containers}) => containers.size === 0)
    : monitor.nodes.every(node => node.host !== address || node.port !== port);
}
