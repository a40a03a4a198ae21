import {isInNetwork, isLoopback} from '../../cluster/setup/network.ts';
import type {ApplicationDatabase} from '../../config/configuration.ts';
import type {DesiredCluster, RemovedRule} from '../files/desired-cluster.ts';
import {accessIn, describedAccess, linesIn} from '../files/pg-hba.ts';
import type {HostSurvey} from './host/facts.ts';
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

/** The survey of each node. Undefined for one whose PostgreSQL does not answer. */
export function nodeServers(
  {nodes}: DesiredCluster,
  surveys: readonly HostSurvey[],
): readonly (ServerSurvey | undefined)[] {
  return nodes.map(({host, container}) => surveys.find(each => each.host === host)?.servers.get(container));
}

/** Groups rules by their database and user. */
export function asDatabases(rules: readonly RemovedRule[]): readonly ApplicationDatabase[] {
  return [...Map.groupBy(rules, ({name, user}) => `${name} ${user}`).values()].flatMap(same =>
    same.slice(0, 1).map(({name, user}) => ({name, user, from: [...new Set(same.map(({from}) => from))]})),
  );
}
