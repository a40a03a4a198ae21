import {randomInt} from 'node:crypto';
import {once} from 'node:events';
import {createServer} from 'node:net';
import {expect, onTestFinished, test} from 'vitest';
import {z} from 'zod';
import {freePort} from './free-port.ts';

function startingWith(port: number) {
  const first = [port];
  return () => first.pop() ?? randomInt(23_000, 32_000);
}

test('a port is given out once, although nothing listens on it yet', async () => {
  const port = await freePort();
  expect(await freePort(startingWith(port))).not.toBe(port);
});

test('the port of another server is passed over', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const {port} = z.object({port: z.number()}).parse(server.address());
  expect(await freePort(startingWith(port))).not.toBe(port);
});
