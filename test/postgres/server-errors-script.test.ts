import {execFileSync} from 'node:child_process';
import {mkdirSync, utimesSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {serverErrorsScript} from '../../source/postgres/server-errors.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

/** The logs that the script prints of a PGDATA whose files were written in this order. Each holds its own name. */
function quoted(...files: readonly string[]): readonly string[] {
  const data = temporaryFolder();
  mkdirSync(join(data, 'log'));
  for (const [index, file] of ['PG_VERSION', ...files].entries()) {
    const time = Date.now() / 1000 - 20 + index;
    writeFileSync(join(data, file), `${file}\n`);
    utimesSync(join(data, file), time, time);
  }
  const printed = execFileSync('sh', ['-c', serverErrorsScript], {env: {...process.env, PGDATA: data}});
  return printed.toString().split('\n').slice(1, -1);
}

test('the logs that a server has written itself are quoted', () => {
  expect(quoted('startup.log', 'log/a.log')).toEqual(['startup.log', 'log/a.log']);
  expect(quoted('log/a.log', 'backup_label.old', 'startup.log', 'log/b.log')).toEqual(['startup.log', 'log/b.log']);
});

test('the logs that came with the data of another node are not quoted', () => {
  expect(quoted('backup_label', 'startup.log', 'log/a.log', 'backup_manifest')).toEqual([]);
  expect(quoted('log/a.log', 'backup_label', 'startup.log')).toEqual(['startup.log']);
});
