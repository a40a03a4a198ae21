import {execFileSync} from 'node:child_process';
import {chmodSync, readFileSync, writeFileSync} from 'node:fs';
import path from 'node:path';
import {afterAll, beforeAll, beforeEach, describe, expect, test} from 'vitest';
import {current} from '../../../source/cluster/sample.ts';
import {removeKnownHost} from '../../../source/ssh/host-keys/known-hosts-files.ts';
import type {HostSettings} from '../../../source/ssh/host-settings.ts';
import {firstResult, open, problemOfConnecting} from '../hosts.ts';
import {startServer} from '../ssh-server.ts';
import {haveSshd, newKey, publicKey, type Sshd, startSshd} from '../sshd.ts';

const ready = haveSshd();

describe.skipIf(!ready)('host keys are checked as ssh_config says', () => {
  let sshd: Sshd;
  let knownHosts = '';
  let otherKey = '';
  beforeAll(async () => {
    sshd = await startSshd();
    await newKey(path.join(sshd.directory, 'other'), 'ed25519');
    otherKey = await publicKey(path.join(sshd.directory, 'other'));
    knownHosts = path.join(sshd.directory, 'checked');
  });
  afterAll(() => sshd.remove());
  beforeEach(() => writeFileSync(knownHosts, ''));

  const settings = (more: Partial<HostSettings>): HostSettings => ({
    ...sshd.settings,
    knownHostsFiles: [knownHosts],
    ...more,
  });

  test('the key of a replaced VM leaves known_hosts, and the other keys stay', async () => {
    writeFileSync(knownHosts, ['[10.0.0.2]:2222', '10.0.0.3'].map(name => `${name} ${otherKey.trim()}\n`).join(''));
    expect((await removeKnownHost([`${knownHosts}-missing`, knownHosts], '[10.0.0.2]:2222')).ok).toBe(true);
    expect(readFileSync(knownHosts, 'utf8')).toBe(`10.0.0.3 ${otherKey.trim()}\n`);
  });
  const line = (key: string) => `[127.0.0.1]:${sshd.port} ${key}\n`;

  test.each(['no', 'accept-new'] as const)('%s: a new key is added without a question', async policy => {
    expect(await firstResult(open(settings({strictHostKeyChecking: policy})))).toBeUndefined();
    expect(readFileSync(knownHosts, 'utf8')).toBe(line(sshd.hostKeys.ed25519));
  });

  test('accept-new refuses a changed key', async () => {
    writeFileSync(knownHosts, line(otherKey));
    expect(await problemOfConnecting(settings({strictHostKeyChecking: 'accept-new'}))).toMatchObject({
      kind: 'host-key-changed',
    });
  });

  test('no: a changed key is accepted with a warning, and the host gets no password', async () => {
    writeFileSync(knownHosts, line(otherKey));
    const host = open(settings({strictHostKeyChecking: 'no'}));
    expect(await firstResult(host)).toBeUndefined();
    expect(current(host.link())?.remarks).toEqual([expect.stringContaining('its host key has changed')]);

    const server = await startServer(context => context.reject(['password']));
    try {
      writeFileSync(knownHosts, `[127.0.0.1]:${server.settings.port} ${otherKey}\n`);
      const password = () => Promise.reject(new Error('no password is to be asked for'));
      const doubtful: HostSettings = {...server.settings, knownHostsFiles: [knownHosts], strictHostKeyChecking: 'no'};
      expect(await problemOfConnecting(doubtful, {password})).toMatchObject({kind: 'authentication'});
      expect(server.tried).toEqual(['none']);
    } finally {
      await server.close();
    }
  });

  test('yes: an unknown key is refused without a question', async () => {
    const trustHostKey = () => Promise.reject(new Error('nothing is to be asked'));
    const problem = await problemOfConnecting(settings({strictHostKeyChecking: 'yes'}), {trustHostKey});
    expect(problem).toMatchObject({kind: 'host-key-unknown', remedy: expect.stringContaining(knownHosts)});
  });

  test('/dev/null as UserKnownHostsFile: trusted for this run, and the device stays as it is', async () => {
    const never = settings({knownHostsFiles: ['/dev/null'], strictHostKeyChecking: 'no'});
    expect(await firstResult(open(never))).toBeUndefined();
    expect(readFileSync('/dev/null', 'utf8')).toBe('');
  });

  test('HostKeyAlias is the name in known_hosts, and fixes name what ssh is called with', async () => {
    const aliased = settings({hostKeyAlias: 'The-VM', sshWords: ['vm2']});
    const command = `\`ssh -o UserKnownHostsFile=${knownHosts} vm2\``;
    expect(await problemOfConnecting(aliased)).toMatchObject({remedy: expect.stringContaining(command)});
    writeFileSync(knownHosts, `the-vm ${sshd.hostKeys.ed25519}\n`);
    expect(await firstResult(open(aliased))).toBeUndefined();
  });

  test('RevokedHostKeys refuses a key that is known, as a text and as a list of ssh-keygen', async () => {
    writeFileSync(knownHosts, line(sshd.hostKeys.ed25519));
    const files = ['text', 'krl', 'sha1', 'sha256'].map(name => path.join(sshd.directory, `revoked-${name}`));
    const [text = '', krl = '', sha1 = '', sha256 = ''] = files;
    const key = path.join(sshd.directory, 'host_ed25519.pub');
    writeFileSync(text, `# stolen\n${otherKey}\n${sshd.hostKeys.ed25519} root@vm2\n`);
    execFileSync('ssh-keygen', ['-q', '-k', '-f', krl, key, `${path.join(sshd.directory, 'other')}.pub`]);
    for (const [file, kind] of [
      [sha1, 'sha1'],
      [sha256, 'sha256'],
    ] as const) {
      writeFileSync(`${file}.txt`, `${kind}: ${readFileSync(key, 'utf8')}`);
      execFileSync('ssh-keygen', ['-q', '-k', '-f', file, `${file}.txt`]);
    }
    for (const revokedHostKeysFile of files) {
      const problem = await problemOfConnecting(settings({revokedHostKeysFile}));
      expect(problem).toMatchObject({kind: 'host-key-revoked', remedy: expect.stringContaining(revokedHostKeysFile)});
    }
    writeFileSync(text, `${otherKey}\n`);
    execFileSync('ssh-keygen', ['-q', '-k', '-f', krl, `${path.join(sshd.directory, 'other')}.pub`]);
    for (const file of [text, krl]) {
      expect(await firstResult(open(settings({revokedHostKeysFile: file})))).toBeUndefined();
    }
  });

  test('a file of RevokedHostKeys that is missing refuses every host', async () => {
    writeFileSync(knownHosts, line(sshd.hostKeys.ed25519));
    expect(await problemOfConnecting(settings({revokedHostKeysFile: '/no/such/file'}))).toMatchObject({
      message: expect.stringContaining('/no/such/file'),
    });
  });
});

describe.skipIf(!ready)('a private key that other users can read', () => {
  test('is used, with a warning that ssh ignores it', async () => {
    const sshd = await startSshd();
    try {
      const quiet = open(sshd.settings);
      expect(await firstResult(quiet)).toBeUndefined();
      expect(current(quiet.link())).not.toHaveProperty('remarks');
      chmodSync(sshd.userKey, 0o644);
      const host = open(sshd.settings);
      expect(await firstResult(host)).toBeUndefined();
      expect(current(host.link())?.remarks).toEqual([
        `other users can read ${sshd.userKey}, so ssh ignores this key: chmod 600 ${sshd.userKey}`,
      ]);
    } finally {
      await sshd.remove();
    }
  });
});
