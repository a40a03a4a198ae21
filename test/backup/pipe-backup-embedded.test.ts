import {spawnSync} from 'node:child_process';
import {createHash} from 'node:crypto';
import {mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {PassThrough, Readable} from 'node:stream';
import {buffer} from 'node:stream/consumers';
import {gzipSync} from 'node:zlib';
import {expect, test} from 'vitest';
import {filesOfFormat} from '../../source/backup/description.ts';
import {sendBackup} from '../../source/backup/send-backup.ts';
import {bytesRead} from '../../source/backup/watchers/pipe-backup.ts';
import {watcherBackups} from '../../source/docker/watcher/watcher-volume.ts';
import {good} from '../../source/outcome/outcome.ts';
import type {HostConnection} from '../../source/ssh/host-connection.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';
import {description} from './description.ts';
import {mockHost} from './mock-host.ts';

const [dataFile, walFile] = filesOfFormat[2];

/** Sends a backup that vm1 and vm2 have to a script on vm2, which is this machine. `input` is all that pgaf has sent. */
async function sent(script: string, spoil: (folder: string) => void = () => undefined) {
  const volume = temporaryFolder();
  mkdirSync(join(volume, 'one'));
  const files = ([dataFile, walFile] as const).map(name => {
    const content = gzipSync(`${name};`);
    writeFileSync(join(volume, 'one', name), content);
    return {
      name,
      bytes: content.length,
      unpackedBytes: 100,
      sha256: createHash('sha256').update(content).digest('hex'),
    };
  });
  spoil(join(volume, 'one'));
  let input = '';
  const session: HostConnection['session'] = async argv => {
    const [program = '', ...words] = argv.map(word => word.replaceAll(watcherBackups, volume));
    const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()];
    const ended = buffer(stdin).then(async bytes => {
      input = String(bytes);
      const ran = spawnSync(program, words, {input: bytes, cwd: volume});
      Readable.from([ran.stdout]).pipe(stdout);
      Readable.from([ran.stderr]).pipe(stderr);
      await Promise.all([stdout, stderr].map(stream => new Promise(resolve => stream.on('end', resolve))));
      return {exitCode: ran.status, signal: null};
    });
    return good({stdin, stdout, stderr, ended, resize: () => undefined, close: () => undefined});
  };
  const [far, near] = [
    {host: 'vm1', prefix: ['false']},
    {host: 'vm2', prefix: ['env']},
  ];
  const backup = {name: 'one', folder: '', watcher: far, copies: [far, near]};
  const outcome = await sendBackup(
    {...backup, description: {...description, format: 2, files}},
    {host: {...mockHost('vm2', () => ({stdout: ''})).connection, session}, argv: ['sh', '-c', script], afterLoss: []},
    {progress: () => undefined, signal: new AbortController().signal, before: 'sql;'},
  );
  return {outcome, input, files, received: () => readFileSync(join(volume, 'received'), 'utf8')};
}

const receive = '{ dd bs=1 count=4 status=none; gzip -dc; } >received';

test('a backup goes from the watcher of a host to its receiver, and not through pgaf', async () => {
  const {outcome, input, received, files} = await sent(`${receive}; echo answered >&2; exit 10`);
  expect(outcome).toEqual(good({exitCode: 10, stderr: 'answered'}));
  expect([input, received()]).toEqual(['sql;', 'sql;base.tar.gz;pg_wal.tar.gz;']);
  expect(bytesRead(`read ${walFile} ${files[1]?.bytes}`, files)).toBe(200);
});

test.each([receive, 'exit 1'])('a file that has changed is damage, with the receiver `%s`', async script => {
  const {outcome} = await sent(script, folder => writeFileSync(join(folder, walFile), gzipSync('other')));
  expect(outcome).toMatchObject({
    isDamaged: true,
    problem: {message: expect.stringContaining(`${walFile} has changed`)},
  });
});

test('a file that cannot be read fails, and says nothing about the other copies', async () => {
  const {outcome} = await sent(receive, folder => rmSync(join(folder, dataFile)));
  expect(outcome).toEqual({
    ok: false,
    problem: {kind: 'internal', message: expect.stringContaining('one on vm2 cannot be read')},
  });
});
