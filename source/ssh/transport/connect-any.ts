import {promises as dns, type LookupAddress} from 'node:dns';
import {connect, isIP, type Socket} from 'node:net';

/** Resolves a name to all its addresses, in the order in which the system prefers them. */
export type AddressLookup = (name: string) => Promise<readonly LookupAddress[]>;

export const systemLookup: AddressLookup = shared(name => dns.lookup(name, {all: true, order: 'verbatim'}));

/**
 * Makes concurrent look-ups of the same name share one request. With a silent name server, a look-up outlasts an attempt to connect, and the system
 * runs only two look-ups at a time.
 */
export function shared(lookup: AddressLookup): AddressLookup {
  const pending = new Map<string, ReturnType<AddressLookup>>();
  return name => pending.getOrInsertComputed(name, () => lookup(name).finally(() => pending.delete(name)));
}

/** How long one address is tried before the next one is tried as well (RFC 8305). */
const headStartMs = 250;

/**
 * A TCP connection to the first address of a name that answers. No address is given up for another, unlike in Node's own `connect`, which
 * leaves each after 250 ms and so never reaches a host that is 300 ms away. Rejects when all have failed, or the signal has aborted.
 */
export async function connectAny(
  name: string,
  port: number,
  signal: AbortSignal,
  lookup: AddressLookup,
): Promise<Socket> {
  const addresses = isIP(name) === 0 ? alternating(await lookup(name)) : [name];
  const {promise, resolve, reject} = Promise.withResolvers<Socket>();
  const attempts = new Set<Socket>();
  const errors: Error[] = [];
  let next: NodeJS.Timeout | undefined;

  const tryNext = () => {
    clearTimeout(next);
    const host = addresses.shift();
    if (host === undefined) {
      if (attempts.size === 0) reject(mostInformative(errors));
      return;
    }
    const socket = connect({host, port, noDelay: true, keepAlive: true});
    attempts.add(socket);
    socket.once('connect', () => {
      attempts.delete(socket);
      socket.removeListener('error', fail);
      resolve(socket);
    });
    const fail = (error: Error) => {
      errors.push(error);
      attempts.delete(socket);
      tryNext();
    };
    socket.once('error', fail);
    next = setTimeout(tryNext, headStartMs);
  };
  const abort = () => reject(new Error('given up'));
  signal.addEventListener('abort', abort);
  if (signal.aborted) abort();
  else tryNext();
  try {
    return await promise;
  } finally {
    clearTimeout(next);
    signal.removeEventListener('abort', abort);
    addresses.length = 0;
    for (const socket of attempts) socket.removeAllListeners('error').on('error', ignoreLateError).destroy();
  }
}

/** Orders addresses with IPv6 and IPv4 alternating, so that a family without a route delays the other one only once. */
function alternating(found: readonly LookupAddress[]): string[] {
  const first = found.filter(({family}) => family === found[0]?.family);
  const others = found.filter(({family}) => family !== found[0]?.family);
  return first
    .flatMap((address, index) => [address, ...others.slice(index, index + 1)])
    .concat(others.slice(first.length))
    .map(({address}) => address);
}

/** Chooses the error to report. If this machine has no route for IPv4 or IPv6, the error of the other family is the cause. */
export function mostInformative(errors: readonly Error[]): Error {
  const noWay = (error: Error) =>
    'code' in error && /^(ENETUNREACH|EADDRNOTAVAIL|EAFNOSUPPORT)$/.test(String(error.code));
  return errors.find(error => !noWay(error)) ?? errors[0] ?? new Error('the name has no address');
}

function ignoreLateError() {}
