import {connect} from 'node:net';
import {networkInterfaces} from 'node:os';
import {join} from 'node:path';
import type {ClosedAddress} from '../cluster/application/attempts.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {replaceFile, textOfFile} from '../config/state-files.ts';
import {poll} from '../scheduling/poller.ts';
import {number, parseJsonObject, record, text} from '../text/json.ts';

/** An address at which applications write: that of a node, or of a router. */
export type WriteAddress = Pick<ClosedAddress, 'host' | 'of' | 'address' | 'port'>;

/** When an address last worked, and from which address of this machine. */
type WorkingAddresses = Readonly<Record<string, {at: number; from: string}>>;

const everyMs = 10_000;
/** An address that has never worked is tried only once in this many rounds, because a firewall may count the attempts. */
const roundsForUnknown = 60;
const deadlineMs = 2000;
/** An address that has been closed for this long counts as closed on purpose. */
const forgottenMs = 86_400_000;
const savedEveryMs = 3_600_000;

/** The addresses of `pgaf connect` on the hosts that this machine reaches directly. Behind a tunnel, they may name other machines here. */
export function addressesOf({hosts}: ClusterConfiguration): readonly WriteAddress[] {
  return hosts.flatMap(({name: host, ssh, clusterAddress: address = ssh.address, node, router}) => {
    if (ssh.jump.length > 0 || ssh.proxyCommand !== undefined || /^(?:127\.|localhost$|::1$)/.test(ssh.address))
      return [];
    return [
      ...(node === undefined ? [] : [{host, of: 'node', address, port: node.port} as const]),
      ...(router === undefined ? [] : [{host, of: 'router', address, port: router.port} as const]),
    ];
  });
}

/** Tries the addresses from this machine, and reports those that worked and no longer do. `folder` keeps what worked for the next pgaf. */
export function watchAddresses(
  addresses: readonly WriteAddress[],
  {folder, now}: {folder: string; now(): number},
  listener: (closed: readonly ClosedAddress[]) => void,
): {close(): void} {
  const file = join(folder, 'addresses.json');
  let worked = readWorked(file);
  let round = 0;
  const over = new AbortController();

  const tryOne = async (each: WriteAddress): Promise<ClosedAddress | undefined> => {
    const at = now();
    // One lost packet is no finding.
    const first = await knock(each, over.signal);
    const answer = 'from' in first || !hasWorked(each) ? first : await knock(each, over.signal);
    if ('error' in answer) return {...each, at, error: answer.error};
    if (hasWorked(each) && at - (worked[keyOf(each)]?.at ?? 0) < savedEveryMs) return undefined;
    worked = {...worked, [keyOf(each)]: {at, from: answer.from}};
    // If this fails, the next pgaf only does not know that the address has worked.
    replaceFile(file, `${JSON.stringify({format: 1, worked})}\n`);
    return undefined;
  };

  /** A machine that has moved to another network starts afresh. */
  const hasWorked = (each: WriteAddress) => {
    const last = worked[keyOf(each)];
    const own = Object.values(networkInterfaces()).flatMap(list => list?.map(({address}) => address) ?? []);
    return last !== undefined && now() - last.at < forgottenMs && own.includes(last.from);
  };

  const poller = poll({
    async read() {
      const known = addresses.filter(hasWorked);
      if (round % roundsForUnknown === 0) for (const each of addresses) if (!known.includes(each)) void tryOne(each);
      round += 1;
      return (await Promise.all(known.map(tryOne))).filter(each => each !== undefined);
    },
    restMs: closed => (closed.length === 0 ? everyMs : deadlineMs),
    deliver: listener,
  });
  return {
    close() {
      poller.close();
      over.abort();
    },
  };
}

function keyOf({address, port}: WriteAddress): string {
  return `${address}:${port}`;
}

/** Opens a TCP connection and closes it at once. Neither PostgreSQL nor a router logs that. */
export function knock({address, port}: WriteAddress, signal: AbortSignal): Promise<{from: string} | {error: string}> {
  const {promise, resolve} = Promise.withResolvers<{from: string} | {error: string}>();
  const socket = connect({host: address, port, timeout: deadlineMs, signal});
  socket.on('connect', () => resolve({from: socket.localAddress ?? ''}));
  socket.on('timeout', () => resolve({error: 'no answer'}));
  socket.on('error', ({message}) => resolve({error: /ECONNREFUSED/.test(message) ? 'connection refused' : message}));
  return promise.finally(() => socket.destroy());
}

function readWorked(file: string): WorkingAddresses {
  const entries = Object.entries(record(parseJsonObject(textOfFile(file))?.worked));
  return Object.fromEntries(
    entries.map(([key, each]) => [key, {at: number(record(each).at) ?? 0, from: text(record(each).from) ?? ''}]),
  );
}
