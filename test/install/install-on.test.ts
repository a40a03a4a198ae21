import {execFileSync} from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import {writeFile} from 'node:fs/promises';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {afterAll, afterEach, beforeAll, describe, expect, test} from 'vitest';
import {installOn} from '../../source/commands/install-on.ts';
import type {CommandIo} from '../../source/commands/io/command-io.ts';
import {parseConfiguration} from '../../source/config/parsing/parse-configuration.ts';
import {heapOptions, programTarball} from '../../source/install/program-tarball.ts';
import {askNobody} from '../../source/ssh/ask.ts';
import {haveSshd, type Sshd, startSshd} from '../ssh/sshd.ts';

const ready = haveSshd();

/** An archive whose Node is a shell script that only knows its version, so that nothing of 100 MB is copied. */
async function archive(folder: string, version: string, node = `#!/bin/sh\necho ${version}\n`): Promise<string> {
  const packageFolder = join(folder, `package-${version}`);
  for (const part of ['config', 'dist/share', 'docs', 'vendor'])
    mkdirSync(join(packageFolder, part), {recursive: true});
  for (const file of [
    'package.json',
    'README.md',
    'ARCHITECTURE.md',
    'CHANGELOG.md',
    'CONTRIBUTING.md',
    'SECURITY.md',
    'LICENSE',
    'dist/cli.js',
    'dist/cli.js.4711',
    'dist/share/pgaf.1',
  ])
    writeFileSync(join(packageFolder, file), `${file} of ${version}\n`);
  const files = node === 'installed' ? node : {program: Buffer.from(node), licence: 'of Node\n'};
  const file = join(folder, `pgaf-${version}.tar.gz`);
  const tarball = await programTarball({packageFolder, node: files, name: 'pgaf'});
  await writeFile(file, tarball.pieces());
  return file;
}

describe.skipIf(!ready)('install-on, for a user without root', () => {
  let sshd: Sshd;
  let folder = '';
  const prefix = () => join(sshd.directory, '.local');
  const brought = () => join(sshd.directory, '.config/pgaf/config.yaml');

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'pgaf-install-'));
    // The tests may run as root, and root would install for all users.
    writeFileSync(join(folder, 'id'), '#!/bin/sh\necho 1000\n');
    chmodSync(join(folder, 'id'), 0o755);
    sshd = await startSshd([`ForceCommand PATH=${folder}:/usr/bin:/bin exec sh -c "$SSH_ORIGINAL_COMMAND"`]);
  });
  afterEach(() => {
    for (const path of [prefix(), dirname(brought())]) rmSync(path, {recursive: true, force: true});
  });
  afterAll(async () => {
    await sshd.remove();
    rmSync(folder, {recursive: true, force: true});
  });

  async function install(file: string, more: object = {}, serve = false) {
    const configuration = join(folder, 'pgaf.yaml');
    const {port, userKey, settings} = sshd;
    const host = {
      name: 'vm2',
      address: '127.0.0.1',
      port,
      identityFile: userKey,
      knownHostsFile: settings.knownHostsFiles,
    };
    writeFileSync(
      configuration,
      JSON.stringify({clusters: [{name: 'orders', hosts: [{...host, node: {container: 'a'}}]}], ...more}),
    );
    let stdout = '';
    let stderr = '';
    const io: CommandIo = {
      stdout: text => {
        stdout += text;
      },
      stderr: text => {
        stderr += text;
      },
      ask: askNobody,
      signal: new AbortController().signal,
      sleep: () => Promise.resolve(),
    };
    const load = {
      ...{file: configuration, workingDirectory: folder, homeDirectory: folder, accountHome: folder},
      ...{environment: {KEY: "it's S3cret"}, localUser: settings.user, sshConfigFile: '/dev/null'},
    };
    const program = new URL('file:///nowhere/dist/program.js');
    const status = await installOn({host: 'vm2', cluster: undefined, archive: file, serve, load, program}, io);
    return {status, stdout, stderr};
  }

  const installedVersion = () => execFileSync(join(prefix(), 'bin/pgaf'), {encoding: 'utf8'}).trim();

  test('installs a command that runs, and says how to start it', async () => {
    const {status, stdout} = await install(await archive(folder, '1.0'));
    expect({status, lines: stdout.split('\n')}).toEqual({
      status: 0,
      lines: [
        `pgaf 1.0 is installed on vm2: ${prefix()}/bin/pgaf`,
        `${prefix()}/bin is not in the PATH there.`,
        `start it: ssh -t vm2 ${prefix()}/bin/pgaf`,
        `the configuration of orders is in ${brought()} there, without your keys and onChange`,
        'pgaf there needs an SSH key for the hosts: log in with `ssh -A` to use the keys of your agent',
        '',
      ],
    });
    expect(installedVersion()).toBe('1.0');
    expect(existsSync(join(prefix(), 'share/man/man1/pgaf.1'))).toBe(true);
  });

  test('--serve installs the service there, with its secrets in variables and in no file or argument', async () => {
    const node = `#!/bin/sh\nshift ${heapOptions.length}\n[ "$2" = serve ] || exec echo 1.0\nshift; echo "$*"; printf '%s\\n' "$KEY" "$PGAF_SECRET_1" >"$HOME/.local/got"\n`;
    writeFileSync(join(folder, 'slack'), 'http://127.0.0.1:1/S3cret\n');
    const pagerduty = {pagerduty: {environment: 'KEY'}, url: 'http://127.0.0.1:1/v2/enqueue'};
    const notify = [{slack: {file: 'slack'}}, pagerduty, {command: ['true']}];
    const {status, stdout, stderr} = await install(await archive(folder, '1.0', node), {notify}, true);
    const served = join(dirname(brought()), 'serve.yaml');
    expect({status, stderr}).toMatchObject({status: 0});
    expect(stdout).toContain('warning: vm2 belongs to orders. If it fails, no alert about that failure is sent');
    expect(stdout).toContain(`vm2: serve --install --config ${served}\n`);
    expect(readFileSync(join(prefix(), 'got'), 'utf8')).toBe("it's S3cret\nhttp://127.0.0.1:1/S3cret\n");
    const receiversIn = (file: string) => {
      const parsed = parseConfiguration(readFileSync(file, 'utf8'), file);
      return parsed.ok ? parsed.value.content.clusters[0]?.notify : parsed.problem;
    };
    expect(receiversIn(served)).toEqual([{slack: {environment: 'PGAF_SECRET_1'}}, pagerduty]);
    expect(receiversIn(brought())).toEqual([]);
  });

  test('copies nothing when the version is there, and replaces another one', async () => {
    const first = await archive(folder, '1.0');
    await install(first);
    expect(await install(first)).toEqual({
      status: 0,
      stdout: expect.stringMatching(/^vm2 has this version already: pgaf 1.0\n/),
      stderr: '',
    });
    const {status, stdout} = await install(await archive(folder, '2.0'));
    expect({status, stdout}).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('pgaf 2.0 is installed on vm2, in place of 1.0'),
    });
    expect(installedVersion()).toBe('2.0');
    // The old version is removed, because nobody runs it.
    expect(readdirSync(join(prefix(), 'lib/pgaf'))).toHaveLength(2);
  });

  test('a tarball without Node takes that of the version which it replaces, and fails without one', async () => {
    const small = await archive(folder, '2.0', 'installed');
    expect((await install(small)).status).toBe(1);
    await install(await archive(folder, '1.0'));
    expect((await install(small)).status).toBe(0);
    expect(installedVersion()).toBe('1.0');
    expect(readFileSync(join(prefix(), 'lib/pgaf/current/README.md'), 'utf8')).toBe('README.md of 2.0\n');
    expect(readdirSync(join(prefix(), 'lib/pgaf'))).toHaveLength(2);
  });

  test('copies the configuration without local paths, and keeps one that was edited there', async () => {
    const file = await archive(folder, '1.0');
    await install(file);
    const text = readFileSync(brought(), 'utf8');
    const parsed = parseConfiguration(text, 'config.yaml');
    expect(parsed).toMatchObject({
      value: {content: {clusters: [{name: 'orders', hosts: [{name: 'vm2', port: sshd.port}]}]}},
    });
    // A `bootstrap:` of defaults would reset the settings of the cluster.
    expect(text).not.toMatch(/identityFile|knownHostsFile|bootstrap:|image:/);
    expect(statSync(brought()).mode & 0o777).toBe(0o600);
    expect((await install(file)).stdout).toContain('the configuration of orders is in');
    writeFileSync(brought(), `${text}mouse: false\n`);
    expect((await install(file)).stdout).toContain('was written or changed there, and stays as it is');
    expect(readFileSync(brought(), 'utf8')).toContain('mouse: false');
  });

  test('keeps the real port of sshd at a private address, and not a forwarded one', async () => {
    const access = {address: '127.0.0.1', identityFile: sshd.userKey, knownHostsFile: sshd.settings.knownHostsFiles};
    const hosts = [
      {...access, name: 'vm2', port: sshd.port, clusterAddress: '127.0.0.2', node: {container: 'a'}},
      {...access, name: 'vm3', port: 1, clusterAddress: '127.0.0.3', node: {container: 'b'}},
    ];
    await install(await archive(folder, '1.0'), {clusters: [{name: 'orders', hosts}]});
    const parsed = parseConfiguration(readFileSync(brought(), 'utf8'), 'config.yaml');
    expect(parsed.ok && parsed.value.content.clusters[0]?.hosts.map(({port}) => port)).toEqual([sshd.port, undefined]);
  });

  test('keeps the working version if the new one does not start', async () => {
    await install(await archive(folder, '1.0'));
    const broken = await archive(folder, '3.0', '#!/bin/sh\necho "GLIBC_2.28 not found" >&2; exit 1\n');
    const {status, stderr} = await install(broken);
    expect(status).toBe(1);
    expect(stderr).toContain('the program does not start there');
    expect(stderr).toContain('GLIBC_2.28 not found');
    expect(installedVersion()).toBe('1.0');
    const left = new Set(readdirSync(join(prefix(), 'lib/pgaf')));
    expect(left).toEqual(new Set([readlinkSync(join(prefix(), 'lib/pgaf/current')), 'current']));
  });

  test('does not replace a pgaf command that it has not installed', async () => {
    mkdirSync(join(prefix(), 'bin'), {recursive: true});
    writeFileSync(join(prefix(), 'bin/pgaf'), 'of somebody else');
    const {status, stderr} = await install(await archive(folder, '1.0'));
    expect({status, stderr}).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('was not installed by `pgaf install-on`'),
    });
    expect(existsSync(join(prefix(), 'lib'))).toBe(false);
  });
});
