import {uriHost} from '../../monitor/connection/connection-string.ts';
import {sslParameters} from './certificates.ts';
import type {DesiredCluster} from './desired-cluster.ts';

/**
 * With these, pg_autoctl gives up a silent connection to the monitor after 2 s, as it does a new one. Without them it waits for hours after the
 * monitor's machine has lost power. With longer ones, a primary that is cut off may miss the time in which it can stop itself (`roundSeconds`).
 */
const deadPeerParameters = [
  'keepalives_idle=1',
  'keepalives_interval=1',
  'keepalives_count=2',
  'tcp_user_timeout=2000',
];

/** The monitor's address for the data nodes: the part of its connection string after the user. */
export function monitorAddress(cluster: DesiredCluster): string {
  const {monitor, settings} = cluster;
  const address = `${uriHost(monitor.address)}:${monitor.port}/pg_auto_failover?${sslParameters(settings)}`;
  return withReach(withBinding(address, cluster), cluster);
}

/** Makes a node refuse a server at this address that does not know its password. `sslmode=require` alone accepts any certificate. */
export function withBinding(address: string, {settings}: Pick<DesiredCluster, 'settings'>): string {
  if (settings.authentication !== 'scram-sha-256' || address.includes('channel_binding=')) return address;
  return address.replace(/(?<=[?&])sslmode=require(?=&|$)/, '$&&channel_binding=require');
}

/** Gives an address of the monitor the parameters that decide how soon a node notices that the monitor is away. All other parameters stay. */
export function withReach(address: string, {monitorNumber}: Pick<DesiredCluster, 'monitorNumber'>): string {
  const [place, query = ''] = address.split('?');
  const others = query.split('&').filter(each => !/^$|^(hostaddr|keepalives_\w+|tcp_user_timeout)=/.test(each));
  const number = monitorNumber === undefined ? [] : [`hostaddr=${monitorNumber}`];
  return `${place}?${[...others, ...deadPeerParameters, ...number].join('&')}`;
}
