import {lostTogether} from '../analysis/failover/machine-loss.ts';
import type {MonitorReachability} from '../analysis/monitor/reachability.ts';
import {isCreatedByPgaf} from '../readings/containers/start-script-revision.ts';
import {current} from '../sample.ts';
import type {Container, HostSnapshot, Snapshot} from '../snapshot.ts';
import {advice, asConditional, type Fix, fixAction, fixCommand, inspectionCommand} from './fix.ts';
import {stalePidfileFix} from './stale-pidfile.ts';

/** The fix that starts a container, depending on why it does not run. `name` is the name that pgaf's actions use for it. */
export function startFix(container: Container, host: HostSnapshot, name: string): Fix {
  if (container.stalePidfile !== undefined) return stalePidfileFix(container, host.name);
  if (container.state === 'restarting') {
    return advice`Read why it gives up, ${inspectionCommand(host.name, `docker logs --tail 100 ${container.name}`)}`;
  }
  if (container.state === 'paused') return [fixCommand(host.name, `docker unpause ${container.name}`)];
  if (container.state === 'running')
    return advice`Read why it does not answer, ${inspectionCommand(host.name, `docker logs --tail 100 ${container.name}`)}`;
  return [fixAction('container-start', name)];
}

/** R57: if the nodes start in the wrong order, the monitor may promote a standby instead of the last primary. */
export const startAll: Fix = advice`All nodes are down. Start them in the right order: ${fixAction('cold-start')}`;

/** The fix that starts a monitor that is down. */
export function startMonitor({host, isGone, isAllStopped}: MonitorReachability): Fix {
  if (isAllStopped) return startAll;
  const name = host?.monitor?.container ?? 'pg_monitor';
  const container = current(host?.containers)?.find(each => each.name === name);
  if (host !== undefined && isGone === true) return `bring the machine ${host.name} back`;
  if (host === undefined || container === undefined) return 'start its container';
  return startFix(container, host, name);
}

/** What helps if the monitor's VM stays away. `pgaf recover` needs containers that pgaf has created. */
export function withoutMonitorMachine(snapshot: Snapshot): Fix {
  const isPossible = snapshot.hosts.every(host => host.monitor !== undefined || hasNoForeignNode(host));
  return withoutLostMachines(snapshot) ?? (isPossible ? asConditional(fixAction('recover')) : ':explain R60');
}

/** What helps if several VMs stay away. Undefined if `pgaf recover` is not the way. */
export function withoutLostMachines(snapshot: Snapshot): Fix | undefined {
  const lost = lostTogether(snapshot);
  if (lost.length === 0 || !snapshot.hosts.every(host => lost.includes(host) || hasNoForeignNode(host)))
    return undefined;
  const recover = asConditional(fixAction('recover', undefined, {options: ['vm-is-off']}));
  return advice`turn ${lost.map(({name}) => name).join(' and ')} off at your provider, then ${recover}`;
}

function hasNoForeignNode({node, containers}: HostSnapshot): boolean {
  return node === undefined || isCreatedByPgaf(current(containers)?.find(({name}) => name === node.container));
}
