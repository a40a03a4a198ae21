import {execFileSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {filesInTarball} from '../../../source/logs/sources/tarball.ts';
import {packTarball} from '../../../source/simulator/host-shell/docker/copy.ts';

const contents = {'a.log': 'one\n'.repeat(400), 'b.log': '', 'c.log': 'a word: ustar ➜\n'};

function tarballOf(format: string): Buffer {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-tar-'));
  onTestFinished(() => rmSync(folder, {recursive: true, force: true}));
  mkdirSync(join(folder, 'log'));
  for (const [name, text] of Object.entries(contents)) {
    writeFileSync(join(folder, 'log', name), text);
    utimesSync(join(folder, 'log', name), 1_768_446_767, 1_768_446_767);
  }
  return execFileSync('tar', ['-C', folder, `--format=${format}`, '--sort=name', '-cf', '-', 'log']);
}

const told = (tarball: Buffer) => filesInTarball(tarball).map(({name, data}) => [name, data.toString()]);
const all = Object.entries(contents).map(([name, text]) => [`log/${name}`, text]);

test.each(['ustar', 'gnu', 'posix'])('a tarball in the format %s has its files', format => {
  const tarball = tarballOf(format);
  expect(told(tarball)).toEqual(all);
  expect(filesInTarball(tarball)[0]).toMatchObject({size: 1600, modifiedAt: 1_768_446_767_000});
});

test('a tarball without its beginning has the files that are whole, or the rest of the only one', async () => {
  const tarball = tarballOf('ustar');
  expect(told(tarball.subarray(1536))).toEqual(all.slice(1));
  const single = Buffer.from(await packTarball([['a.log', contents['a.log']]]));
  const [rest, ...others] = filesInTarball(single.subarray(1024));
  expect([rest?.name, rest?.size, rest?.data.toString(), others]).toEqual(['', Number.NaN, 'one\n'.repeat(272), []]);
});

test('the simulated docker writes such tarballs', async () => {
  expect(told(Buffer.from(await packTarball(all.map(([name = '', text = '']) => [name, text] as const))))).toEqual(all);
});
