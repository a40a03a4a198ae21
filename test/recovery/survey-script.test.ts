import {execFileSync} from 'node:child_process';
import {dirname} from 'node:path';
import {expect, test} from 'vitest';
import {gateValues} from '../../source/bootstrap/files/gate-script.ts';
import {parseSurvivor} from '../../source/bootstrap/recovery/survivors.ts';
import {programText} from '../../source/programs/program-text.ts';
import {stagedContainer} from '../programs/staged-container.ts';

/** Runs the script on the files of a standby. Its pg_autoctl has `fsm assign` below the command `group`, and only for debugging. */
function survey(version: string, group: string) {
  const {data, write, program} = stagedContainer();
  const home = dirname(data);
  write('data/global/pg_control', 'control');
  write('data/postgresql.auto.conf');
  program('pg_controldata', 'echo Database system identifier: 7');
  program('postgres', 'echo on');
  program(
    'pg_autoctl',
    `case $* in
       version) echo pg_autoctl version ${version}; echo compiled with PostgreSQL;;
       show*) echo '"current_role": "secondary"';;
       '${group} fsm assign --help') [ -n "$PG_AUTOCTL_DEBUG" ];;
       *) exit 1;;
     esac`,
  );
  const env = {PATH: `${home}/bin:${process.env.PATH}`, HOME: home, PGDATA: data};
  const script = programText('recovery/survey.sh', gateValues);
  return parseSurvivor(execFileSync('sh', ['-c', script, 'recovery', 'vm3'], {env, encoding: 'utf8'}));
}

test('the survey asks the installed pg_autoctl for the command that promotes', () => {
  expect(survey('2.2', 'do')).toMatchObject({role: 'secondary', unfitProgram: undefined});
  expect(survey('2.3', 'manual')).toMatchObject({role: 'secondary', unfitProgram: 'pg_autoctl version 2.3'});
});
