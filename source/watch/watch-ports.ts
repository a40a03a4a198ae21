import {watchedPorts} from '../cluster/analysis/hosts/watched-ports.ts';
import {probePlans} from '../cluster/analysis/nodes/probe-plans.ts';
import type {ClosedPort} from '../cluster/readings/machine/closed-port.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {HostConfiguration} from '../config/configuration.ts';
import {closedPorts, type PortTester} from '../docker/machine/closed-ports.ts';
import {poll} from '../scheduling/poller.ts';

type WatchedVm = {configuration: HostConfiguration; connection: PortTester['connection']};

/** The first test waits until the first readings are over. */
const restMs = {first: 20_000, open: 300_000, closed: 10_000};

/**
 * Tries the cluster's ports between the VMs every few minutes. A firewall lets established connections continue, so nothing else shows that a port
 * has closed. With `once`, the ports are tried only by `tryOnce`, and otherwise that call does nothing.
 */
export function watchPorts(
  vms: readonly WatchedVm[],
  snapshot: () => Snapshot,
  {now, once}: {now(): number; once?: boolean | undefined},
  listener: (closed: readonly ClosedPort[]) => void,
): {tryOnce(): Promise<void>; close(): void} {
  const configured = () =>
    new Map(vms.map(({configuration: {name, clusterAddress, ssh}}) => [name, clusterAddress ?? ssh.address]));
  // While a node is unwell, its own probes tell a partition from a closed port. Then only the ports that were closed before are tried.
  const isCalm = () => probePlans(snapshot()).size === 0;
  const wasClosed = ({host, port}: Pick<ClosedPort, 'host' | 'port'>, from?: string) =>
    snapshot().closedPorts?.some(each => each.host === host && each.port === port && (from ?? each.from) === each.from);

  const poller = poll<readonly ClosedPort[] | undefined>({
    now,
    firstMs: once === true ? Number.POSITIVE_INFINITY : restMs.first,
    async read(signal) {
      const all = watchedPorts(snapshot(), configured());
      const testers = vms.flatMap(({connection}) => {
        const address = all.find(({host}) => host === connection.name)?.address;
        return address === undefined ? [] : {connection, address};
      });
      const ports = isCalm() ? all : all.filter(port => wasClosed(port));
      if (ports.length === 0 || testers.length < 2) return undefined;
      const closed = await closedPorts(ports, testers, signal);
      return isCalm() ? closed : closed.filter(port => wasClosed(port, port.from));
    },
    restMs: closed => (once === true ? undefined : closed?.length === 0 ? restMs.open : restMs.closed),
    deliver: closed => listener(closed ?? []),
  });
  return {tryOnce: async () => (once === true ? poller.readAgain() : undefined), close: poller.close};
}
