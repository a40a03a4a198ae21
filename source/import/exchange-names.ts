import {setTimeout as delay} from 'node:timers/promises';
import {importStagingName} from '../cluster/planned-work.ts';
import {orProblem, psqlProgram, type SqlSession, withPsql} from '../exec/psql-session.ts';
import {identifier, literal} from '../text/quoting.ts';
import type {ImportTarget} from './import-target.ts';
import type {RehearsedImport} from './rehearsal/rehearse.ts';
import {readContents} from './tables.ts';
import {clientOf, type ImportWorkplace} from './workplace.ts';

/** `keptAs` is the name that the present database gets, unless it is empty. */
export type NameExchange = {
  workplace: ImportWorkplace;
  target: ImportTarget;
  rehearsal: RehearsedImport;
  keptAs: string;
};

const scheduler =
  "select from pg_stat_activity where backend_type = 'pg_cron launcher' and datname = current_database()";

/** Waits on the server for up to `seconds`. */
function until(condition: string, seconds: number): string {
  return `do $$begin for _ in 1..${seconds * 20} loop
    perform pg_stat_clear_snapshot(); exit when ${condition}; perform pg_sleep(0.05); end loop; end$$`;
}

/**
 * pg_cron's scheduler has a session in the database. Before version 1.5, it starts again after an error, but never after pg_terminate_backend. So its
 * table is hidden for a moment. The server runs this text to its end, also without pgaf.
 */
const restartingScheduler = `begin; alter table cron.job rename to hidden; commit;
  ${until(`not exists (${scheduler})`, 3)}; alter table cron.hidden rename to job`;

function inDatabase<Value>({workplace}: NameExchange, name: string, work: (psql: SqlSession) => Promise<Value>) {
  return withPsql(clientOf(workplace, workplace.primary, name)(psqlProgram), work);
}

const ending = (database: string) =>
  `select pg_terminate_backend(pid) from pg_stat_activity where datname = ${literal(database)}`;

/** Gives the copy its name in one transaction. A rename keeps new sessions out, and waits five seconds for the present ones. */
export async function exchangeNames(control: SqlSession, exchange: NameExchange): Promise<void> {
  const {target, rehearsal, keptAs} = exchange;
  await inDatabase(exchange, 'postgres', async other => {
    async function rename(from: string, to: string, before: () => Promise<unknown> = async () => undefined) {
      const renamed = control.run(`alter database ${identifier(from)} rename to ${identifier(to)}`).then(() => true);
      await Promise.race([renamed, before()]);
      while (!(await Promise.race([renamed, delay(100, false)]))) await other.run(ending(from));
    }
    await control.run('begin', 'set local lock_timeout = 0', ...rehearsal.roles.granting);
    if (target.cronDatabase !== target.name) await rename(target.name, keptAs);
    else
      await inDatabase(exchange, target.name, async present => {
        await present.run('create extension if not exists pg_cron');
        await rename(target.name, keptAs, () => present.attempt([restartingScheduler]).then(present.close));
      });
    await rename(importStagingName, target.name);
    await control.run('commit');
  });
}

/** `fault` is what has failed after the new database got its name. */
export type FinishedExchange = {isOldKept: boolean; fault: string | undefined};

export async function finishExchange(control: SqlSession, exchange: NameExchange): Promise<FinishedExchange> {
  const {target, rehearsal, keptAs} = exchange;
  const [faults, contents] = await Promise.all([
    inDatabase(exchange, target.name, async psql => {
      const errors = (await psql.attempt(rehearsal.finishing)).flatMap(({error}) => error?.message ?? []);
      if (target.cronDatabase !== target.name) return errors;
      const [runs] = await psql.run(until(`exists (${scheduler})`, 10), `select exists (${scheduler})`);
      return runs === 't' ? errors : [...errors, "pg_cron's scheduler does not run: type `pgaf rolling-restart`"];
    }),
    // The application may have written to it since the plan.
    inDatabase(exchange, keptAs, readContents),
  ]);
  // Under the name of a copy, undo does not list it as an accident.
  const dropping = [
    `alter database ${identifier(keptAs)} rename to ${importStagingName}`,
    `drop database ${importStagingName} with (force)`,
  ];
  const isOldKept = contents.length > 0 || !(await orProblem(() => control.run(...dropping))).ok;
  const [id = ''] = await control.run(`select oid from pg_database where datname = ${literal(target.name)}`);
  return {isOldKept, fault: [...faults, ...(await moveReaders(exchange, id))][0]};
}

const replayMs = 600_000;

/** A session on a standby would stay in the former database, and read its rows. */
async function moveReaders({workplace, target, keptAs}: NameExchange, id: string): Promise<readonly string[]> {
  const hasReplayed = `select count(*) from pg_database where oid = ${id} and datname = ${literal(target.name)}`;
  const faults = workplace.standbys().map(async ({name, client}) => {
    const moved = await orProblem(() =>
      withPsql(client(psqlProgram), async psql => {
        const end = Date.now() + replayMs;
        while ((await psql.run(hasReplayed))[0] !== '1') {
          if (Date.now() > end) return false;
          await delay(250);
        }
        await psql.run(ending(keptAs));
        return true;
      }),
    );
    return moved.ok && moved.value ? [] : `readers on ${name} may still have the former database: reconnect them`;
  });
  return (await Promise.all(faults)).flat();
}
