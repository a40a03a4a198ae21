import {isInNetwork, isLoopback, networkText, parseNetwork} from '../../cluster/setup/network.ts';
import {clusterPorts} from '../files/cluster-ports.ts';
import {clientAddressesOf, type DesiredCluster} from '../files/desired-cluster.ts';
import type {HostSurvey} from './host/facts.ts';
import {hasRule} from './host/ufw.ts';
import {numbersOf} from './registered-addresses.ts';
import {clientNetworks} from './router-access.ts';

export type FirewallSurvey = Pick<HostSurvey, 'host' | 'addresses' | 'networks' | 'peers' | 'ufw'>;

/** The ports that an address or a network needs on every VM. `who` names it for the user. */
type FirewallRule = {from: string; ports: readonly number[]; who: string};

/** The rules for the VMs and the applications. pgaf opens no port to every address, whatever pg_hba.conf admits. */
export function firewallRules(cluster: DesiredCluster, surveys: readonly FirewallSurvey[]): readonly FirewallRule[] {
  const {monitor, nodes, settings} = cluster;
  const rulesFor = (addresses: readonly string[], servers: readonly {port: number}[], who?: string) =>
    addresses.flatMap(address => {
      const network = parseNetwork(address);
      if (network === undefined || network.length === 0 || isLoopback(address)) return [];
      const from = network.length === network.size ? address.replace(/\/.*/, '') : networkText(network);
      return {from, ports: clusterPorts(servers, settings.router), who: who ?? from};
    });
  const servers = [...nodes, monitor];
  const machines = servers.flatMap(({address}) => numbersOf(surveys, address));
  const named = clientAddressesOf(settings);
  const clients = [
    ...clientNetworks(cluster, named, surveys),
    ...named.flatMap(name => numbersOf(surveys, name).slice(1)),
  ];
  const all = [...rulesFor(machines, servers, 'the VMs'), ...rulesFor(clients, nodes)];
  return all.filter((rule, index) => all.findIndex(({from}) => from === rule.from) === index);
}

/** The rules that pgaf adds: those that are missing where ufw is on, and pgaf may run it. A port that Docker publishes bypasses ufw. */
export function missingRules(
  cluster: DesiredCluster,
  surveys: readonly FirewallSurvey[],
): readonly (FirewallRule & {host: string; command: readonly string[]})[] {
  const wanted = cluster.settings.network === 'host' ? firewallRules(cluster, surveys) : [];
  return surveys.flatMap(({host, addresses, ufw}) =>
    wanted.flatMap(rule => {
      if (ufw?.command === undefined || addresses.includes(rule.from)) return [];
      const ports = rule.ports.filter(port => !hasRule(ufw, rule.from, port));
      return ports.length === 0 ? [] : {...rule, ports, host, command: ufw.command};
    }),
  );
}

/** Leaves out the closed ports that those rules open. `from` is the VM that does not reach the port. */
export function stillClosed<Path extends {host: string; port: number; from: string}>(
  cluster: DesiredCluster,
  surveys: readonly FirewallSurvey[],
  paths: readonly Path[],
): readonly Path[] {
  const rules = missingRules(cluster, surveys);
  return paths.filter(({host, port, from}) => {
    const {address = ''} = [...cluster.nodes, cluster.monitor].find(server => server.host === from) ?? {};
    const ofPort = rules.filter(rule => rule.host === host && rule.ports.includes(port));
    return !ofPort.some(rule => numbersOf(surveys, address).some(each => isInNetwork(rule.from, each)));
  });
}
