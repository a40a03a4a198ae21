import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {localServer, localWorkplace} from './local-import.ts';

const programs = serverPrograms() ?? '';
const withCron = (database: string) =>
  `shared_preload_libraries = pg_cron\ncron.database_name = ${database}\ncron.use_background_workers = on`;

test.skipIf(!existsSync(join(programs, '../lib/pg_cron.so'))).each(['URL', 'dump'])(
  "pg_cron's jobs from a %s belong to the new database and the application's user",
  {timeout: 120_000},
  async kind => {
    const [source, target] = await Promise.all([
      localServer(programs, withCron('first')),
      localServer(programs, withCron('orders')),
    ]);
    const {prepare, copy, close} = localWorkplace(target);
    onTestFinished(async () => {
      close();
      await Promise.all([source.close(), target.close()]);
    });
    target.sql('postgres', 'create role orders login; create database orders owner orders');
    source.sql(
      'first',
      `create role app login; create extension pg_cron; grant usage on schema cron to app;
      create table beats (who text); alter table beats owner to app;
      select cron.schedule_in_database('other', '1 1 1 1 *', 'select 1', 'postgres');
      set role app; select cron.schedule('beat', '1 1 1 1 *', 'insert into beats values (current_user)')`,
    );
    source.run(['pg_dump', '-Fc', '-f', join(source.env.PGHOST, 'dump'), 'first']);
    const prepared = await prepare(kind === 'URL' ? source.login('first') : join(source.env.PGHOST, 'dump'));
    expect(prepared.rehearsal.losses).toEqual([expect.stringContaining('the pg_cron job 1')]);
    expect(await copy(prepared)).toMatchObject({fault: undefined});
    const scheduler = "select datname from pg_stat_activity where backend_type = 'pg_cron launcher'";
    expect(target.sql('postgres', scheduler)).toBe('orders');
    const jobs = 'select jobid, jobname, username, database, active from cron.job';
    expect(target.sql('orders', jobs, 'orders')).toBe('2|beat|orders|orders|t');
    expect(target.sql('orders', "select cron.schedule('1 1 1 1 *', 'select 1')", 'orders')).toBe('3');
  },
);
