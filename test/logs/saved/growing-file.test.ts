import {once} from 'node:events';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {growingFile} from '../../../source/logs/saved/growing-file.ts';

test('a followed file is closed when its reader leaves, also when nothing more is written to it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-growing-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const path = join(folder, 'quiet.log');
  writeFileSync(path, 'one\n');
  const {promise: caughtUp, resolve} = Promise.withResolvers<void>();
  const stream = growingFile(path, {caughtUp: resolve, replaced: () => undefined}).resume();
  await caughtUp;
  stream.destroy();
  await once(stream, 'close');
  expect(stream.errored).toBeNull();
});
