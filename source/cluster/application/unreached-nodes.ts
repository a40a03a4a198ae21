import {current} from '../sample.ts';
import type {HostSnapshot, Snapshot} from '../snapshot.ts';
import type {ClientsReading} from './clients-reading.ts';

/** A standby that would get no writes as the primary. `fault` says who does not reach it. */
export type UnreachedNode = {host: string; fault: string; remedy: string};

/** Within this time after its start, every router that reaches a node is listed there. */
const reconnectMs = 15_000;

/** The standbys that a router is known not to reach. */
export function unreachedNodes({hosts, closedPorts = []}: Snapshot): readonly UnreachedNode[] {
  const primary = hosts.find(({postgres}) => current(postgres)?.inRecovery === false);
  const wanted = clientsOf(primary)?.applicationRouters ?? [];
  return hosts.flatMap(host => {
    const {name, node} = host;
    if (node === undefined || current(host.postgres)?.inRecovery !== true) return [];
    const closed = closedPorts.find(
      ({host: to, port, from}) =>
        to === name && port === node.port && hosts.some(each => each.name === from && each.router),
    );
    const clients = clientsOf(host);
    // Behind a NAT, two nodes see one router at different addresses.
    const hasFewer = clients !== undefined && (clients.applicationRouters?.length ?? 0) < wanted.length;
    const missing = hasFewer ? wanted.find(each => !clients.routers?.includes(each)) : undefined;
    const firewall = `:apply opens ufw, or prints its rules. Check other firewalls of ${name} too`;
    if (closed !== undefined)
      return {host: name, fault: `the router on ${closed.from} does not reach ${node.container}`, remedy: firewall};
    if (missing === undefined) return [];
    return {
      host: name,
      fault: `the router on ${missing} does not reach ${node.container}`,
      remedy: `${firewall}. If the node is newer than that router, :connect writes the router again`,
    };
  });
}

/** Undefined without a reading, or while the routers may still be connecting. */
function clientsOf(host: HostSnapshot | undefined): ClientsReading | undefined {
  const {serverTime = 0, startedAt = serverTime} = current(host?.postgres) ?? {};
  const upMs = serverTime - startedAt - ((host?.postgres?.at ?? 0) - (host?.seldom?.at ?? 0));
  return upMs < reconnectMs ? undefined : current(host?.seldom)?.clients;
}
