import {isIP} from 'node:net';
import {good, type Outcome} from '../../cluster/problem.ts';
import type {GivenHost} from '../../config/ssh-config/resolve-host.ts';
import type {HostSettings} from '../../ssh/host-settings.ts';
import type {HostAccess} from './found-host.ts';

/** How names become addresses on this machine. */
export type NameResolution = {
  /** What ssh_config says of a host. */
  resolve(name: string, given: GivenHost): Promise<Outcome<HostSettings>>;
  /** The IP address of a name; undefined: it has none, or only one that leads every machine to itself. */
  lookup(name: string): Promise<string | undefined>;
};

/**
 * Resolves a host, and finds what has to stand in the file so that it means the same host on every machine: the names of ssh_config and
 * /etc/hosts mean something on this one only.
 */
export async function resolvePortably(
  name: string,
  given: HostAccess,
  {resolve, lookup}: NameResolution,
): Promise<Outcome<{given: HostAccess; settings: HostSettings}>> {
  const settings = await resolve(name, asGiven(given));
  if (!settings.ok) return settings;
  const {address, port, jump, proxyCommand} = settings.value;
  // Only the proxy knows what the address means.
  if (given.address !== undefined || proxyCommand !== undefined) return good({given, settings: settings.value});
  const number = isLocalName(address) && jump.length === 0 ? await lookup(address) : undefined;
  const portable: HostAccess = {
    ...given,
    address: number ?? (address === name ? undefined : address),
    port: given.port ?? (port === 22 ? undefined : port),
  };
  if (number === undefined) return good({given: portable, settings: settings.value});
  // Connects to what the file will say, so that the host key is asked for once.
  const again = await resolve(name, asGiven(portable));
  return again.ok ? good({given: portable, settings: again.value}) : again;
}

/** A name without a domain. */
export function isLocalName(address: string): boolean {
  return isIP(address) === 0 && !address.includes(':') && !hasDomain(address);
}

/** The last part of a domain begins with a letter: `ubuntu24.04-1` has none. */
export function hasDomain(name: string): boolean {
  return /\.[a-z][\w-]*\.?$/i.test(name);
}

function asGiven({identityFile, jump, clusterAddress: _, ...others}: HostAccess): GivenHost {
  return {
    ...others,
    ...(identityFile === undefined ? {} : {identityFiles: [identityFile]}),
    ...(jump === undefined ? {} : {jump: [jump]}),
  };
}
