import {mkdtempDisposableSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {receiverName, receiversOf} from '../../source/config/receivers.ts';

test.each([
  ['secret-1', 'https://ann:password@hooks.example.com/T0/key?token=key\n', 'slack (https://*.example.com)'],
  ['secret-1', 'https://token.m.example.com:8443/', 'slack (https://*.example.com:8443)'],
  ['secret-1', 'https://example.com/key', 'slack (https://example.com)'],
  ['secret-1', 'http://192.0.2.1:8099/key', 'slack (http://192.0.2.1:8099)'],
  ['secret-2', 'ann:password', 'slack'],
  ['url', 'https://hooks.example.com/T0/key', 'slack (the file FOLDER/url)'],
])('a watcher names a receiver by its server, and never by a secret: %s', (file, text, expected) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'pgaf-receiver-'));
  writeFileSync(join(folder.path, file), text);
  const receivers = receiversOf([{slack: {file}}], {directory: folder.path, homeDirectory: folder.path});
  expect(receivers.map(receiverName)).toEqual([expected.replace('FOLDER', folder.path)]);
});
