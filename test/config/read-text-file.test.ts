import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {readTextFile} from '../../source/config/read-text-file.ts';

function fileWith(content: string | Buffer): string {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-text-'));
  onTestFinished(() => rmSync(folder, {recursive: true, force: true}));
  const file = join(folder, 'pgaf.yaml');
  writeFileSync(file, content);
  return file;
}

test('a device or a pipe without an end is refused like a file that is too large', async () => {
  expect(await readTextFile('/dev/zero', '/dev/zero')).toMatchObject({
    problem: {message: '/dev/zero has more than 1 MB, and pgaf reads 1 MB at most'},
  });
});

test('a file that is too large, or saved in another encoding, is refused with the reason', async () => {
  expect(await readTextFile(fileWith('a'.repeat(4 * 1024 * 1024)), 'pgaf.yaml')).toMatchObject({
    ok: false,
    problem: {message: 'pgaf.yaml has 4.0 MB, and pgaf reads 1 MB at most'},
  });
  expect(await readTextFile(fileWith(Buffer.from('name: Büro', 'latin1')), 'pgaf.yaml')).toMatchObject({
    ok: false,
    problem: {message: expect.stringMatching(/^pgaf\.yaml:1:8: .*not UTF-8/), remedy: 'save the file as UTF-8'},
  });
});

const text = 'name: orders\n# für 数据 🐘\n';
const utf16 = Buffer.from(`\ufeff${text}`, 'utf16le');

test.each([
  ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${text}`)],
  ['UTF-16', utf16],
  ['big-endian UTF-16', Buffer.from(utf16).swap16()],
  ['lines that end with a carriage return', Buffer.from(text.replaceAll('\n', '\r'))],
])('a text file is read from %s', async (_, bytes) => {
  expect(await readTextFile(fileWith(bytes), 'pgaf.yaml')).toEqual({ok: true, value: text});
});

test('UTF-16 without a byte-order mark is refused', async () => {
  expect(await readTextFile(fileWith(utf16.subarray(2)), 'pgaf.yaml')).toMatchObject({
    problem: {remedy: 'save the file as UTF-8'},
  });
});
