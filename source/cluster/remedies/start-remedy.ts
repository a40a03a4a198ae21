import type {MonitorReachability} from '../analysis/monitor-reachability.ts';
import {current} from '../sample.ts';
import type {Container, HostSnapshot} from '../snapshot.ts';
import {actionMove, advice, inspectMove, onHost, type Remedy} from './remedy.ts';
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

/** The remedy that starts a monitor that is down. */
export function startMonitor({host, isGone}: MonitorReachability): Remedy {
  const name = host?.monitor?.container ?? 'pg_monitor';
  const container = current(host?.containers)?.find(each => each.name === name);
  if (host !== undefined && isGone === true) return `bring the machine ${host.name} back`;
  if (host === undefined || container === undefined) return 'start its container';
  return startRemedy(container, host, name);
}
