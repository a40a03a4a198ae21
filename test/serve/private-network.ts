import {execFileSync} from 'node:child_process';
import {once} from 'node:events';
import {readFileSync} from 'node:fs';
import {createServer, request as forward} from 'node:http';
import {createServer as createTlsServer} from 'node:https';
import {connect, type Server} from 'node:net';
import {join} from 'node:path';
import {pipeline} from 'node:stream';
import {text} from 'node:stream/consumers';
import {onTestFinished} from 'vitest';
import {temporaryFolder} from '../robot/driver/console-program.ts';

export async function portOf(server: Server & {closeAllConnections?(): void}): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.closeAllConnections?.();
    server.close();
  });
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('it listens on a port');
  return address.port;
}

/** A proxy on loopback that asks for a password. It passes requests on only to loopback. */
export async function openProxy() {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    asked.push(request.url ?? '');
    const {port, pathname: path} = new URL(request.url ?? '');
    const options = {host: '127.0.0.1', port, path, method: request.method, headers: request.headers, agent: false};
    request.pipe(forward(options, answer => answer.pipe(response.writeHead(answer.statusCode ?? 502))));
  });
  server.on('connect', ({url = '', headers}, client) => {
    client.on('error', () => undefined);
    if (headers['proxy-authorization'] !== `Basic ${btoa('ada:S3cret')}`)
      return void client.resume().end('HTTP/1.1 407 No\r\n\r\n');
    asked.push(url);
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(client, connect(Number(url.split(':').at(-1)), '127.0.0.1'), client, () => undefined);
  });
  return {asked, url: `http://ada:S3cret@localhost:${await portOf(server)}`};
}

/** A certificate for loopback. `authority` is the file with the certificate of its private CA. */
export function privateCertificate() {
  const folder = temporaryFolder();
  const create = (name: string, ...more: string[]) => {
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', `${name}.key`];
    execFileSync('openssl', ['req', '-x509', ...key, '-subj', `/CN=${name}`, '-out', `${name}.crt`, ...more], {
      cwd: folder,
      stdio: 'pipe',
    });
  };
  create('ca');
  create('receiver', '-CA', 'ca.crt', '-CAkey', 'ca.key', '-addext', 'subjectAltName=IP:127.0.0.1');
  const [key, cert] = ['receiver.key', 'receiver.crt'].map(name => readFileSync(join(folder, name)));
  return {key, cert, authority: join(folder, 'ca.crt')};
}

export async function openPrivateReceiver() {
  const {key, cert, authority} = privateCertificate();
  const got: string[] = [];
  const server = createTlsServer({key, cert}, async (request, response) => {
    got.push(await text(request));
    response.end();
  });
  return {got, url: `https://127.0.0.1:${await portOf(server)}/S3cret`, authority};
}
