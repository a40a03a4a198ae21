import {isLoopback} from '../../bootstrap/survey/host/peers.ts';
import {hostNamePattern} from '../../config/schema/configuration-schema.ts';
import {isAt, isSameName, lacksMonitor, missingNodes} from './find-cluster.ts';
import type {FoundHost} from './found-host.ts';
import type {NameResolution} from './portable-address.ts';

/** A cluster has three data nodes as a rule. Without any containers there, Enter leads to no more hosts than that. */
export const usualHosts = 3;

/** The most aliases of ssh_config that are tried. Each has to be resolved to learn its address. */
const mostAliases = 50;

/**
 * The host that is proposed next: one where the monitor knows a data node, or where a data node finds its monitor, by its name in ssh_config if
 * it has one there; else the next name of ssh_config until there is a monitor. `-`: there are no more.
 */
export async function proposeHost(
  found: readonly FoundHost[],
  {aliases, resolve}: Pick<NameResolution, 'resolve'> & {aliases: readonly string[]},
): Promise<string> {
  const taken = found.map(({name}) => name);
  const free = aliases.filter(alias => hostNamePattern.test(alias) && !taken.includes(alias));
  for (const address of wantedAddresses(found)) {
    const alias = await aliasOf(address, free, resolve);
    if (alias !== undefined) return alias;
    if (hostNamePattern.test(address) && (free.length === 0 || isSameNetwork(found))) return address;
  }
  if (found.length === 0) return free[0] ?? 'localhost';
  const missing = missingNodes(found);
  const mayBeMore =
    missing === undefined
      ? found.length < usualHosts || lacksMonitor(found)
      : missing.length > 0 && !isSameNetwork(found);
  return (mayBeMore ? free[0] : undefined) ?? '-';
}

/** Whether ssh reaches the hosts where their containers reach each other. Otherwise an address of a container leads nowhere, or to another machine. */
function isSameNetwork(found: readonly FoundHost[]): boolean {
  return found.every(host =>
    (host.containers ?? []).every(({address}) => address === undefined || isAt(host, address)),
  );
}

function wantedAddresses(found: readonly FoundHost[]): readonly string[] {
  const nodes = (missingNodes(found) ?? []).map(({host}) => host);
  const monitors = lacksMonitor(found)
    ? found.flatMap(({containers = []}) => containers.flatMap(({monitorAddress}) => monitorAddress ?? []))
    : [];
  return [...nodes, ...monitors].filter(
    address => address !== 'localhost' && !isLoopback(address) && !found.some(host => isAt(host, address)),
  );
}

async function aliasOf(
  address: string,
  aliases: readonly string[],
  resolve: NameResolution['resolve'],
): Promise<string | undefined> {
  const sameName = aliases.find(alias => isSameName(alias, address));
  if (sameName !== undefined) return sameName;
  for (const alias of aliases.slice(0, mostAliases)) {
    const settings = await resolve(alias, {});
    if (settings.ok && settings.value.address === address) return alias;
  }
  return undefined;
}
