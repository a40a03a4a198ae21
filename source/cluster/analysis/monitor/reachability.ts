import type {Problem} from '../../../outcome/outcome.ts';
import {current, problemOf} from '../../sample.ts';
import type {HostSnapshot, Snapshot} from '../../snapshot.ts';
import {type Evidence, problemSince} from '../evidence.ts';
import {survivorsHaveLost} from '../failover/machine-loss.ts';

/**
 * Why pgaf has no reading of the monitor. `down`: the monitor's host cannot connect to it either, or the machine is gone, so the nodes have lost the
 * monitor too. `unseen`: only pgaf cannot reach the monitor. The nodes may still report to it, and it may still fail over.
 */
export type MonitorReachability = {
  state: 'down' | 'unseen';
  problem: Problem | undefined;
  host: HostSnapshot | undefined;
  /** The whole machine of the monitor is gone. */
  isGone?: true;
  /** The containers of all nodes have exited too, as after a cold stop. */
  isAllStopped?: true;
};

/** The answers that show that the monitor is down. A timeout or a closed connection may concern only this pgaf, and proves nothing. */
const saysDown: readonly Problem['kind'][] = ['monitor-refused', 'postgres-down'];

/** Says why the monitor cannot be read. Call this only when there is no current reading of the monitor. */
export function monitorReachability(snapshot: Snapshot, nodeOn?: Evidence['nodeOn']): MonitorReachability {
  const {monitor, hosts} = snapshot;
  const host = hosts.find(each => each.monitor !== undefined);
  const problem = problemOf(monitor);
  if (host !== undefined && ((nodeOn?.(host)?.gone ?? null) !== null || survivorsHaveLost(snapshot, host))) {
    const message = `its machine ${host.name} is gone`;
    return {state: 'down', problem: {kind: 'unreachable', message}, host, isGone: true};
  }
  if (host === undefined || current(host.link) === undefined) {
    return {state: 'unseen', problem: problemOf(host?.link) ?? problem, host};
  }
  if (hosts.some(({node}) => node !== undefined) && hosts.every(hasExited))
    return {state: 'down', problem, host, isAllStopped: true};
  const container = current(host.containers)?.find(each => each.name === host.monitor?.container);
  const stopped = container !== undefined && container.state !== 'running';
  const down = stopped || saysDown.some(kind => kind === problemSince(host, monitor)?.kind);
  return {state: down ? 'down' : 'unseen', problem, host};
}

/** Whether the node and the monitor of a host have exited, and nothing is known to keep them from starting. */
function hasExited({node, monitor, containers}: HostSnapshot): boolean {
  const names = [node, monitor].flatMap(each => each?.container ?? []);
  return names.every(name =>
    current(containers)?.some(each => each.name === name && each.state === 'exited' && each.stalePidfile === undefined),
  );
}

/** Another host that runs a container with the monitor's name, while the configured one does not. Somebody may have moved the monitor. */
export function otherMonitorHost({hosts}: Snapshot): HostSnapshot | undefined {
  const configured = hosts.find(({monitor}) => monitor !== undefined);
  const runsIt = (host: HostSnapshot | undefined) =>
    current(host?.containers)?.some(({name, state}) => name === configured?.monitor?.container && state === 'running');
  return runsIt(configured) === false ? hosts.find(runsIt) : undefined;
}
