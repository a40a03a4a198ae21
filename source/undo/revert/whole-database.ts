import {
  type DatabaseClient,
  endPrepared,
  giveUp,
  psqlProgram,
  type SqlSession,
  valueOrThrow,
  withPsql,
} from '../../exec/psql-session.ts';
import {shownName} from '../../postgres/table-names.ts';
import {identifier, literal, plainIdentifier} from '../../text/quoting.ts';
import {counted, fewNames} from '../../text/words.ts';
import {isOfLargeObjects} from '../loss.ts';
import {objectsFingerprintQuery} from '../rows/large-objects.ts';
import {fingerprintQuery, readTables} from '../rows/table-facts.ts';
import {readSchema, sideSchemaPrefix} from '../schema/objects.ts';
import {countedRows, creationResult} from './revert-text.ts';

/** The servers of the copy and of the primary, and the names of a database: its old one, and the one under which it is created. */
export type DatabaseRestoreRequest = {
  copy(database: string): DatabaseClient;
  primary(database: string): DatabaseClient;
  old: string;
  name: string;
  /** It gets its old name at the end, because no database has that. */
  takesOldName: boolean;
  note(line: string): void;
  sent(bytes: number): void;
};

/** Creates a database as it was, with its settings and grants, and compares it with the copy. `psql` is in another database of the primary. */
export async function createDatabase(
  psql: SqlSession,
  order: DatabaseRestoreRequest,
): Promise<ReturnType<typeof creationResult>> {
  const {copy, primary, old, name, takesOldName, note, sent} = order;
  await withPsql(copy(old)(psqlProgram), endPrepared);
  const jobs = await withPsql(copy(old)(psqlProgram), past => setCronAside(past, name));
  const subscriptions = await withPsql(copy(old)(psqlProgram), past =>
    past.run(
      'select quote_ident(subname) from pg_subscription join pg_database d on d.oid = subdbid where datname = current_database()',
    ),
  );
  // pg_dump then writes the new name wherever it belongs.
  const elsewhere = old === 'postgres' ? 'template1' : 'postgres';
  await withPsql(copy(elsewhere)(psqlProgram), past =>
    past.run(
      `select pg_terminate_backend(pid, 5000) from pg_stat_activity where datname = ${literal(old)}`,
      `alter database ${identifier(old)} rename to ${identifier(name)}`,
    ),
  );
  if ((await psql.run(`select count(*) from pg_database where datname = ${literal(name)}`))[0] !== '0')
    giveUp(`the database ${plainIdentifier(name)} exists already; nothing was changed`);
  try {
    const dump = [
      'pg_dump',
      '--create',
      '--no-subscriptions',
      '--no-tablespaces',
      `--exclude-schema=${sideSchemaPrefix}differences`,
    ];
    await psql.feed('', valueOrThrow(await copy(name)(dump)), sent);
    await psql.close();
    note('comparing the new database with the copy');
    const {content, unlogged} = await compare(copy(name), primary(name));
    if (takesOldName)
      await withPsql(primary(elsewhere)(psqlProgram), last =>
        last.run(`alter database ${identifier(name)} rename to ${identifier(old)}`),
      );
    // A second database must not repeat the jobs and subscriptions of the first, so only one that replaces it misses them.
    const idle = [
      ...(jobs === undefined
        ? []
        : [
            `it lacks pg_cron and what depends on that, and its jobs are in the table ${jobs}${takesOldName ? ': create the extension, as `pgaf apply` does, and schedule them again' : ''}`,
          ]),
      ...(subscriptions.length === 0 ? [] : [`it lacks the subscription ${fewNames(subscriptions)}`]),
    ];
    return creationResult(
      [
        `the database ${plainIdentifier(takesOldName ? old : name)} is back with ${content}`,
        ...(takesOldName ? [] : idle),
      ].join('; '),
      [
        ...(unlogged.length === 0 ? [] : [`no backup has the rows of the unlogged ${fewNames(unlogged)}`]),
        ...(takesOldName ? idle : []),
      ],
    );
  } catch (error) {
    await psql.close();
    // Half a database would look like a whole one.
    await withPsql(primary(elsewhere)(psqlProgram), last =>
      last.attempt([`drop database if exists ${identifier(name)} with (force)`]),
    );
    throw error;
  }
}

/** pg_cron refuses to be created in a database of another name. So the copy keeps only its jobs, in a table whose name this returns. */
async function setCronAside(past: SqlSession, name: string): Promise<string | undefined> {
  if ((await past.run("select count(*) from pg_extension where extname = 'pg_cron'"))[0] === '0') return undefined;
  const table = `pgaf_cron.${plainIdentifier(name)}`;
  await past.run(
    'create schema if not exists pgaf_cron',
    `create table ${table} as table cron.job`,
    'drop extension pg_cron cascade',
  );
  return table;
}

/** Gives up unless both have the same objects, the same rows and the same large objects. `content` says how many. */
async function compare(
  copy: DatabaseClient,
  primary: DatabaseClient,
): Promise<{content: string; unlogged: readonly string[]}> {
  const [then, now] = await Promise.all([readSchema(copy), readSchema(primary)]);
  // PostgreSQL may write an expression differently after it has read it again, so the texts of the objects do not count.
  const missing = [...then.values()].filter(({key}) => !now.has(key)).map(({label}) => label);
  if (missing.length > 0) giveUp(`the new database lacks ${fewNames(missing)}, so pgaf has dropped it`);
  return withPsql(copy(psqlProgram), past =>
    withPsql(primary(psqlProgram), async present => {
      const tables = [...(await readTables(past)).values()].filter(each => !isOfLargeObjects(each));
      const queries = tables.map(table =>
        fingerprintQuery(
          table,
          table.columns.map(({name}) => name),
        ),
      );
      const [old, fresh] = await Promise.all([past.runAll(queries), present.runAll([...queries, 'analyze'])]);
      const differing = tables.filter((_, index) => old[index] !== fresh[index]).map(shownName);
      if (differing.length > 0)
        giveUp(`the new database has other rows in ${fewNames(differing)}, so pgaf has dropped it`);
      const rows = old.reduce((sum, each) => sum + Number.parseInt(each, 10), 0);
      const [[objects = ''], [restored]] = await Promise.all([
        past.run(objectsFingerprintQuery),
        present.run(objectsFingerprintQuery),
      ]);
      if (objects !== restored) giveUp('the new database has other large objects, so pgaf has dropped it');
      const count = Number.parseInt(objects, 10);
      return {
        content: `${countedRows(rows)}${count === 0 ? '' : ` and ${counted(count, 'large object')}`}`,
        unlogged: tables.filter(({hasUnloggedRows}) => hasUnloggedRows).map(shownName),
      };
    }),
  );
}
