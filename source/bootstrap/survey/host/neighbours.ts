import type {VmPort} from '../../../cluster/readings/machine/closed-port.ts';
import type {MonitorReading} from '../../../cluster/servers/monitor-reading.ts';
import {closedPorts, type PortTester} from '../../../docker/machine/closed-ports.ts';
import {clusterPorts} from '../../files/cluster-ports.ts';
import type {DesiredCluster, DesiredContainer} from '../../files/desired-cluster.ts';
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
  const addresses = [registered, configured]
    .flatMap(({monitor, nodes}) => [monitor, ...nodes])
    .map(each => each.address);
  const reach = async (target: DesiredContainer) => {
    const mayListen = registered.settings.network === 'host' && isUnknownToAll(target, surveys, monitor);
    return {place: placeOf(target), blocked: await blockedHosts(target, hosts, mayListen)};
  };
  const [targets, peers] = await Promise.all([
    Promise.all([registered.monitor, ...registered.nodes].map(reach)),
    Promise.all(hosts.map(host => surveyPeers(addresses, argv => host.run(argv, {deadlineMs})))),
  ]);
  const spare = await trySparePorts(registered, surveys, hosts);
  return surveys.map(survey => {
    const closedSparePorts = spare.filter(({from}) => from === survey.host).map(({place}) => place);
    const placesWith = (how: 'dropped' | 'rejected') =>
      targets.filter(({blocked}) => blocked.get(survey.host) === how).map(({place}) => place);
    const own = peers[hosts.findIndex(({name}) => name === survey.host)];
    return own === undefined
      ? survey
      : {...survey, cutOff: placesWith('dropped'), rejected: placesWith('rejected'), closedSparePorts, peers: own};
  });
}

/**
 * Tries the ports of each VM on which it has no server of PostgreSQL: those of its router, and that of the monitor. A port that Docker publishes
 * bypasses ufw, so a test without the container says nothing about it.
 */
async function trySparePorts(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  hosts: readonly ProbingHost[],
): Promise<readonly {from: string; place: string}[]> {
  if (cluster.settings.network !== 'host') return [];
  const servers = [cluster.monitor, ...cluster.nodes];
  const {ports: all, testers} = portsOfVms(cluster, hosts);
  const ports = all.filter(({host, port}) => !servers.some(each => each.host === host && each.port === port));
  const isNew = surveys.every(({containers, docker}) => containers.size === 0 && docker && 'version' in docker);
  if (!isNew) return (await closedPorts(ports, testers)).map(each => ({from: each.from, place: placeOf(each)}));
  const ofVm = async ({host, listeningPorts}: HostSurvey) => {
    const results = [];
    // One after the other, because each test takes a session on every VM.
    for (const target of ports.filter(each => each.host === host && !listeningPorts.includes(each.port)))
      for (const from of (await blockedHosts(target, hosts, true)).keys()) results.push({from, place: placeOf(target)});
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
