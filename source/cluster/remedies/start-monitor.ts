import type {MonitorReachability} from '../analysis/monitor-reachability.ts';
import {current} from '../sample.ts';
import type {Remedy} from './remedy.ts';
import {startRemedy} from './start-remedy.ts';

/** What brings a monitor back that is down. */
export function startMonitor({host, isGone}: MonitorReachability): Remedy {
  const name = host?.monitor?.container ?? 'pg_monitor';
  const container = current(host?.containers)?.find(each => each.name === name);
  if (host !== undefined && isGone === true) return `bring the machine ${host.name} back`;
  if (host === undefined || container === undefined) return 'start its container';
  return startRemedy(container, host, name);
}
