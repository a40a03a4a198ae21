import {once} from 'node:events';
import {connect} from 'node:net';
import {duplexPair} from 'node:stream';
import {assert, expect, onTestFinished, test} from 'vitest';
import {openTunnel, type TunnelEnd} from '../../source/connect/tunnel.ts';
import {bad, good} from '../../source/outcome/outcome.ts';

/** A node that answers each message with its name. */
function node(name: string): TunnelEnd {
  return {
    name,
    async open() {
      const [near, far] = duplexPair();
      far.on('data', text => far.write(`${name} ${text}`)).on('error', () => undefined);
      return good(near);
    },
  };
}

async function tunnelTo(first: TunnelEnd | undefined) {
  let [primary, changed] = [first, () => {}];
  const said: string[] = [];
  const environment = {
    primary: () => primary,
    say: (line: string) => void said.push(line),
    subscribe(listener: () => void) {
      changed = listener;
      return () => undefined;
    },
  };
  const tunnel = await openTunnel(0, environment);
  assert(tunnel.ok);
  onTestFinished(tunnel.value.close);
  return {
    said,
    again: () => openTunnel(tunnel.value.port, environment),
    move(to: TunnelEnd | undefined) {
      primary = to;
      changed();
    },
    async client() {
      const socket = connect(tunnel.value.port, '127.0.0.1').on('error', () => undefined);
      onTestFinished(() => void socket.destroy());
      const closed = new Promise(resolve => socket.on('close', resolve));
      await once(socket, 'connect');
      const ask = async () => {
        socket.write('hello');
        return String((await once(socket, 'data'))[0]);
      };
      return {closed, ask};
    },
  };
}

test('a session lasts until another node is the primary, and a new client waits for that node', async () => {
  const tunnel = await tunnelTo(node('a'));
  const old = await tunnel.client();
  expect(await old.ask()).toBe('a hello');
  tunnel.move(undefined);
  const answer = (await tunnel.client()).ask();
  expect(await old.ask()).toBe('a hello');
  tunnel.move(node('b'));
  expect(await answer).toBe('b hello');
  await old.closed;
  expect(tunnel.said).toEqual(['The tunnel now leads to b.']);
});

test('a node that cannot be reached, and a port that is taken, are reported', async () => {
  const tunnel = await tunnelTo({name: 'a', open: async () => bad('timeout', 'a does not answer')});
  await (await tunnel.client()).closed;
  expect(tunnel.said).toEqual(['a does not answer']);
  expect(await tunnel.again()).toMatchObject({problem: {message: expect.stringContaining('EADDRINUSE')}});
});
