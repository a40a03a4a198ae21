import {once} from 'node:events';
import {connect, createServer, type Socket} from 'node:net';
import {knownHostsName} from '../../source/ssh/host-keys/known-hosts.ts';
import type {HostSettings} from '../../source/ssh/host-settings.ts';

/** A proxy to a host on loopback that delays every byte. `settings` connect through it. */
type SlowLine = {settings: HostSettings; close(): Promise<void>};

/** Opens a proxy with this round-trip time. The host keeps the name by which its key is known. */
export async function openSlowLine(settings: HostSettings, roundTripMs: number): Promise<SlowLine> {
  const sockets = new Set<Socket>();
  const later = (work: () => void) => setTimeout(work, roundTripMs / 2);
  const passOn = (from: Socket, to: Socket) => {
    sockets.add(from);
    from.on('data', chunk => later(() => to.writable && to.write(chunk)));
    from.on('end', () => later(() => to.end()));
    from.on('error', () => to.destroy());
    from.on('close', () => {
      sockets.delete(from);
      later(() => to.destroy());
    });
  };
  const server = createServer({allowHalfOpen: true, noDelay: true}, client => {
    const host = connect({host: settings.address, port: settings.port, allowHalfOpen: true, noDelay: true});
    passOn(client, host);
    passOn(host, client);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  return {
    settings: {
      ...settings,
      address: '127.0.0.1',
      port: address.port,
      hostKeyAlias: settings.hostKeyAlias ?? knownHostsName(settings.address, settings.port, undefined),
    },
    async close() {
      for (const socket of sockets) socket.destroy();
      await new Promise(resolve => server.close(resolve));
    },
  };
}
