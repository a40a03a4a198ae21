import {fewNames} from '../../text/words.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import {failedCheck, type HostCheck} from './host-check.ts';

/** Refuses to apply a configuration that would lock out a client unasked. Its removed address must not stay open either. */
export function accessChecks({access, monitor}: DesiredCluster): readonly HostCheck[] {
  return (access?.inUse ?? []).map(({name, user, from, clients}) =>
    failedCheck(
      monitor.host,
      `access-${name}-${user}-${from}`,
      'no client is locked out',
      clients.length > 0
        ? `${user} is connected to ${name} from ${fewNames(clients)}, which the configuration does not admit`
        : `the routers admit ${user} from ${from === 'samenet' ? "the VMs' whole subnet" : from}, which the configuration does not, and pgaf cannot see their clients`,
      clients.length > 0
        ? 'add the address to `from`, or lock it out: `pgaf apply --remove-access`'
        : "make sure that `from` has your application's address, then type `pgaf apply --remove-access`",
    ),
  );
}
