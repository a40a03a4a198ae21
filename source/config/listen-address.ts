import {parseAddress} from './address.ts';

/** Where `pgaf serve` answers HTTP. The port 0 stands for any free port. */
export type ListenAddress = {host: string; port: number} | 'off';

export const defaultListen = '127.0.0.1:9532';

export const listenForms = 'off, a port, or an IP address with a port, such as 10.0.0.5:9532 or [::]:9532';

/** Parses `9532`, `10.0.0.5:9532`, `[::]:9532` or `off`. A port without an address means loopback. */
export function parseListen(text: string): ListenAddress | undefined {
  if (text === 'off') return text;
  const [, inBrackets, plain, port] = /^(?:\[(.+)\]:|([^:]+):)?(\d{1,5})$/.exec(text) ?? [];
  const host = inBrackets ?? (plain === undefined || plain === 'localhost' ? '127.0.0.1' : plain);
  const address = parseAddress(host);
  if (port === undefined || Number(port) > 65_535 || address.kind !== 'network' || host.includes('/')) return undefined;
  // An address of IPv6 keeps its zone, which names the interface.
  return {host: host.includes(':') ? host : address.network, port: Number(port)};
}
