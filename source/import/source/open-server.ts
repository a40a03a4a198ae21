import * as z from 'zod';
import {neutralSettings} from '../../exec/in-database.ts';
import {giveUp, psqlProgram, type SqlSession, valueOrThrow, withPsql} from '../../exec/psql-session.ts';
import {shownName} from '../../postgres/table-names.ts';
import {programText} from '../../programs/program-text.ts';
import {literal} from '../../text/quoting.ts';
import {fewNames} from '../../text/words.ts';
import {sourceRole} from '../rehearsal/roles.ts';
import {
  checksumQuery,
  comparableFloats,
  type DumpedTable,
  largeObjectsQuery,
  quotedTable,
  readDumpedTables,
  without,
} from '../tables.ts';
import {type ImportWorkplace, linesOf, type ProgramPlace, shell} from '../workplace.ts';
import {
  answerSettings,
  askedOf,
  type OpenedSource,
  type SourceRows,
  scriptFile,
  sortingQuery,
} from './opened-source.ts';

export type SourceLogin = {url: string; password: string | undefined};

const serverFacts = z.object({
  login: z.string(),
  bytes: z.number(),
  roles: z.array(sourceRole),
  settings: z.array(z.string()),
});

/** pg_cron writes its own log, also when the application is stopped. */
const writesQuery =
  "select sum(n_tup_ins + n_tup_upd + n_tup_del) from pg_stat_user_tables where schemaname <> 'cron' and schemaname !~ '^pg_temp'";

/** The first line of standard input is the password, so that no argv and no file has it. */
const withPassword = `IFS= read -r PGPASSWORD
unset PGHOST PGPORT PGUSER PGDATABASE PGOPTIONS PGPASSFILE PGSSLMODE
export PGPASSWORD PGAPPNAME='pgaf import' PGCONNECT_TIMEOUT=10
exec "$@"`;

/** A connection pooler refuses PGOPTIONS, so these are statements. */
const sessionSettings = [
  "set client_encoding = 'UTF8'",
  'set idle_in_transaction_session_timeout = 0',
  ...Object.entries(neutralSettings).map(([name, value]) => `set ${name} = ${literal(value.replace('\\', ''))}`),
  comparableFloats,
];

/** Reads the schema of a running database. `major` is the version of the nodes. */
export async function openServer(
  workplace: ImportWorkplace,
  {url: typed, password = ''}: SourceLogin,
  major: number,
): Promise<OpenedSource> {
  // A session waits for as long as the copy takes, and a NAT gateway would forget it.
  const url = `${typed}${typed.includes('?') ? '&' : '?'}keepalives_idle=30&keepalives_interval=10`.replace(
    'sslrootcert=system',
    'sslrootcert=/etc/ssl/certs/ca-certificates.crt',
  );
  const input = `${password}\n`;
  const client = (place: ProgramPlace, argv: readonly string[]) => place(shell(withPassword, ...argv));
  async function inSession<Value>(work: (psql: SqlSession) => Promise<Value>): Promise<Value> {
    const started = await workplace.start(client(workplace.temporary, [...psqlProgram, '--no-password', url]));
    if (started.ok) started.value.stdin.write(input);
    return withPsql(Promise.resolve(started), async psql => {
      await psql.run(...sessionSettings);
      return work(psql);
    });
  }

  const {facts, tables, writes, sorting, version} = await inSession(async psql => ({
    writes: (await psql.run(writesQuery)).join(),
    version: Number(await psql.run('show server_version_num')),
    sorting: (await psql.run(sortingQuery())).join(),
    tables: await readDumpedTables(psql),
    facts: await psql.json(serverFacts, programText('import/source-server.sql', {ANSWER_SETTINGS: answerSettings})),
  }));
  const hidden = tables.filter(each => !each.isReadable && each.schema !== 'cron').map(shownName);
  if (hidden.length > 0)
    giveUp(`${facts.login} cannot read all of ${fewNames(hidden)}: use the URL of their owner or of a superuser`);
  const needed = Math.floor(version / 10_000);
  const reader = needed > major ? valueOrThrow(await workplace.newerPrograms(needed)) : workplace.temporary;
  const dump = ['pg_dump', '--no-password', '--no-tablespaces', '--lock-wait-timeout=60s', `--dbname=${url}`];
  const jobs = tables.some(each => each.schema === 'cron' && each.ownName === 'job' && each.isReadable);
  const parts = [
    '--create --section=pre-data --section=post-data --no-blobs',
    // The rehearsal changes the owners of the large objects.
    "--data-only --blobs --exclude-table-data='*.*'",
    ...(jobs ? ['--data-only --table=cron.job'] : []),
  ];
  const script = `{ ${parts.map(options => `"$@" ${options}`).join(' && ')}; } >${scriptFile}`;
  await linesOf(workplace, client(reader, shell(script, ...dump)), input);

  let isLive = false;
  const rows: SourceRows = {
    bytes: facts.bytes,
    tables,
    read: (leftOut, load) =>
      inSession(async psql => {
        // A later text would run in a subtransaction, which cannot export a snapshot.
        const [snapshot] = await psql.run('begin isolation level repeatable read; select pg_export_snapshot()');
        const excluded = leftOut.map(each => `--exclude-table-data=${quotedTable(each)}`);
        return load({
          argv: shell(withPassword, ...dump, '--data-only', '--no-blobs', `--snapshot=${snapshot}`, ...excluded),
          place: needed > major ? reader : undefined,
          input,
          async expect(copied) {
            // Outside the snapshot, the comparison also finds what was written during the copy.
            if (!isLive) await psql.run('commit');
            return expectations(psql, tables, copied);
          },
        });
      }),
  };
  async function isWritten(): Promise<boolean> {
    isLive = (await inSession(psql => psql.run(writesQuery))).join() !== writes;
    return isLive;
  }
  return {rows, server: {...facts, sorting, isWritten}};
}

async function expectations(psql: SqlSession, planned: readonly DumpedTable[], copied: readonly DumpedTable[]) {
  const present = await readDumpedTables(psql);
  const shapes = new Set(planned.map(each => checksumQuery(each)));
  const changed = present.filter(each => !shapes.has(checksumQuery(each))).map(shownName);
  if (changed.length > 0) giveUp(`the schema of the source has changed since the plan, in ${fewNames(changed)}`);
  const tables = without(planned, without(planned, copied));
  return [
    ...tables.map(each => askedOf(psql, shownName(each), checksumQuery(each))),
    askedOf(psql, 'the large objects', largeObjectsQuery),
  ];
}
