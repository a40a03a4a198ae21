import type {Problem} from '../problem.ts';
import {current, problemOf} from '../sample.ts';
import type {HostSnapshot, Snapshot} from '../snapshot.ts';
import type {Evidence} from './evidence.ts';

/**
 * Why pgaf has no reading of the monitor. `down`: its own host cannot connect to it either, or its whole machine is gone, so the nodes have lost it
 * too. `unseen`: only pgaf's way there fails; the nodes may report to it, and it may fail over.
 */
export type MonitorReachability = {
  state: 'down' | 'unseen';
  problem: Problem | undefined;
  host: HostSnapshot | undefined;
  /** The whole machine of the monitor is gone. */
  isGone?: true;
};

/** What the monitor's own host says of it. The others speak of pgaf: its password, its certificate, its configuration, its connection. */
const saysDown: readonly Problem['kind'][] = ['monitor-refused', 'postgres-down', 'timeout', 'closed'];

/** Only asked where there is no current reading. */
export function monitorReachability({monitor, hosts}: Snapshot, nodeOn?: Evidence['nodeOn']): MonitorReachability {
  const host = hosts.find(each => each.monitor !== undefined);
  const problem = problemOf(monitor);
  if (host !== undefined && (nodeOn?.(host)?.gone ?? null) !== null) {
    const message = `its machine ${host.name} is gone`;
    return {state: 'down', problem: {kind: 'unreachable', message}, host, isGone: true};
  }
  if (host === undefined || current(host.link) === undefined) {
    return {state: 'unseen', problem: problemOf(host?.link) ?? problem, host};
  }
  const container = current(host.containers)?.find(each => each.name === host.monitor?.container);
  const stopped = container !== undefined && container.state !== 'running';
  // A host whose PostgreSQL is silent as well may be what does not answer pgaf: SSH hangs, or the network is cut.
  const isHostSilent = problem?.kind === 'timeout' && problemOf(host.postgres)?.kind === 'timeout';
  const down = stopped || (problem !== undefined && saysDown.includes(problem.kind) && !isHostSilent);
  return {state: down ? 'down' : 'unseen', problem, host};
}
