import type {Evidence} from '../analysis/evidence.ts';
import type {RouterTraffic} from '../readings/containers/router-reading.ts';
import {current} from '../sample.ts';
import {localSource} from '../setup/open-rules.ts';
import type {Snapshot} from '../snapshot.ts';

/** The connections of clients to the routers on the VMs. A router passes its clients on to the router of the node's VM, where they would count again. */
export function routedClients({hosts}: Snapshot): RouterTraffic['clients'] {
  return hosts.flatMap(({name, router, routerTraffic}) =>
    (current(routerTraffic)?.clients ?? []).filter(
      ({address, port}) =>
        port === router?.pool?.port || !hosts.some(other => other.name !== name && other.address === address),
    ),
  );
}

/** Whether PostgreSQL sees this address for the clients of a router on the VMs. */
export function isOfRouter({hosts}: Snapshot, address: string | undefined): boolean {
  return address === localSource || hosts.some(host => host.router !== undefined && host.address === address);
}

/** With more possible addresses, naming the router says as much. */
const mostAddresses = 3;

/** A client of a router with the addresses that it may have itself. The routers must have been read within the `seconds` for which it has worked. */
export function withOwnAddress<Client extends {address?: string}>(
  {snapshot, now}: Pick<Evidence, 'snapshot' | 'now'>,
  client: Client,
  seconds: number,
): Client {
  if (!isOfRouter(snapshot, client.address)) return client;
  const addresses = [...new Set(routedClients(snapshot).map(({address}) => address))];
  const isRead = snapshot.hosts.every(({routerTraffic}) => now - (routerTraffic?.at ?? now) <= seconds * 1000);
  const isKnown = isRead && addresses.length > 0 && addresses.length <= mostAddresses;
  return isKnown ? {...client, address: addresses.join(' or ')} : client;
}
