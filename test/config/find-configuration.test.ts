import {chownSync, mkdtempSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {findConfiguration} from '../../source/config/find-configuration.ts';

test('./pgaf.yaml of another account is refused, unless --config names it or sudo has kept that account', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-find-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const file = join(folder, 'pgaf.yaml');
  writeFileSync(file, '');
  if (process.getuid?.() === 0) chownSync(file, 65_534, 65_534);
  const {uid} = statSync(file);
  const places = {workingDirectory: folder, homeDirectory: folder, environment: {}, userId: uid + 1};
  expect(await findConfiguration(places)).toMatchObject({
    problem: {message: expect.stringContaining('another account')},
  });
  for (const change of [{userId: uid}, {file: 'pgaf.yaml'}, {environment: {SUDO_UID: `${uid}`}}])
    expect(await findConfiguration({...places, ...change})).toEqual({ok: true, value: file});
});
