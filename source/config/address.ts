import {isIPv6} from 'node:net';
import {isInNetwork} from '../cluster/setup/network.ts';

/**
 * An address of the configuration. `text` is its form for pg_hba.conf. `network` is the same in the notation that every program reads alike: an
 * address in decimal, with a length only if the configuration has one.
 */
export type ConfiguredAddress =
  {kind: 'keyword' | 'name'; text: string} | {kind: 'network'; text: string; network: string};

/** Why a text is no address, as the end of a message about the configuration. */
export type AddressMistake = {kind: 'mistake'; cause: string};

const keywords = ['all', 'samehost', 'samenet'];
const examples = 'such as 10.0.5.7 or 10.0.5.0/24';

/** Parses the address of clients: one host, a network, a host name, a domain such as `.example.com`, or a keyword of pg_hba.conf. */
export function parseAddress(text: string): ConfiguredAddress | AddressMistake {
  if (keywords.includes(text)) return {kind: 'keyword', text};
  if (keywords.includes(text.toLowerCase()))
    return mistake(`PostgreSQL would take it for a host name: write ${text.toLowerCase()}`);
  const [address = '', length, ...rest] = text.split('/');
  if (rest.length > 0 || (length !== undefined && !/^\d+$/.test(length)))
    return mistake('expected one number after the slash, such as 10.0.5.0/24');
  if (/^[\d.]+\.\d+-[\d.]+$|^[\da-f:]*:[\da-f]*-[\da-f:]+$/i.test(address) || /^(\d+\.)+[x*](\.[x*])*$/i.test(address))
    return mistake('a range is no address: write a network, such as 10.0.5.0/24, or list each address');
  if (address.includes(':')) {
    if (!isIPv6(address)) return mistake(`expected an address without a port or brackets, ${examples} or fd00::/8`);
    return networkOf(text, address.replace(/%.*/, ''), length, 128);
  }
  if (/^(\d+|0x[\da-f]+)(\.(\d*|0x[\da-f]+))*$/i.test(address)) return ofVersion4(text, address, length);
  if (!/^\.?[\w-]+(\.[\w-]+)*\.?$/.test(address)) return mistake(`expected an address or a network, ${examples}`);
  return length === undefined ? {kind: 'name', text} : mistake('a host name cannot have a length after it');
}

/** Why a text is not the address or the name of one machine; undefined if it is. */
export function machineMistake(text: string): string | undefined {
  // A keyword of pg_hba.conf is an ordinary name here, and 127.1 is a usual way to write the loopback.
  if (keywords.includes(text.toLowerCase()) || /^127(\.0)?\.1$/.test(text)) return undefined;
  if (text.includes('/')) return 'expected the address of one machine, without a length after it';
  return causeOf(parseAddress(text));
}

/** Why a text is not the address of an https service, such as `https://s3.example.com:8443`; undefined if it is. */
export function serviceMistake(text: string): string | undefined {
  const [, host, port = '443'] = /^(?:https:\/\/)?([\w.-]+)(?::(\d+))?\/?$/.exec(text) ?? [];
  const expected = 'expected an https URL without a path, such as https://s3.eu-central-1.amazonaws.com';
  if (host === undefined) return expected;
  if (Number(port) < 1 || Number(port) > 65_535) return 'expected a port between 1 and 65535';
  return machineMistake(host) ?? (URL.canParse(`https://${host}`) ? undefined : expected);
}

/** The cause of a parser's refusal; undefined if it has accepted the text. */
export function causeOf(parsed: {kind: ConfiguredAddress['kind'] | 'line'} | AddressMistake): string | undefined {
  return parsed.kind === 'mistake' ? parsed.cause : undefined;
}

/** The form of an address for pg_hba.conf, in which one host needs a length. */
export function addressForRule(text: string): string {
  const address = parseAddress(text);
  return address.kind === 'mistake' ? text : address.text;
}

function mistake(cause: string): AddressMistake {
  return {kind: 'mistake', cause};
}

function networkOf(
  text: string,
  address: string,
  length: string | undefined,
  size: number,
): ConfiguredAddress | AddressMistake {
  if (length === undefined) return {kind: 'network', text: `${text}/${size}`, network: address};
  if (Number(length) > size) return mistake(`the length after the slash can be at most ${size}`);
  return {kind: 'network', text, network: `${address}/${Number(length)}`};
}

/**
 * PostgreSQL and ssh read IPv4 as inet_aton does: a leading zero means octal, and the last of fewer than four numbers fills the rest. A person reads
 * decimal numbers, and adds zeros at the end. An address counts only if both readings name the same network, as in `0/0`.
 */
function ofVersion4(text: string, address: string, length: string | undefined): ConfiguredAddress | AddressMistake {
  const parts = address.split('.');
  const isShort = parts.length < 4 && length === undefined;
  if (isShort || parts.length > 4 || parts.some(part => part === '' || Number(part) > 255))
    return mistake(`expected four numbers from 0 to 255, ${examples}`);
  const meant = networkOf(text, [...parts.map(Number), 0, 0, 0].slice(0, 4).join('.'), length, 32);
  if (meant.kind !== 'network') return meant;
  const numbers = parts.map(part => Number(part.replace(/^0(?=\d)/, '0o')));
  if (numbers.some(Number.isNaN)) return mistake(`a leading zero means an octal number: write ${meant.network}`);
  const bytes = [...[...numbers.slice(0, -1), 0, 0, 0].slice(0, 3), numbers.at(-1)];
  const read = bytes.join('.') + (length === undefined ? '' : `/${Number(length)}`);
  return isInNetwork(read, meant.network) ? meant : mistake(`it would be read as ${read}: write ${meant.network}`);
}
