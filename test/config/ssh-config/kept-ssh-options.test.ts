import {chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import path from 'node:path';
import {afterEach, beforeEach, expect, test, vi} from 'vitest';
import {bad} from '../../../source/cluster/problem.ts';
import {keptSshOptions} from '../../../source/config/ssh-config/kept-ssh-options.ts';
import {sshConfigFileReader} from '../../../source/config/ssh-config/ssh-config-file.ts';
import type {SshOptionsReader} from '../../../source/config/ssh-config/ssh-options.ts';

let home: string;
let asked: string[];

beforeEach(() => {
  // What is not waited for is never written, also after the test.
  vi.useFakeTimers({toFake: ['setTimeout', 'clearTimeout']});
  home = mkdtempSync(path.join(tmpdir(), 'pgaf-kept-ssh-'));
  asked = [];
  mkdirSync(path.join(home, 'bin'));
  write('bin/ssh', 'a client');
  write('config', 'Include more\nHost db-*\n  User postgres\n');
  write('more', 'Host db-1\n  HostName 10.0.0.1\n');
});

afterEach(() => {
  vi.useRealTimers();
  rmSync(home, {recursive: true, force: true});
});

function write(name: string, text: string): void {
  writeFileSync(path.join(home, name), text);
}

const config = () => ({homeDirectory: home, localUser: 'me', configFiles: [path.join(home, 'config')]});

/** A start of pgaf: what it knows of a host, and what it had to ask ssh for is added to `asked`. */
async function start(destination: string, program = 'build 1'): Promise<string> {
  const client: SshOptionsReader = (name, given) => {
    asked.push(name);
    return sshConfigFileReader(config())(name, given);
  };
  const kept = keptSshOptions(path.join(home, 'cache'), program, path.join(home, 'bin'));
  const options = await kept(config(), async () => client)(destination, {port: 22});
  if (!options.ok) throw new Error(options.problem.message);
  return `${options.value.user}@${options.value.hostName}`;
}

const isKept = (name: string) =>
  vi.waitFor(() => expect(readFileSync(path.join(home, 'cache/ssh-options.json'), 'utf8')).toContain(name), 60_000);

test('asks ssh once for each host, also after a new start', async () => {
  expect(await start('db-1')).toBe('postgres@10.0.0.1');
  await isKept('db-1');
  expect(await start('db-1')).toBe('postgres@10.0.0.1');
  expect(asked).toEqual(['db-1']);
  expect(await start('db-2')).toBe('postgres@db-2');
  expect(asked).toEqual(['db-1', 'db-2']);
});

test('asks again when an included file, the client or pgaf has changed', async () => {
  await start('db-1');
  await isKept('db-1');
  write('more', 'Host db-1\n  HostName 10.0.0.9\n');
  expect(await start('db-1')).toBe('postgres@10.0.0.9');
  await isKept('10.0.0.9');
  write('bin/ssh', 'a newer client');
  await start('db-1');
  await isKept('db-1');
  await start('db-1', 'build 2');
  expect(asked).toEqual(['db-1', 'db-1', 'db-1', 'db-1']);
});

test.each([
  ['a program', 'Match exec "test -e /run/vpn"\n  User vpn\n'],
  ['the network', 'Match localnetwork 10.0.0.0/8\n  User inside\n'],
  ['a name server', 'CanonicalizeHostname yes\n'],
  ['a variable', `Host *\n  IdentityFile $${'{KEYS}'}/id\n`],
  ['files that only ssh finds', 'Include conf.d/[0-9]*.conf\n'],
  ["files in another person's home", 'Include ~anna/.ssh/shared\n'],
])('keeps nothing where ssh_config depends on %s', async (_what, text) => {
  write('more', text);
  await start('db-1');
  await start('db-1');
  expect(asked).toEqual(['db-1', 'db-1']);
});

test('believes no answers that somebody else could have written', async () => {
  await start('db-1');
  await isKept('db-1');
  chmodSync(path.join(home, 'cache/ssh-options.json'), 0o666);
  await start('db-1');
  expect(asked).toEqual(['db-1', 'db-1']);
});

test('does not keep what was read without ssh', async () => {
  vi.useFakeTimers({toFake: ['setTimeout']});
  try {
    const kept = keptSshOptions(path.join(home, 'cache'), 'build', path.join(home, 'bin'));
    const reader = kept(config(), async () => undefined);
    expect(await reader('db-1', {})).toMatchObject({value: {hostName: '10.0.0.1'}});
    // Nothing is waiting to be written.
    expect(vi.getTimerCount()).toBe(0);
  } finally {
    vi.useRealTimers();
  }
});

test('keeps no failure', async () => {
  const kept = keptSshOptions(path.join(home, 'cache'), 'build', path.join(home, 'bin'));
  const failing: SshOptionsReader = async name => {
    asked.push(name);
    return bad('configuration', 'ssh_config cannot be read');
  };
  const reader = kept(config(), async () => failing);
  expect((await reader('db-1', {})).ok).toBe(false);
  expect((await reader('db-1', {})).ok).toBe(false);
  expect(asked).toEqual(['db-1', 'db-1']);
});
