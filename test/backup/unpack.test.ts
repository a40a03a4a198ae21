import {execFileSync, spawnSync} from 'node:child_process';
import {mkdirSync, readdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {gzipSync, zstdCompressSync} from 'node:zlib';
import {expect, test} from 'vitest';
import {unpackFolderFunction, unpackFunction} from '../../source/backup/unpack-function.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

const programs = [
  {program: 'gzip', extension: 'gz', compress: (data: Buffer) => gzipSync(data), error: 'unexpected end of file'},
  {program: 'zstd', extension: 'zst', compress: (data: Buffer) => zstdCompressSync(data), error: 'premature end'},
];

test.for(programs)(
  '$program: an unwritten WAL file is left out, and a broken stream fails',
  ({program, extension, compress, error}, {skip}) => {
    skip(spawnSync(program, ['--version']).status !== 0);
    const [from, to] = [temporaryFolder(), temporaryFolder()];
    mkdirSync(join(from, 'pg_wal'));
    writeFileSync(join(from, 'pg_wal/00000004000000000000000F'), Buffer.alloc(16_384));
    writeFileSync(join(from, 'pg_wal/00000005000000000000000F'), Buffer.alloc(16_384).fill(1, 0, 40));
    writeFileSync(join(from, '00000005.history'), '');
    const tar = (name: string) => execFileSync('tar', ['-cf', '-', '-C', from, name]);
    const base = tar('pg_wal');
    const stream = Buffer.concat([base, tar('00000005.history')].map(compress));
    const unpack = (input: Buffer) =>
      execFileSync('sh', ['-c', `${unpackFunction}; unpack "$0" ${base.length}`, to], {input, stdio: 'pipe'});
    unpack(stream);
    expect(readdirSync(join(to, 'pg_wal'))).toEqual(['00000005.history', '00000005000000000000000F']);
    expect(() => unpack(stream.subarray(0, -20))).toThrow(error);
    expect(() => unpack(Buffer.concat([stream, Buffer.from('changed\n')]))).toThrow();

    const [backup, copy] = [temporaryFolder(), temporaryFolder()];
    const unpackFolder = (data: Buffer) => {
      writeFileSync(join(backup, `base.tar.${extension}`), data);
      writeFileSync(join(backup, `pg_wal.tar.${extension}`), compress(tar('00000005.history')));
      execFileSync('sh', ['-c', `${unpackFolderFunction}; unpack "$0" "$1"`, copy, backup], {stdio: 'pipe'});
    };
    unpackFolder(compress(base));
    expect(readdirSync(join(copy, 'pg_wal'))).toEqual(['00000005.history', '00000005000000000000000F']);
    expect(() => unpackFolder(compress(base).subarray(0, -20))).toThrow(error);
  },
);
