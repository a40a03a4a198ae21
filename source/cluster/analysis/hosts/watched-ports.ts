import {isCreatedByPgaf} from '../../readings/containers/start-script-revision.ts';
import type {VmPort} from '../../readings/machine/closed-port.ts';
import {current, latest} from '../../sample.ts';
import {isLoopback} from '../../setup/network.ts';
import type {HostSnapshot, Snapshot} from '../../snapshot.ts';
import {matchNodes} from '../nodes/match-nodes.ts';

/** Every VM tries the ports of every VM, so the work grows with the square of their number. */
const mostVms = 8;

/**
 * The ports that the VMs must reach on each other: those of the nodes and the routers, and on every VM that of the monitor, which `pgaf recover` may move
 * there. Only the VMs that answer count, and only in a cluster that pgaf has created with host networking. `configured` has the address of each host.
 */
export function watchedPorts({hosts, monitor}: Snapshot, configured: ReadonlyMap<string, string>): readonly VmPort[] {
  const rows = matchNodes(latest(monitor)?.value.nodes ?? [], hosts).flatMap(({row, host, container}) =>
    row !== undefined && host !== undefined && container !== undefined ? [[host.name, row.host] as const] : [],
  );
  // A VM without a node has no row. Its configured address counts only if the nodes use theirs.
  const isAsConfigured = rows.length > 0 && rows.every(([name, address]) => configured.get(name) === address);
  const addresses = new Map(isAsConfigured ? configured : rows);
  const monitorPort = hosts.find(host => host.monitor !== undefined)?.monitor?.port;
  return hosts
    .filter(usesHostNetwork)
    .slice(0, mostVms)
    .flatMap(({name: host, node, router}) => {
      const address = addresses.get(host);
      if (address === undefined || isLoopback(address)) return [];
      const ports = [node?.port, monitorPort, router?.port, router?.readPort, router?.pool?.port];
      return [...new Set(ports)].flatMap(port => (port === undefined ? [] : {host, address, port}));
    });
}

function usesHostNetwork({link, containers, node, monitor}: HostSnapshot): boolean {
  const server = latest(containers)?.value.find(({name}) => name === (node ?? monitor)?.container);
  return current(link) !== undefined && isCreatedByPgaf(server) && server?.making?.network === 'host';
}
