import {spawnSync} from 'node:child_process';
import {chmodSync, mkdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {describe, expect, test} from 'vitest';
import {enableChecksumsScript} from '../../source/postgres/enable-checksums.ts';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

const programs = serverPrograms() ?? '';

/** A new PGDATA without checksums, whose folder `bin` comes first in the path. */
function node() {
  const folder = temporaryFolder();
  chmodSync(folder, 0o777);
  mkdirSync(join(folder, 'bin'));
  const env = {PATH: `${folder}/bin:${programs}:${process.env.PATH}`, PGDATA: join(folder, 'data')};
  // PostgreSQL refuses to run as root.
  const owner = process.getuid?.() === 0 ? {uid: 65_534, gid: 65_534} : {};
  const run = (script: string) => spawnSync('sh', ['-c', script], {env, cwd: folder, encoding: 'utf8', ...owner});
  const start = `pg_ctl start --silent --log log -o "-k ${folder} -h ''"`;
  expect(run(`initdb --no-sync && { pg_checksums --disable --no-sync; ${start}; }`)).toMatchObject({status: 0});
  return {folder, run, hasChecksums: () => run('pg_checksums --check').status === 0};
}

describe.skipIf(programs === '')('the script that turns on data checksums', () => {
  test('stops PostgreSQL, gives every page its checksum, and can be repeated', () => {
    const {run, hasChecksums} = node();
    expect(run(enableChecksumsScript)).toMatchObject({status: 0, stderr: ''});
    expect(hasChecksums()).toBe(true);
    expect(run(enableChecksumsScript)).toMatchObject({status: 0, stderr: ''});
  });

  test('says what to do after a crash', () => {
    const {run} = node();
    run('pg_ctl stop --mode immediate');
    expect(run(enableChecksumsScript)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('end the maintenance'),
    });
  });

  test('ends pg_checksums when somebody starts the node', () => {
    const {folder, run} = node();
    const slow = '#!/bin/sh\necho $$ >worker; touch "$PGDATA/postmaster.pid"; exec sleep 600\n';
    writeFileSync(join(folder, 'bin/pg_checksums'), slow, {mode: 0o755});
    expect(run(enableChecksumsScript)).toMatchObject({status: 1, stderr: expect.stringContaining('is being started')});
    expect(run('test -e "/proc/$(cat worker)"').status).toBe(1);
  });
});
