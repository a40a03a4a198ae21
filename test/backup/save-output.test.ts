import {mkdtempSync, readdirSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {Readable} from 'node:stream';
import {expect, onTestFinished, test} from 'vitest';
import {saveOutput} from '../../source/backup/save-output.ts';
import {bad, good, type Outcome} from '../../source/outcome/outcome.ts';

async function saved(end: Outcome<void>) {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-export-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const program = {stdout: Readable.from([Buffer.from('PGDMP')]), ended: Promise.resolve(end), close: () => undefined};
  const {ok} = await saveOutput(program, join(folder, 'shop.dump'));
  return {ok, files: readdirSync(folder).map(name => [name, readFileSync(join(folder, name), 'utf8')])};
}

test('an export has its name once pg_dump has succeeded', async () => {
  expect(await saved(good(undefined))).toEqual({ok: true, files: [['shop.dump', 'PGDMP']]});
});

test('an export that fails halfway leaves no file', async () => {
  expect(await saved(bad('command-failed', 'the server has gone'))).toEqual({ok: false, files: []});
});
