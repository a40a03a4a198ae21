import {execFileSync} from 'node:child_process';
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {secretsFile} from '../../source/bootstrap/files/secrets.ts';
import {passwordsOnHost} from '../../source/monitor/connection/credentials.ts';
import {good} from '../../source/outcome/outcome.ts';
import type {HostConnection} from '../../source/ssh/host-connection.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

test('after an interrupted change of the passwords, pgaf finds the old and the new one of the monitor', async () => {
  const folder = temporaryFolder();
  const passwords = (letter: string) => ({monitorPassword: letter.repeat(24), replicationPassword: 'r'.repeat(24)});
  writeFileSync(join(folder, 'docker-compose.yml'), '    container_name: kept_monitor\n');
  writeFileSync(join(folder, 'secrets.env'), secretsFile({...passwords('a'), next: passwords('b')}));
  const run: HostConnection['run'] = async ([program = '', ...words]) => {
    const stdout = execFileSync('sh', ['-c', '"$@"; :', 'sh', program, ...words], {encoding: 'utf8'});
    return good({exitCode: 0, signal: null, stdout, stderr: ''});
  };
  expect(await passwordsOnHost({run}, 'kept_monitor', folder)).toEqual(['a'.repeat(24), 'b'.repeat(24)]);
  expect(await passwordsOnHost({run}, 'other_monitor', folder)).toEqual([]);
});
