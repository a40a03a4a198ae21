import {execFile, execFileSync} from 'node:child_process';
import {randomBytes} from 'node:crypto';
import {writeFileSync} from 'node:fs';
import path from 'node:path';
import {PassThrough, type Readable} from 'node:stream';
import {promisify} from 'node:util';
import * as fc from 'fast-check';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {CommandOutputFilter} from '../../../source/ssh/channels/command-output.ts';
import {lineForLoginShell, outputMark, playLoginShell, scriptOf} from '../../../source/ssh/channels/login-shell.ts';
import {open} from '../hosts.ts';
import {haveSshd, type Sshd, startSshd} from '../sshd.ts';
import {until} from '../until.ts';

const run = promisify(execFile);

/** Login shells and how each runs one command line. */
const shells: readonly (readonly [name: string, ...argv: string[]])[] = [
  ['bash', 'bash'],
  ['dash', 'dash'],
  ['busybox', 'busybox', 'sh'],
  ['zsh', 'zsh'],
  ['fish', 'fish'],
  ['tcsh', 'tcsh'],
  ['csh', 'csh'],
];

function isInstalled(program: string): boolean {
  try {
    execFileSync('sh', ['-c', 'command -v "$1"', 'sh', program]);
    return true;
  } catch {
    // The exit status means that the shell is not installed.
    return false;
  }
}

function lineOf(argv: readonly string[]): string {
  const script = scriptOf(argv);
  if (!script.ok) throw new Error(script.problem.message);
  return lineForLoginShell(script.value, false);
}

const strangeWords = [
  `it's`,
  '!!',
  'a!b',
  '\\',
  '\\\\n',
  'two\nlines\n',
  '$HOME `id` "$(id)"',
  '*',
  '%s%%',
  'ünï 🐘',
  '',
];

describe('a login shell passes a command on to /bin/sh unchanged', () => {
  for (const [name, program = name, ...options] of shells) {
    const installed = isInstalled(program);
    test.skipIf(!installed)(installed ? name : `${name} (skipped: not installed here)`, async () => {
      const argv = ['sh', '-c', 'printf "<%s>" "$@"; echo "$((1 + 1))" >&2', 'sh', ...strangeWords];
      const {stdout, stderr} = await run(program, [...options, '-c', lineOf(argv)]);
      expect(stdout).toBe(`${outputMark}${strangeWords.map(word => `<${word}>`).join('')}`);
      expect(stderr).toBe(`${outputMark}2\n`);
    });
  }

  test('for any arguments, in short pieces without special characters', async () => {
    const word = fc
      .string({unit: 'binary', maxLength: 300})
      .filter(text => !text.includes('\0') && text.isWellFormed());
    await fc.assert(
      fc.property(fc.array(word, {maxLength: 5}), words => {
        const line = lineOf(['sh', '-c', 'exec "$@"', 'sh', ...words]);
        const pieces = line.match(/'[^']*'/g) ?? [];
        expect(line.replaceAll(/'[^']*'/g, '')).toMatch(/^\/bin\/sh -c {2}sh *$/);
        for (const piece of pieces) expect(piece).toMatch(/^'(?:\\0[0-7]{3}|[ -~]){0,1000}'$/);
        expect(line.replaceAll(/\\0[0-7]{3}/g, '')).not.toMatch(/[\\!\n]/);
      }),
    );
  });

  test('and a simulated server can decode the arguments', () => {
    const outputs = {stdout: new PassThrough(), stderr: new PassThrough()};
    const argv = ['sh', '-c', `trap 'exit' TERM; "$@"`, 'sh', ...strangeWords];
    const line = playLoginShell(lineOf(argv), outputs);
    const shown = execFileSync('sh', ['-c', `show() { printf "<%s>" "$@"; }; show ${line}`], {encoding: 'utf8'});
    expect(shown).toBe(argv.map(word => `<${word}>`).join(''));
    expect(String(outputs.stdout.read())).toBe(outputMark);
    expect(playLoginShell('uptime', outputs)).toBe('uptime');
  });
});

async function bytesOf(stream: Readable): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(chunk);
  return Buffer.concat(chunks);
}

test('the output begins after the mark, however the bytes are cut', async () => {
  const content = Buffer.concat([Buffer.from(`\0${outputMark}`), randomBytes(500)]);
  const all = Buffer.concat([Buffer.from(`Welcome, pgaf:\n${outputMark}`), content]);
  for (const size of [1, 2, 5, 17, all.length]) {
    const source = new PassThrough();
    for (let at = 0; at < all.length; at += size) source.write(all.subarray(at, at + size));
    source.end();
    expect(await bytesOf(new CommandOutputFilter(source))).toEqual(content);
  }
});

const ready = haveSshd();

describe.skipIf(!ready)('a .bashrc that prints', () => {
  let sshd: Sshd;
  const file = () => path.join(sshd.directory, 'binary');
  const binary = Buffer.concat([Buffer.from(`\0\r\n${outputMark}\x1b[0m`), randomBytes(3_000_000)]);
  beforeAll(async () => {
    sshd = await startSshd();
    writeFileSync(
      path.join(sshd.directory, '.bashrc'),
      'set -x\necho Welcome to vm2\nset -v\necho stty: no tty >&2\nexport LC_ALL=C.UTF-8\n',
    );
    writeFileSync(file(), binary);
  });
  afterAll(() => sshd.remove());

  test('leaves both outputs of a command as they are', async () => {
    const plain = execFileSync(
      'ssh',
      [
        ...[
          '-F',
          'none',
          '-p',
          String(sshd.port),
          '-i',
          sshd.userKey,
          '-o',
          'IdentitiesOnly=yes',
          '-o',
          'BatchMode=yes',
        ],
        ...['-o', `UserKnownHostsFile=${sshd.settings.knownHostsFiles[0]}`, '127.0.0.1', 'true'],
      ],
      {stdio: ['ignore', 'pipe', 'ignore']},
    );
    expect(String(plain)).toBe('Welcome to vm2\n');
    const host = open(sshd.settings);
    expect(await host.run(['sh', '-c', 'echo out; echo err >&2; exit 3'], {deadlineMs: 60_000})).toEqual({
      ok: true,
      value: {exitCode: 3, signal: null, stdout: 'out\n', stderr: 'err\n'},
    });
  });

  test('does not decide in which language programs complain', async () => {
    const script = 'echo "$LANG|$LC_ALL|$LC_MESSAGES"';
    expect(await open(sshd.settings).run(['sh', '-c', script], {deadlineMs: 60_000})).toMatchObject({
      value: {stdout: 'C.UTF-8||C\n'},
    });
  });

  test('changes no byte of a stream or a session, on a terminal neither', async () => {
    const host = open(sshd.settings);
    const streamed = await host.stream(['cat', file()], {deadlineMs: 60_000});
    const inSession = await host.session(['cat'], {deadlineMs: 60_000, afterLoss: ['true']});
    const terminal = {type: 'xterm', size: {columns: 80, rows: 24}};
    const onTerminal = await host.session(['echo', 'own'], {deadlineMs: 60_000, terminal, afterLoss: ['true']});
    if (!streamed.ok || !inSession.ok || !onTerminal.ok) throw new Error('not started');
    streamed.value.stderr.resume();
    inSession.value.stderr.resume();
    inSession.value.stdin.end(binary);
    const [first, second, third] = await Promise.all(
      [streamed, inSession, onTerminal].map(({value}) => bytesOf(value.stdout)),
    );
    expect(first?.equals(binary)).toBe(true);
    expect(second?.equals(binary)).toBe(true);
    expect(String(third)).toBe('own\r\n');
  });
});

describe('commands on a host end as they should, whatever its login shell is', () => {
  for (const [name, ...argv] of shells) {
    const runs = ready && isInstalled(argv[0] ?? name);
    test.skipIf(!runs)(runs ? name : `${name} (skipped: not installed here)`, async () => {
      // The shell of the person who runs the tests passes the line on.
      const sshd = await startSshd([`ForceCommand exec ${argv.join(' ')} -c "$SSH_ORIGINAL_COMMAND"`]);
      try {
        const host = open(sshd.settings);
        const script = 'cat; printf %s "$1" >&2; exit 3';
        const outcome = await host.run(['sh', '-c', script, 'sh', `it's !! $HOME\n`], {
          deadlineMs: 60_000,
          stdin: 'in',
        });
        expect(outcome).toMatchObject({value: {exitCode: 3, stdout: 'in', stderr: `it's !! $HOME\n`}});
        const sleeping = await host.stream(['sleep', '7601'], {deadlineMs: 60_000});
        if (!sleeping.ok) throw new Error(sleeping.problem.message);
        sleeping.value.close();
        await until(async () => (await sshd.remains('7601')).length === 0);
      } finally {
        await sshd.remove();
      }
    });
  }
});

test.skipIf(!ready)('the message of a login shell that runs nothing becomes the output', async () => {
  const sshd = await startSshd(['ForceCommand echo This account is currently not available.; exit 1']);
  try {
    expect(await open(sshd.settings).run(['true'], {deadlineMs: 60_000})).toMatchObject({
      value: {exitCode: 1, stdout: 'This account is currently not available.\n', stderr: ''},
    });
  } finally {
    await sshd.remove();
  }
});
