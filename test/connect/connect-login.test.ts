import {once} from 'node:events';
import {createServer} from 'node:net';
import {expect, onTestFinished, test} from 'vitest';
import {trySetting} from '../../source/commands/connect-login.ts';
import type {ConnectionDetails} from '../../source/connect/connection-details.ts';

const details: ConnectionDetails = {
  ...{problem: undefined, nodes: [], routers: [], certificate: undefined, file: undefined, data: [], notes: []},
  ...{database: 'shop', user: 'shop', password: 'secret', sslMode: 'disable', bindsChannel: true},
};

const message = (type: string, body: string) =>
  Buffer.concat([Buffer.from(`${type}\0\0\0`), Buffer.from([body.length + 4]), Buffer.from(body, 'latin1')]);
const ready = message('Z', 'I');

/** A server that answers the first packet in this way, and every query without a row. */
async function node(...greeting: Buffer[]) {
  const received: string[] = [];
  const server = createServer(socket => {
    socket.on('error', () => undefined);
    socket.on('data', data => {
      received.push(String(data));
      if (String(data).startsWith('X')) socket.end();
      else socket.write(Buffer.concat(String(data).startsWith('Q') ? [message('C', 'SELECT 0\0'), ready] : greeting));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const close = () => new Promise<void>(resolve => void server.close(() => resolve()));
  onTestFinished(close);
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  return {place: {host: 'vm1', of: 'node', address: '127.0.0.1', port} as const, received, close};
}

test('connect says from where it has logged in, and which node it does not reach', async () => {
  const [open, closed] = [await node(message('R', '\0\0\0\0'), ready), await node()];
  await closed.close();
  const lines = await trySetting(details, [open.place, closed.place], {hosts: []}, new AbortController().signal);
  expect(lines.slice(0, 2)).toEqual([
    expect.stringMatching(/^Tried from this machine, .+: shop logs in to 1 of 2 nodes/),
    `✖ 127.0.0.1:${closed.place.port}: connection refused`,
  ]);
});

test('a server that asks for the password in clear text does not get it', async () => {
  const {place, received} = await node(message('R', '\0\0\0\x03'));
  const [result] = await trySetting(details, [place], {hosts: []}, new AbortController().signal);
  expect(result).toContain('0 of 1');
  expect(received.join()).toContain('shop');
  expect(received.join()).not.toContain('secret');
});
