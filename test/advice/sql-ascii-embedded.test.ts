import {spawnSync} from 'node:child_process';
import {expect, onTestFinished, test} from 'vitest';
import {codeNamed} from '../../source/explanations/explained-codes.ts';
import {serverPrograms, startPrimary} from '../connect/postgres-pair.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

const programs = serverPrograms();

test.skipIf(programs === undefined)(
  'the fix that copies a database out of SQL_ASCII takes every row, or none',
  async () => {
    const {primary, close} = await startPrimary(programs ?? '', {user: 'admin', password: 'secret', database: 'shop'});
    onTestFinished(close);
    const login = {PGHOST: '127.0.0.1', PGPORT: `${primary.port}`, PGUSER: 'admin', PGPASSWORD: 'secret'};
    const env = {...login, HOME: temporaryFolder(), PATH: `${programs}:${process.env.PATH}`};
    const type = (line: string) => spawnSync('sh', ['-c', line], {env, encoding: 'utf8'});
    const sql = (database: string, statement: string) => type(`psql -XAtc "${statement}" ${database}`).stdout.trim();
    const steps = codeNamed('sql-ascii')?.whatToDo.join('\n') ?? '';
    const [create = '', copy = ''] = [...steps.matchAll(/`(.*?)`/g)].map(([, line]) => line?.replace('OWNER', 'admin'));
    type('createdb --template template0 --encoding SQL_ASCII --locale C OLD');
    sql(
      'OLD',
      "create table t as select n, case n when 600 then convert_from('\\xfc', 'SQL_ASCII') else 'a' end as word from generate_series(1, 2000) n",
    );
    expect(type(create).status).toBe(0);

    expect(type(copy)).toMatchObject({status: 1, stdout: '', stderr: expect.stringContaining('invalid byte sequence')});
    expect(sql('NEW', 'select count(*) from pg_stat_user_tables')).toBe('0');
    sql('OLD', "update t set word = 'a' where n = 600");
    expect(type(copy)).toMatchObject({status: 0, stdout: expect.stringMatching(/complete\n$/)});
    expect(sql('NEW', 'select count(*) from t')).toBe('2000');
  },
);
