import {randomInt} from 'node:crypto';
import {createSocket} from 'node:dgram';
import {type EventEmitter, once} from 'node:events';
import {createServer} from 'node:net';

/** Below 32768, where Linux begins to hand out ports to connections and to servers that ask for any port. */
const ports = {first: 23_000, end: 32_000};

/**
 * A port of loopback that stays free for its test, also while the test's server is stopped. This process holds the UDP port of the same number until
 * it ends, so no other test picks the port.
 */
export async function freePort(pick = () => randomInt(ports.first, ports.end)): Promise<number> {
  for (;;) {
    const port = pick();
    const claim = createSocket('udp4').unref();
    if ((await listens(claim.bind(port, '127.0.0.1'))) && (await isUnused(port))) return port;
    claim.close();
  }
}

async function isUnused(port: number): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1');
  if (!(await listens(server))) return false;
  await once(server.close(), 'close');
  return true;
}

async function listens(server: EventEmitter): Promise<boolean> {
  try {
    await once(server, 'listening');
    return true;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EADDRINUSE') return false;
    throw error;
  }
}
