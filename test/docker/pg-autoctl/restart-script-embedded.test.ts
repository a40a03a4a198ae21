import {spawnSync} from 'node:child_process';
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {notedRestartScript, restartNotes} from '../../../source/docker/pg-autoctl/keeper-process.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';

/** Runs the script on a pg_autoctl whose restart leaves the pid `after` and ends with `status`. An empty pid cannot be read. */
function restartWith(before: string, after: string, status: number) {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'pid'), before);
  const program = `case $3 in getpid) grep . pid || exit 12 ;; restart) echo $4 >>restarts; printf '${after}' >pid; exit ${status} ;; esac`;
  writeFileSync(join(cwd, 'pg_autoctl'), `#!/bin/sh\n${program}\n`, {mode: 0o755});
  const script = notedRestartScript.replace(restartNotes, 'notes-');
  const ran = spawnSync('sh', ['-c', script, 'sh', './pg_autoctl', 'do', 'service', 'restart', 'postgres'], {cwd});
  const read = (name: string) => readFileSync(join(cwd, name), 'utf8');
  return {status: ran.status, restarts: read('restarts'), notes: read('notes-postgres')};
}

test.each([
  ['succeeds', '10', '20', 0, 0],
  ['fails on the half-written pidfile, and the service has a new pid', '10', '20', 12, 0],
  ['fails, and the service keeps its pid', '10', '10', 12, 12],
  ['fails, and the service is gone', '10', '', 12, 12],
  ['fails, and the old pid is unknown', '', '10', 2, 2],
])('`service restart` %s: pid %j to %j, status %d gives %d', (_title, before, after, status, expected) => {
  expect(restartWith(before, after, status)).toEqual({
    status: expected,
    restarts: 'postgres\n',
    notes: expect.stringMatching(/^\d+\n$/),
  });
});
