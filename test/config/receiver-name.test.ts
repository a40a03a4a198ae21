import {mkdtempDisposableSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {receiverName, receiversOf} from '../../source/config/receivers.ts';

test.each([
  ['secret-1', 'https://ann:password@hooks.example.com/T0/key?token=key\n', 'slack (https://hooks.example.com)'],
  ['secret-2', 'ann:password', 'slack'],
  ['url', 'https://hooks.example.com/T0/key', 'slack (the file FOLDER/url)'],
])('a watcher names a receiver by its server, and never by a secret: %s', (file, text, expected) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'pgaf-receiver-'));
  writeFileSync(join(folder.path, file), text);
  const receivers = receiversOf([{slack: {file}}], {directory: folder.path, homeDirectory: folder.path});
  expect(receivers.map(receiverName)).toEqual([expected.replace('FOLDER', folder.path)]);
});
