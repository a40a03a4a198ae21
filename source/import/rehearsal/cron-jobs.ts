import * as z from 'zod';
import type {SqlSession} from '../../exec/psql-session.ts';
import {identifier, literal} from '../../text/quoting.ts';

const job = z.object({
  jobid: z.number(),
  jobname: z.string().nullable().default(null),
  schedule: z.string(),
  command: z.string(),
  database: z.string(),
  username: z.string(),
  active: z.boolean(),
});

export type CronJob = z.infer<typeof job>;

/**
 * pg_cron can be created only in the database that has its final name. This takes it out of the rehearsal, and returns its jobs. `lost` are the objects
 * that depend on it.
 */
export async function takeCronJobs(psql: SqlSession): Promise<{jobs: readonly CronJob[]; lost: readonly string[]}> {
  const jobs = await psql.json(z.array(job), "select coalesce(json_agg(job order by jobid), '[]') from cron.job");
  const [plain] = await psql.attempt(['drop extension pg_cron']);
  await psql.run('drop extension if exists pg_cron cascade', 'drop schema if exists cron cascade');
  // A role that only runs jobs is kept too.
  const [database = ''] = await psql.run('select current_database()');
  await psql.attempt(
    jobs.map(({username}) => `grant connect on database ${identifier(database)} to ${identifier(username)}`),
  );
  return {jobs, lost: plain?.error === undefined ? [] : ['the views and functions that depend on pg_cron']};
}

/** A job's role needs the right to log in, but no password. */
export function schedulingStatements(
  jobs: readonly CronJob[],
  names: ReadonlyMap<string, string>,
  user: string,
): readonly string[] {
  return jobs.flatMap(({jobid, jobname, schedule, command, username, active}) => {
    const role = names.get(username) ?? user;
    const texts = [schedule, command, role].map(literal).join(', ');
    return [
      `alter role ${identifier(role)} login`,
      `insert into cron.job (jobid, jobname, schedule, command, username, database, nodeport, active)
        values (${jobid}, ${jobname === null ? 'null' : literal(jobname)}, ${texts}, current_database(), current_setting('port')::int, ${active})`,
      `select setval('cron.jobid_seq', ${jobid})`,
    ];
  });
}
