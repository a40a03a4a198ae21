import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {createServer} from 'node:net';
import {tmpdir} from 'node:os';
import path from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import type {HostSettings} from '../../../source/ssh/host-settings.ts';
import {unsupportedKeys} from '../../../source/ssh/login/unsupported-keys.ts';

const words = (...texts: (string | Buffer)[]) =>
  Buffer.concat(
    texts.flatMap(text => {
      const content = Buffer.from(text);
      const length = Buffer.alloc(4);
      length.writeUInt32BE(content.length);
      return [length, content];
    }),
  );

test('security keys are named, whether a file or the agent has them', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'pgaf-token-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const [file, agentSocket] = [path.join(folder, 'id_ed25519_sk'), path.join(folder, 'agent')];
  const publicKey = words('sk-ssh-ed25519@openssh.com', Buffer.alloc(32), 'ssh:');
  const oneKey = Buffer.from([0, 0, 0, 1]);
  const body = Buffer.concat([
    Buffer.from('openssh-key-v1\0'),
    words('none', 'none', ''),
    oneKey,
    words(publicKey, Buffer.alloc(64)),
  ]);
  writeFileSync(
    file,
    `-----BEGIN OPENSSH PRIVATE KEY-----\n${body.toString('base64')}\n-----END OPENSSH PRIVATE KEY-----\n`,
  );
  // The answer to a request for the list: its type, the number of keys, and each with its comment.
  const answer = words(Buffer.concat([Buffer.from([12, 0, 0, 0, 1]), words(publicKey, 'token of Ann')]));
  const agent = createServer(socket => socket.once('data', () => socket.write(answer)));
  await new Promise<void>(resolve => agent.listen(agentSocket, resolve));
  onTestFinished(() => void agent.close());
  const settings: HostSettings = {
    ...{name: 'vm1', address: '192.0.2.1', port: 22, user: 'ann', identityFiles: [file], identitiesOnly: false},
    ...{agentSocket, knownHostsFiles: [], jump: []},
  };
  expect(await unsupportedKeys(settings)).toEqual([
    `the security key ${file}`,
    'the security key token of Ann of the agent',
  ]);
});
