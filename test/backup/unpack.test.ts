import {execFileSync} from 'node:child_process';
import {mkdirSync, readdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {gzipSync} from 'node:zlib';
import {expect, test} from 'vitest';
import {unpackFunction} from '../../source/backup/send-backup.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

test('a WAL file that was never written is left out, and a stream that breaks off fails', () => {
  const [from, to] = [temporaryFolder(), temporaryFolder()];
  mkdirSync(join(from, 'pg_wal'));
  writeFileSync(join(from, 'pg_wal/00000004000000000000000F'), Buffer.alloc(16_384));
  writeFileSync(join(from, 'pg_wal/00000005000000000000000F'), Buffer.alloc(16_384).fill(1, 0, 40));
  writeFileSync(join(from, '00000005.history'), '');
  const tar = (name: string) => execFileSync('tar', ['-cf', '-', '-C', from, name]);
  const base = tar('pg_wal');
  const stream = gzipSync(Buffer.concat([base, tar('00000005.history')]));
  const unpack = (input: Buffer) =>
    execFileSync('sh', ['-c', `${unpackFunction}; unpack "$0" ${base.length}`, to], {input, stdio: 'pipe'});
  unpack(stream);
  expect(readdirSync(join(to, 'pg_wal'))).toEqual(['00000005.history', '00000005000000000000000F']);
  expect(() => unpack(stream.subarray(0, -20))).toThrow('unexpected end of file');
});
