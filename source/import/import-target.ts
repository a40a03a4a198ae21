import * as z from 'zod';
import {giveUp, psqlProgram, withPsql} from '../exec/psql-session.ts';
import {programText} from '../programs/program-text.ts';
import {literal} from '../text/quoting.ts';
import {answerSettings} from './source/opened-source.ts';
import {readContents} from './tables.ts';
import {clientOf, type ImportWorkplace} from './workplace.ts';

const targetFacts = z.object({
  major: z.number(),
  superuser: z.string(),
  /** Null for a superuser. */
  owner: z.string().nullable(),
  encoding: z.string(),
  collation: z.string(),
  characterType: z.string(),
  roles: z.array(z.object({name: z.string(), comment: z.string().nullable()})),
  extensions: z.array(z.string()),
  availableExtensions: z.array(z.string()),
  preload: z.string(),
  cronDatabase: z.string().nullable(),
  keptWalBytes: z.number(),
  /** The server's values of `answerSettings`, each as `name=value`. */
  settings: z.array(z.string()),
});

/** A database of the cluster, with the logins that the configuration gives it. */
export type TargetDatabase = {name: string; user?: string | undefined; reader?: string | undefined};

/** The database that an import replaces. `user` is the application's login. */
export type ImportTarget = z.infer<typeof targetFacts> & TargetDatabase & {user: string; contents: readonly string[]};

export async function readTarget(workplace: ImportWorkplace, database: TargetDatabase): Promise<ImportTarget> {
  const {name} = database;
  const inDatabase = (each: string) => clientOf(workplace, workplace.primary, each)(psqlProgram);
  // The sessions of pgaf override most of these settings, so this one has none of its own.
  const plain = workplace.start(
    workplace.primary(['env', `PGDATABASE=${name}`, 'PGCLIENTENCODING=UTF8', ...psqlProgram]),
  );
  const facts = withPsql(plain, async psql => {
    await psql.run('set search_path = pg_catalog');
    const query = programText('import/target.sql', {ANSWER_SETTINGS: answerSettings});
    return {...(await psql.json(targetFacts, query)), contents: await readContents(psql)};
  });
  const found = await facts.catch(async (error: unknown) => {
    const [count] = await withPsql(inDatabase('postgres'), psql =>
      psql.run(`select count(*) from pg_database where datname = ${literal(name)}`),
    );
    if (count !== '0') throw error;
  });
  const user = database.user ?? found?.owner;
  if (found === undefined || user === null || user === undefined)
    return giveUp(
      `the cluster has no database ${name} with a login of its own: list it under \`bootstrap.databases\`, and run \`pgaf apply\``,
    );
  return {...found, ...database, user};
}
