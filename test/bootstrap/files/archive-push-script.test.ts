import {spawnSync} from 'node:child_process';
import {mkdirSync, readdirSync, readFileSync, readlinkSync, realpathSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {archivePushScript} from '../../../source/bootstrap/files/archive-push-script.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';

const wal = (timeline: number, number: number) => `${timeline}`.padStart(8, '0') + `${number}`.padStart(16, '0');

/** Runs the script in a PGDATA with these WAL files. The stand-in for pgBackRest notes each push, and then runs `onPush`. */
function archive(file: string, {local = [file], archived = [''], state = 'ready', onPush = ':'} = {}) {
  const folder = realpathSync(temporaryFolder());
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text, {mode: 0o755});
  mkdirSync(join(folder, 'pg_wal'));
  for (const name of local) write(`pg_wal/${name}`, '');
  write('postmaster.pid', `1\n${state}\n`);
  write('pushed', '');
  write(
    'listed',
    archived
      .map(name => (name.endsWith('.history') ? `15-1/${name}\n` : `15-1/0/${name}-${'ab'.repeat(20)}.gz\n`))
      .join(''),
  );
  write(
    'pgbackrest',
    `#!/bin/sh\ncase $* in *repo-ls*) cat listed ;; *archive-push*) basename "$3" >>pushed; ${onPush} ;; esac\n`,
  );
  const env = {PATH: `${folder}:${process.env.PATH}`};
  const argv = ['-c', archivePushScript, 'push', '--stanza=orders', `pg_wal/${file}`];
  const {status} = spawnSync('sh', argv, {cwd: folder, env, stdio: 'ignore'});
  const pushed = readFileSync(join(folder, 'pushed'), 'utf8').trim().split('\n');
  return {status, pushed, left: readdirSync('/proc').filter(pid => folderOf(pid) === folder)};
}

function folderOf(pid: string): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/cwd`);
  } catch {
    return undefined;
  }
}

test('a file is archived, and no process is left', () => {
  expect(archive(wal(1, 5))).toEqual({status: 0, pushed: [wal(1, 5)], left: []});
});

test('a new primary first archives what the earlier ones have left, and nothing from before the archive', () => {
  const histories = ['00000002.history', '00000003.history'];
  const earlier = [wal(1, 1), wal(1, 2), wal(1, 3), wal(1, 4), wal(2, 4), wal(2, 5)];
  const local = [...histories, ...earlier, `${wal(2, 6)}.partial`, wal(3, 6), wal(3, 7)];
  const {status, pushed} = archive('00000003.history', {local, archived: [wal(1, 2)]});
  expect([status, pushed.at(-1)]).toEqual([0, '00000003.history']);
  expect(pushed).toHaveLength(5);
  expect(pushed).toEqual(expect.arrayContaining([wal(1, 3), wal(2, 4), wal(2, 5), ...histories]));
});

test('an archive that hangs does not keep PostgreSQL from stopping', () => {
  expect(archive(wal(1, 5), {state: 'stopping', onPush: 'exec sleep 3600'})).toEqual({
    status: 1,
    pushed: [wal(1, 5)],
    left: [],
  });
});

test('another copy in the archive counts only for a file of an earlier timeline', () => {
  const statusOf = (file: string) => archive(file, {local: ['00000002.history', file], onPush: 'exit 45'}).status;
  expect([statusOf(wal(1, 5)), statusOf(wal(2, 6))]).toEqual([0, 1]);
});
