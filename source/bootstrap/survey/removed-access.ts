import {isInNetwork, isLoopback, networkText, parseNetwork} from '../../cluster/setup/network.ts';
import type {ApplicationDatabase} from '../../config/configuration.ts';
import type {DesiredCluster, RemovedRule} from '../files/desired-cluster.ts';
import {accessIn, describedAccess, linesIn} from '../files/pg-hba.ts';
import type {HostSurvey} from './host/facts.ts';
import {addressOf, isLocal} from './same-network.ts';
import type {ServerSurvey} from './server.ts';

/** The applications' lines of pg_hba.conf that the configuration no longer has, each with the connected clients that no other line of pgaf admits. */
export function removedRules(cluster: DesiredCluster, surveys: readonly HostSurvey[]): readonly RemovedRule[] {
  const described = describedAccess(cluster);
  const servers = nodeServers(cluster, surveys).filter(server => server !== undefined);
  const lines = new Set(servers.flatMap(({hba}) => linesIn(hba)));
  for (const line of cluster.settings.hba) lines.delete(line.trim());
  const isVm = (address: string) => isLoopback(address) || surveys.some(each => each.addresses.includes(address));
  const hasRouters = surveys.some(({router}) => router?.container !== undefined);
  /** Undefined for a host name. */
  const admits = (from: string, address: string): boolean | undefined => {
    if (from === 'all' || (hasRouters && isVm(address))) return true;
    if (from === 'samehost') return isVm(address);
    if (from === 'samenet') return surveys.some(({networks = []}) => networks.some(each => isInNetwork(each, address)));
    return from.includes('/') ? isInNetwork(from, address) : undefined;
  };
  return [...lines]
    .flatMap(line => accessIn(line) ?? [])
    .flatMap(({name, user, from}) => {
      const left = described.filter(each => each.name === name && each.user === user).flatMap(each => each.from);
      if (left.includes(from)) return [];
      const clients = servers
        .flatMap(server => server.clients ?? [])
        .filter(client => client.database === name && client.user === user)
        .map(({address}) => address)
        .filter(address => admits(from, address) !== false && !left.some(each => admits(each, address)));
      return {name, user, from, clients: [...new Set(clients)]};
    });
}

/**
 * The addresses that a node no longer admits for an application when its `before` lines become `after`. No reading shows a job that connects only
 * now and then, so a person has to look for it there. `networks` are those of the node's VM, for which `samenet` stands.
 */
export function lockOutSentences(
  before: readonly string[],
  after: readonly string[],
  networks: readonly string[],
): readonly string[] {
  const [earlier = [], later = []] = [before, after].map(lines => lines.flatMap(line => accessIn(line) ?? []));
  const own = networks
    .filter(each => !isLocal(each))
    .flatMap(each => parseNetwork(each) ?? [])
    .map(networkText);
  const spelledOut = (from: string) => (from === 'samenet' ? own : [from]);
  return asDatabases(earlier).flatMap(({name, user, from}) => {
    const left = later.filter(each => each.name === name && each.user === user).flatMap(each => spelledOut(each.from));
    const lost = [...new Set(from.flatMap(spelledOut))].filter(
      each => !left.some(other => [each, 'all'].includes(other) || isInNetwork(other, each)),
    );
    if (lost.length === 0) return [];
    const isInLost = (address: string) => lost.some(each => each === 'all' || isInNetwork(each, address));
    const spared = [
      ...new Set(left.filter(isInLost)),
      ...(left.includes('samehost') && networks.map(addressOf).some(isInLost) ? ['the VM itself'] : []),
    ];
    return `lock ${user} out of ${name} from ${lost.join(', ')}${spared.length === 0 ? '' : `, except ${spared.join(', ')}`}. A job that connects from there later fails: add its address to \`from\` first`;
  });
}

/** The survey of each node. Undefined for one whose PostgreSQL does not answer. */
export function nodeServers(
  {nodes}: DesiredCluster,
  surveys: readonly HostSurvey[],
): readonly (ServerSurvey | undefined)[] {
  return nodes.map(({host, container}) => surveys.find(each => each.host === host)?.servers.get(container));
}

/** Groups rules by their database and user. */
export function asDatabases(rules: readonly Omit<RemovedRule, 'clients'>[]): readonly ApplicationDatabase[] {
  return [...Map.groupBy(rules, ({name, user}) => `${name} ${user}`).values()].flatMap(same =>
    same.slice(0, 1).map(({name, user}) => ({name, user, from: [...new Set(same.map(({from}) => from))]})),
  );
}
