import {execFileSync} from 'node:child_process';
import {once} from 'node:events';
import {createServer, type Socket} from 'node:net';
import {TLSSocket} from 'node:tls';
import {onTestFinished} from 'vitest';
import {freePort} from '../free-port.ts';

const [sslRequest, cleartextRequest] = [80_877_103, Buffer.from('520000000800000003', 'hex')];

/** A new self-signed certificate, after its key. */
export function selfSigned(days = 3650): string {
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days ${days} -subj /CN=pgaf -keyout -`;
  return execFileSync('openssl', request.split(' '), {encoding: 'utf8', stdio: 'pipe'});
}

/** A stranger's server on loopback, until the test ends. It offers TLS, and asks every client for its password in clear. */
export async function startImpostor() {
  const [pair, port] = [selfSigned(), await freePort()];
  const seen = {connections: 0, passwords: [] as string[]};
  const sockets: Socket[] = [];
  const serve = (socket: Socket) => {
    sockets.push(socket.on('error', () => undefined));
    socket.once('data', (first: Buffer) => {
      if (first.length === 8 && first.readInt32BE(4) === sslRequest) {
        socket.write('S');
        return serve(new TLSSocket(socket, {isServer: true, key: pair, cert: pair}));
      }
      socket.write(cleartextRequest);
      socket.once('data', (answer: Buffer) => {
        if (answer.toString('latin1', 0, 1) === 'p') seen.passwords.push(answer.toString('utf8', 5, answer.length - 1));
        socket.destroy();
      });
    });
  };
  const server = createServer(socket => {
    seen.connections++;
    serve(socket);
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return {port, seen};
}
