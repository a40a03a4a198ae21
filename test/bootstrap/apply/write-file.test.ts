import {spawnSync} from 'node:child_process';
import {chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import path from 'node:path';
import {afterEach, beforeEach, describe, expect, test} from 'vitest';
import {passwordFile, passwordFileCommand} from '../../../source/bootstrap/files/password-file.ts';
import {writeCommand} from '../../../source/bootstrap/files/write-file.ts';
import {firstResult, open} from '../../ssh/hosts.ts';
import {haveSshd, startSshd} from '../../ssh/sshd.ts';
import {until} from '../../ssh/until.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'pgaf-write-'));
});
afterEach(() => rmSync(folder, {recursive: true, force: true}));

function run([command = '', ...args]: readonly string[], input: string) {
  const {status, stderr} = spawnSync(command, args, {input, encoding: 'utf8', env: {...process.env, HOME: folder}});
  return {status, stderr};
}

describe('a file that is written on a host', () => {
  test('stays as it was when only a part of the new one arrives', () => {
    const file = path.join(folder, 'made', 'secrets.env');
    expect(run(writeCommand(file, 'größer\n', '077'), 'größer\n').status).toBe(0);
    for (const part of ['', 'ano', 'another']) {
      const {status, stderr} = run(writeCommand(file, 'another\n', '077'), part);
      expect([status, stderr]).toEqual([
        1,
        expect.stringContaining('secrets.env was not changed: the connection broke'),
      ]);
      expect([readFileSync(file, 'utf8'), existsSync(`${file}.new`)]).toEqual(['größer\n', false]);
    }
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  test('is synced before it replaces the old one, and stays as it was if the disk fails', () => {
    const file = path.join(folder, 'secrets.env');
    const write = (text: string, status: number) => {
      writeFileSync(path.join(folder, 'sync'), `#!/bin/sh\necho "$1 $(cat ${file})" >&2; exit ${status}`, {
        mode: 0o755,
      });
      return run(['env', `PATH=${folder}:${process.env.PATH}`, ...writeCommand(file, text, '077')], text);
    };
    writeFileSync(file, 'old');
    expect(write('new', 0)).toEqual({status: 0, stderr: `${file}.new old\n${folder} new\n`});
    expect([write('newer', 1).status, readFileSync(file, 'utf8')]).toEqual([1, 'new']);
  });

  test('keeps its mode and its owner', () => {
    const file = path.join(folder, 'docker-compose.yml');
    writeFileSync(file, 'old\n');
    chmodSync(file, 0o640);
    const before = statSync(file);
    expect(run(writeCommand(file, 'new\n', '022'), 'new\n').status).toBe(0);
    const {mode, uid, gid} = statSync(file);
    expect([readFileSync(file, 'utf8'), mode, uid, gid]).toEqual(['new\n', before.mode, before.uid, before.gid]);
  });

  test('may be a link, which stays one', () => {
    const [file, link] = [path.join(folder, 'real'), path.join(folder, 'link')];
    writeFileSync(file, 'old\n');
    symlinkSync(file, link);
    expect(run(writeCommand(link, 'new\n', '022'), 'new\n').status).toBe(0);
    expect([readFileSync(file, 'utf8'), readFileSync(link, 'utf8'), existsSync(`${link}.new`)]).toEqual([
      'new\n',
      'new\n',
      false,
    ]);
  });

  test('may be the passwords of a node: libpq reads them only when others cannot', () => {
    const passwords = {monitorPassword: 'monitorMonitorMonitor', replicationPassword: 'replicationReplication'};
    const file = path.join(folder, '.pgpass');
    writeFileSync(file, 'old', {mode: 0o644});
    const text = passwordFile(passwords);
    expect(run(passwordFileCommand(passwords), text.slice(0, 30)).status).toBe(1);
    expect(readFileSync(file, 'utf8')).toBe('old');
    expect(run(passwordFileCommand(passwords), text).status).toBe(0);
    expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual([text, 0o600]);
  });
});

test.skipIf(!haveSshd())('a connection that is cut in the middle of a write leaves the old file', async () => {
  const sshd = await startSshd();
  try {
    const host = open(sshd.settings);
    expect(await firstResult(host)).toBeUndefined();
    const file = path.join(folder, 'docker-compose.yml');
    const deadlineMs = 10_000;
    expect(await host.run(writeCommand(file, 'old\n', '022'), {deadlineMs, stdin: 'old\n'})).toMatchObject({ok: true});
    const content = 'a line of the new file\n'.repeat(1000);
    const writing = await host.session(writeCommand(file, content, '022'), {deadlineMs, afterLoss: ['true']});
    if (!writing.ok) throw new Error(writing.problem.message);
    const half = content.slice(0, 10_000);
    writing.value.stdin.write(half);
    await until(() => existsSync(`${file}.new`) && readFileSync(`${file}.new`, 'utf8') === half);
    await sshd.stop();
    await until(() => !existsSync(`${file}.new`));
    expect(readFileSync(file, 'utf8')).toBe('old\n');
  } finally {
    await sshd.remove();
  }
});
