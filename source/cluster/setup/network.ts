/** An IP network: the first `length` bits of an address that has `size` bits. */
type Network = {bits: bigint; size: 32 | 128; length: number};

/** Parses `10.0.0.5`, `10.0.0.0/24` or `fd00::/8`. Returns undefined for anything else, such as a host name. */
export function parseNetwork(text: string): Network | undefined {
  const [, address = '', length] = /^([^/]*)(?:\/(\d+))?$/.exec(text) ?? [];
  const size = address.includes(':') ? 128 : 32;
  const bits = size === 32 ? ofVersion4(address) : ofVersion6(address);
  return bits === undefined ? undefined : {bits, size, length: Math.min(size, Number(length ?? size))};
}

/** Writes a network by its first address and its length: `10.0.0.0/24` for `10.0.0.11/24`. */
export function networkText({bits, size, length}: Network): string {
  const rest = BigInt(size - length);
  const digits = ((bits >> rest) << rest).toString(16).padStart(size / 4, '0');
  const parts = (digits.match(size === 32 ? /../g : /..../g) ?? []).map(part => Number.parseInt(part, 16));
  return `${size === 32 ? parts.join('.') : parts.map(part => part.toString(16)).join(':')}/${length}`;
}

export function contains(outer: Network, inner: Network): boolean {
  const rest = BigInt(outer.size - outer.length);
  return outer.size === inner.size && outer.length <= inner.length && outer.bits >> rest === inner.bits >> rest;
}

/** Whether a network holds an address, or all of another network. False if one of the texts is a host name. */
export function isInNetwork(network: string, address: string): boolean {
  const [outer, inner] = [parseNetwork(network), parseNetwork(address)];
  return outer !== undefined && inner !== undefined && contains(outer, inner);
}

/** The length of a network with this mask: 24 for `255.255.255.0`. Undefined if the text is no address. */
export function lengthOfMask(mask: string): number | undefined {
  return parseNetwork(mask)?.bits.toString(2).replaceAll('0', '').length;
}

/** Whether a host name, an address or a whole network is the loopback. Debian resolves a machine's own name to 127.0.1.1. */
export function isLoopback(text: string): boolean {
  const network = parseNetwork(text.replace(/^::ffff:(?=127\.)/, ''));
  if (network === undefined) return text === 'localhost';
  return network.size === 32 ? network.length >= 8 && network.bits >> 24n === 127n : network.bits === 1n;
}

const privateNetworks = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', '198.18.0.0/15', 'fc00::/7'];
const linkLocalNetworks = ['169.254.0.0/16', 'fe80::/10', 'fec0::/10'];

/** The bridges that lead only to the containers and guests of one machine. */
export const innerBridge = /^(docker|br-[0-9a-f]{12}$|podman|cni|virbr|lx[cd]br)/;

export function isPrivate(address: string): boolean {
  return privateNetworks.some(network => isInNetwork(network, address));
}

export function isLinkLocal(address: string): boolean {
  return linkLocalNetworks.some(network => isInNetwork(network, address));
}

export function isPublic(address: string): boolean {
  return parseNetwork(address) !== undefined && !isLoopback(address) && !isLinkLocal(address) && !isPrivate(address);
}

function ofVersion4(address: string): bigint | undefined {
  if (!/^\d{1,3}(\.\d{1,3}){3}$/.test(address)) return undefined;
  return address.split('.').reduce((bits, part) => (bits << 8n) + BigInt(part), 0n);
}

function ofVersion6(address: string): bigint | undefined {
  const inHex = address.replace(/[^:]*\.[^:]*$/, end => {
    const bits = ofVersion4(end);
    return bits === undefined ? end : `${(bits >> 16n).toString(16)}:${(bits & 0xffffn).toString(16)}`;
  });
  const [head = [], tail = []] = inHex.split('::').map(half => half.split(':').filter(part => part !== ''));
  const missing = 8 - head.length - tail.length;
  if (missing < 0 || ![...head, ...tail].every(part => /^[\da-f]{1,4}$/i.test(part))) return undefined;
  const parts = [...head, ...Array.from({length: missing}, () => '0'), ...tail];
  return parts.reduce((bits, part) => (bits << 16n) + BigInt(`0x${part}`), 0n);
}
