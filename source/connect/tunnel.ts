import {createHash} from 'node:crypto';
import {once} from 'node:events';
import {createServer, type Socket} from 'node:net';
import {type Duplex, pipeline} from 'node:stream';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';

/** The node that accepts writes, and the way to its PostgreSQL. */
export type TunnelEnd = {name: string; open(): Promise<Outcome<Duplex>>};

export type TunnelEnvironment = {
  /** Undefined while no node is known to accept writes. */
  primary(): TunnelEnd | undefined;
  /** Calls the listener whenever the primary may have changed. */
  subscribe(listener: () => void): () => void;
  say(line: string): void;
};

export type Tunnel = {port: number; close(): void};

/** A new client waits this long for a primary, which covers a failover. */
const patienceMs = 60_000;

/** A cluster always gets the same port, so that a saved connection stays valid, and does not lead to another cluster tomorrow. */
export function tunnelPort(cluster: string): number {
  return 15_000 + (createHash('sha256').update(cluster).digest().readUInt16BE() % 1000);
}

/** Listens on loopback, and connects each client to the primary. A session ends when another node has become the primary. */
export async function openTunnel(port: number, {primary, subscribe, say}: TunnelEnvironment): Promise<Outcome<Tunnel>> {
  /** The node of each client; undefined while it waits for one. */
  const clients = new Map<Socket, string | undefined>();
  let last = primary()?.name;

  async function connect(client: Socket, {name, open}: TunnelEnd): Promise<void> {
    clients.set(client, name);
    client.setTimeout(0);
    const opened = await open();
    if (opened.ok) return void pipeline(client, opened.value, client, () => opened.value.destroy());
    say(opened.problem.message);
    client.destroy();
  }

  function follow(): void {
    const end = primary();
    if (end === undefined) return;
    if (end.name !== last) say(`The tunnel now leads to ${end.name}.`);
    last = end.name;
    for (const [client, node] of clients) {
      if (node === undefined) void connect(client, end);
      else if (node !== end.name) client.destroy();
    }
  }

  const server = createServer({noDelay: true}, client => {
    clients.set(client, undefined);
    client.on('error', () => client.destroy()).on('close', () => clients.delete(client));
    client.setTimeout(patienceMs, () => {
      say('No node accepts writes, so a client was not connected: `pgaf triage` says why.');
      client.destroy();
    });
    follow();
  });
  try {
    await once(server.listen(port, '127.0.0.1'), 'listening');
  } catch (error) {
    return bad('command-failed', `the tunnel cannot listen on port ${port}: ${errorText(error)}`, {
      remedy: 'use the tunnel that is open already, or end the program that has this port',
    });
  }
  server.on('error', error => say(errorText(error)));
  const unsubscribe = subscribe(follow);
  const address = server.address();
  return good({
    port: typeof address === 'object' && address !== null ? address.port : port,
    close() {
      unsubscribe();
      server.close();
      for (const client of clients.keys()) client.destroy();
    },
  });
}
