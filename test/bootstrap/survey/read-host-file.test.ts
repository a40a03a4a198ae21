import {spawnSync} from 'node:child_process';
import {chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import path from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {readHostFile} from '../../../source/bootstrap/survey/host/read-host-file.ts';
import {good} from '../../../source/outcome/outcome.ts';

const nobody = 65_534;

/** Only root can switch to another user. */
test.skipIf(process.getuid?.() !== 0)('a file of another SSH user is hidden, not missing', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'pgaf-read-'));
  onTestFinished(() => rmSync(folder, {recursive: true, force: true}));
  chmodSync(folder, 0o755);
  const file = path.join(folder, 'opt', 'secrets.env');
  mkdirSync(path.dirname(file));
  writeFileSync(file, 'secret\n', {mode: 0o600});
  const read = (wanted: string, uid: number) =>
    readHostFile(wanted, async ([command = '', ...words]) => {
      const {status, stdout, stderr} = spawnSync(command, words, {uid, encoding: 'utf8'});
      return good({exitCode: status, signal: null, stdout, stderr});
    });
  expect(await read(file, 0)).toBe('secret\n');
  expect(await read(file, nobody)).toEqual({path: file, owner: 'root', user: 'nobody'});
  expect(await read(`${file}.other`, nobody)).toBeUndefined();
  chmodSync(path.dirname(file), 0o700);
  expect(await read(file, nobody)).toEqual({path: path.dirname(file), owner: 'root', user: 'nobody'});
  chownSync(file, nobody, nobody);
  chmodSync(path.dirname(file), 0o755);
  expect(await read(file, nobody)).toBe('secret\n');
});
