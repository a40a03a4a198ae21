import {spawnSync} from 'node:child_process';
import {createHash} from 'node:crypto';
import {mkdtempSync, readdirSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {restoreBackup} from '../../source/bootstrap/apply/restore-backup.ts';
import {restoreScript} from '../../source/bootstrap/plan/restore-script.ts';
import {description} from './description.ts';
import {mockHost} from './mock-host.ts';

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-restore-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text, {mode: 0o755});
  return folder;
}

test.each([
  ['there is data in', {PG_VERSION: '15'}, '15'],
  ['the backup is of PostgreSQL 17', {}, '17'],
])('the host itself refuses a restore, and writes nothing: %s', (reason, data, major) => {
  const HOME = folderWith({postgres: '#!/bin/sh\necho "postgres (PostgreSQL) 15.13"'});
  const env = {HOME, PGDATA: folderWith(data), PATH: `${HOME}:${process.env.PATH}`};
  const {status, stderr} = spawnSync('sh', ['-c', restoreScript, 'restore', 'id', major], {env, encoding: 'utf8'});
  expect([status, stderr, readdirSync(HOME)]).toEqual([1, expect.stringContaining(reason), ['postgres']]);
});

test.each([
  ['succeeds with the stored files', 'data', 0, true],
  ['fails if a file has changed', 'date', 0, false],
  ['fails if the host rejects the data', 'data', 1, false],
])('a restore %s', async (_, content, exitCode, ok) => {
  const file = {bytes: 4, sha256: createHash('sha256').update('data').digest('hex')};
  const folder = folderWith({'base.tar': content, 'pg_wal.tar': 'data'});
  const restored = await restoreBackup(
    {
      kind: 'restore',
      host: 'vm1',
      container: 'pg_node1',
      backup: {
        name: 'backup',
        folder,
        description: {
          ...description,
          files: [
            {name: 'base.tar', ...file},
            {name: 'pg_wal.tar', ...file},
          ],
        },
      },
      docker: ['docker'],
      argv: ['docker', 'run', '-i'],
      applications: [],
    },
    mockHost('vm1', () => ({stdout: '', exitCode})).connection,
    {random: Buffer.alloc, host: () => undefined},
    {note: () => undefined, transferred: () => undefined, signal: new AbortController().signal},
  );
  expect(restored.ok).toBe(ok);
});
