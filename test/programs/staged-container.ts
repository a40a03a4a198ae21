import {spawnSync} from 'node:child_process';
import {existsSync, mkdirSync, readFileSync, utimesSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {startScript} from '../../source/bootstrap/files/start-script.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

export type StagedContainer = ReturnType<typeof stagedContainer>;

/** A healthy server as the health check sees it: a folder stands for its files, /proc and /tmp. Signals are only noted. */
export function stagedContainer(role: 'node' | 'monitor' = 'node') {
  const root = temporaryFolder();
  const data = join(root, 'data');
  const stateFile = `.local/share/pg_autoctl${data}/pg_autoctl.state`;
  const read = (path: string) => (existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : '');
  const write = (path: string, content: string | Buffer = '', ageSeconds = 0) => {
    const [file, time] = [join(root, path), Date.now() / 1000 - ageSeconds];
    mkdirSync(dirname(file), {recursive: true});
    writeFileSync(file, content, {mode: 0o755});
    utimesSync(file, time, time);
  };
  const program = (name: string, script: string) => write(`bin/${name}`, `#!/bin/sh\n${script}\n`);
  const addProcess = (pid: number, name: string, {parent = 2, state = 'S', title = name} = {}) => {
    write(`proc/${pid}/stat`, `${pid} (${name}) ${state} ${parent} ${'0 '.repeat(20)}\n`);
    write(`proc/${pid}/comm`, `${name}\n`);
    write(`proc/${pid}/cmdline`, `${title}\0`);
  };
  const keeperSays = (state: string, version = '2.0') =>
    program('pg_autoctl', `echo '"current_role": "${state}"'; echo 'pg_autoctl extension version ${version}'`);
  /** Each key is a piece of a statement, and its value the command that answers it. */
  const monitorSays = (answers: Readonly<Record<string, string>>) => {
    const cases = Object.entries(answers).map(([piece, answer]) => `*'${piece}'*) ${answer};;`);
    program('psql', `case $(cat) in ${cases.join(' ')} esac`);
  };

  const stubs = `kill() { echo "$*" >>${root}/signals; }; sleep() { :; }`;
  write('gate.sh', `${stubs}\n${startScript.replace(/\/(proc|tmp)\b/g, `${root}/$1`)}`);
  for (const path of ['proc/1/fd/1', 'tmp/.keep', `.config/pg_autoctl${data}/pg_autoctl.cfg`]) write(path);
  write(stateFile, Buffer.alloc(64), -3600);
  write('data/postmaster.pid', `50\n${'\n'.repeat(6)}ready   \n`);
  addProcess(1, 'pg_autoctl', {parent: 0});
  addProcess(50, 'postgres');
  keeperSays('secondary');
  monitorSays({});

  /** Calls the script as the health check or a wrapper does. */
  function call(argument: string, more: Readonly<Record<string, string>> = {}) {
    const names = {PGAF_NAME: 'pg_node2', PGAF_FORMATION: 'default', PGAF_MONITOR: 'monitor', PGAF_PORT: '1'};
    const env = {PATH: `${root}/bin:${process.env.PATH}`, HOME: root, PGDATA: data, PGAF_ROLE: role, ...names, ...more};
    return spawnSync('sh', [join(root, 'gate.sh'), argument], {env, encoding: 'utf8', timeout: 20_000});
  }

  /** Runs the health check, and returns all that it has done so far. */
  function check(times = 1, more: Readonly<Record<string, string>> = {}) {
    for (let count = 0; count < times; count++) {
      const {status, stderr} = call('trim-logs', more);
      if (status !== 0) throw new Error(stderr);
    }
    return {signals: read('signals'), log: read('proc/1/fd/1')};
  }
  return {root, data, stateFile, read, write, program, addProcess, keeperSays, monitorSays, call, check};
}
