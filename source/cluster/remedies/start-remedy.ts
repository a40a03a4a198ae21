import {lostTogether} from '../analysis/machine-loss.ts';
import type {MonitorReachability} from '../analysis/monitor-reachability.ts';
import {isCreatedByPgaf} from '../readings/own-container.ts';
import {current} from '../sample.ts';
import type {Container, HostSnapshot, Snapshot} from '../snapshot.ts';
import {actionMove, advice, inCase, inspectMove, onHost, type Remedy} from './remedy.ts';
import {stalePidfileRemedy} from './stale-pidfile.ts';

/** The remedy that starts a container, depending on why it does not run. `name` is the name that pgaf's actions use for it. */
export function startRemedy(container: Container, host: HostSnapshot, name: string): Remedy {
  if (container.stalePidfile !== undefined) return stalePidfileRemedy(container, host.name);
  if (container.state === 'restarting') {
    return advice`Read why it gives up, ${inspectMove(host.name, `docker logs --tail 100 ${container.name}`)}`;
  }
  if (container.state === 'paused') return [onHost(host.name, `docker unpause ${container.name}`)];
  if (container.state === 'running')
    return advice`Read why it does not answer, ${inspectMove(host.name, `docker logs --tail 100 ${container.name}`)}`;
  return [actionMove('container-start', name)];
}

/** R57: if the nodes start in the wrong order, the monitor may promote a standby instead of the last primary. */
export const startAll: Remedy = advice`All nodes are down. Start them in the right order: ${actionMove('cold-start')}`;

/** The remedy that starts a monitor that is down. */
export function startMonitor({host, isGone, isAllStopped}: MonitorReachability): Remedy {
  if (isAllStopped) return startAll;
  const name = host?.monitor?.container ?? 'pg_monitor';
  const container = current(host?.containers)?.find(each => each.name === name);
  if (host !== undefined && isGone === true) return `bring the machine ${host.name} back`;
  if (host === undefined || container === undefined) return 'start its container';
  return startRemedy(container, host, name);
}

/** What helps if the monitor's VM stays away. `pgaf recover` needs containers that pgaf has created. */
export function withoutMonitorMachine(snapshot: Snapshot): Remedy {
  const isPossible = snapshot.hosts.every(host => host.monitor !== undefined || hasNoForeignNode(host));
  return withoutLostMachines(snapshot) ?? (isPossible ? inCase(actionMove('recover')) : ':explain R60');
}

/** What helps if several VMs stay away. Undefined if `pgaf recover` is not the way. */
export function withoutLostMachines(snapshot: Snapshot): Remedy | undefined {
  const lost = lostTogether(snapshot);
  if (lost.length === 0 || !snapshot.hosts.every(host => lost.includes(host) || hasNoForeignNode(host)))
    return undefined;
  const recover = inCase(actionMove('recover', undefined, {options: ['vm-is-off']}));
  return advice`turn ${lost.map(({name}) => name).join(' and ')} off at your provider, then ${recover}`;
}

function hasNoForeignNode({node, containers}: HostSnapshot): boolean {
  return node === undefined || isCreatedByPgaf(current(containers)?.find(({name}) => name === node.container));
}
