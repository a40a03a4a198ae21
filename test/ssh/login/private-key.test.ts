import {mkdtemp, readFile, rm, writeFile} from 'node:fs/promises';
import {tmpdir} from 'node:os';
import path from 'node:path';
import ssh2 from 'ssh2';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {readKeyFile, unlock} from '../../../source/ssh/login/private-key.ts';
import {SshQuestions} from '../../../source/ssh/login/questions.ts';
import {newKey, publicKey} from '../sshd.ts';

describe('an encrypted key', () => {
  let directory: string;
  beforeAll(async () => {
    directory = await mkdtemp(path.join(tmpdir(), 'pgaf-keys-'));
  });
  afterAll(() => rm(directory, {recursive: true}));

  test.each([
    ['ed25519', []],
    ['ecdsa', ['-Z', 'aes256-cbc']],
    ['rsa', ['-Z', 'aes128-ctr', '-a', '3']],
    ['ed25519', ['-Z', 'aes256-gcm@openssh.com', '-a', '2']],
    ['ecdsa', ['-m', 'PEM']],
  ])('of type %s made with %j is opened by its passphrase and by no other', async (type, more) => {
    const file = path.join(directory, [type, ...more].join('').replaceAll(/[^a-z0-9]/gi, '_'));
    await newKey(file, type, 'pässword', more);
    const read = await readKeyFile(file);
    if (read.kind !== 'encrypted') throw new Error(`the key is ${read.kind}`);
    const typed = ['password', '', 'pässword'];
    const never = async () => undefined;
    const ask = {
      passphrase: async () => typed.shift(),
      password: never,
      keyboardInteractive: never,
      trustHostKey: never,
    };
    const opened = await unlock(read, new SshQuestions(ask));
    expect(typed).toEqual([]);
    if (!opened.ok) throw new Error(opened.problem.detail);
    expect(opened.value.isPrivateKey()).toBe(true);
    expect(opened.value.getPublicSSH().toString('base64')).toBe((await publicKey(file)).split(' ')[1]);
    const signed = opened.value.sign('data');
    const publicHalf = ssh2.utils.parseKey(await readFile(`${file}.pub`));
    if (publicHalf instanceof Error) throw publicHalf;
    expect(publicHalf.verify('data', signed)).toBe(true);
  });
});

test('a key that was copied from a chat or a web page says what came along with it', async () => {
  const directory = await mkdtemp(path.join(tmpdir(), 'pgaf-keys-'));
  const file = path.join(directory, 'key');
  await newKey(file, 'ed25519', '');
  const key = await readFile(file, 'utf8');
  const reasonFor = async (text: string) => {
    await writeFile(file, text);
    const read = await readKeyFile(file);
    return read.kind === 'unusable' ? read.reason : read.kind;
  };
  await rm(`${file}.pub`);
  expect(await reasonFor(`\ufeff${key.replaceAll('\n', '\r\n')}`)).toBe('open');
  expect(await reasonFor(`\`\`\`\n${key}\`\`\`\n`)).toContain('lines that mark a code block');
  expect(await reasonFor(key.replaceAll(/^/gm, '\u00a0'))).toContain('no-break spaces');
  expect(await reasonFor(key.replaceAll(/^/gm, '  '))).toContain('begin with spaces');
  await rm(directory, {recursive: true});
});
