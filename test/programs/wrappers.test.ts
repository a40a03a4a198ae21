import {execFileSync} from 'node:child_process';
import {mkdirSync, readFileSync, readlinkSync, writeFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {startScriptValues} from '../../source/bootstrap/files/start-script.ts';
import {programText} from '../../source/programs/program-text.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

function container() {
  const home = temporaryFolder();
  mkdirSync(`${home}/bin`);
  for (const name of ['pg_ctl', 'pg_rewind', 'postgres', 'psql'])
    writeFileSync(`${home}/bin/${name}`, `#!/bin/sh\necho real ${name} "$@"; [ "$1" != status ] || exit 3`, {
      mode: 0o755,
    });
  writeFileSync(`${home}/cfg`, `[postgresql]\npg_ctl = ${home}/bin/pg_ctl\n`);
  writeFileSync(`${home}/gate.sh`, `echo "$*" >>${home}/calls`);
  writeFileSync(`${home}/calls`, '');
  const env = {HOME: home, PATH: `${home}/bin:${process.env.PATH}`, configuration: `${home}/cfg`};
  const shell = (script: string, more = {}) =>
    execFileSync('sh', ['-c', script], {env: {...env, ...more}, encoding: 'utf8'});
  const start = (more = {}) =>
    shell(`say() { echo "$*"; }\n${programText('start-script/wrappers.sh', startScriptValues)}\nchoose_pg_ctl`, more);
  const read = (name: string) => readFileSync(`${home}/${name}`, 'utf8');
  return {home, wrappers: `${home}/${startScriptValues.WRAPPER_FOLDER}`, shell, start, read};
}

test.each(['on', 'off'])(
  'pg_autoctl gets the wrappers, which verify the primary, with the repairs %s',
  PGAF_REPAIRS => {
    const {home, wrappers, start, read} = container();
    expect(start({PGAF_REPAIRS})).toBe('');
    expect(read('cfg')).toContain(`pg_ctl = ${wrappers}/pg_ctl\n`);
    expect(readlinkSync(`${wrappers}/psql`)).toBe(`${home}/bin/psql`);
  },
);

test('a node starts with the real pg_ctl if the wrappers cannot be written, and logs that', () => {
  const {home, wrappers, start, read} = container();
  writeFileSync(wrappers, '');
  expect(start()).toContain('an election does not wait for the replay');
  expect(read('cfg')).toContain(`pg_ctl = ${home}/bin/pg_ctl\n`);
});

test('the wrappers keep output and exit status, and call only a start script that has announced itself', () => {
  const {home, wrappers, shell, start, read} = container();
  start();
  const calls = `: node active; ${wrappers}/pg_ctl status; echo $?; ${wrappers}/pg_ctl stop; ${wrappers}/pg_rewind -x`;
  const printed = 'real pg_ctl status\n3\nreal pg_ctl stop\nreal pg_rewind -x\n';
  expect([shell(calls), read('calls')]).toEqual([printed, '']);
  expect(shell(calls, {PGAF_START_SCRIPT: `${home}/gate.sh`})).toBe(printed);
  expect(read('calls')).toBe('after-status\nbefore-overwrite -x\n');
});

test.each([
  ['2.0 and 2.1', 'status -D /data', 'promote -D /data --no-wait'],
  ['2.2', '-D /data status', '-D /data --no-wait promote'],
])('the pg_ctl wrapper tells the promotion and the status call of pg_autoctl %s apart', async (_, status, promote) => {
  const {home, wrappers, shell, start, read} = container();
  start();
  const call = (words: string) =>
    shell(`: node active; ${wrappers}/pg_ctl ${words}; true`, {PGAF_START_SCRIPT: `${home}/gate.sh`});
  call(promote);
  await expect.poll(() => read('calls')).toMatch(/^after-promote \d+\n$/);
  call(status);
  expect(read('calls')).toMatch(/^after-promote \d+\nafter-status\n$/);
});

test('the postgres wrapper replaces the link of an older script, and calls the start script before a start without standby.signal', () => {
  const {home, wrappers, shell, start, read} = container();
  shell(`mkdir ${wrappers}; ln -s ${home}/bin/postgres ${wrappers}`);
  start();
  const call = (words: string) => shell(`${wrappers}/postgres ${words}`, {PGAF_START_SCRIPT: `${home}/gate.sh`});
  expect([call('-V'), read('calls')]).toEqual(['real postgres -V\n', '']);
  expect([call(`-D ${home}`), read('calls')]).toEqual([`real postgres -D ${home}\n`, 'before-postgres\n']);
  writeFileSync(`${home}/standby.signal`, '');
  call(`-D ${home}`);
  expect(read('calls')).toBe('before-postgres\nupstream\n');
});

test('pg_rewind does not run if the start script could not keep the commits of this node', () => {
  const {home, wrappers, shell, start} = container();
  start();
  const rewind = (status: number) => {
    writeFileSync(`${home}/gate.sh`, `exit ${status}`);
    return shell(`${wrappers}/pg_rewind -x 2>&1; echo $?`, {PGAF_START_SCRIPT: `${home}/gate.sh`});
  };
  expect(rewind(startScriptValues.OVERWRITE_REFUSED)).toMatch(/^pgaf: this data may have the only copy.*\n1\n$/);
  expect(rewind(1)).toBe('real pg_rewind -x\n0\n');
});
