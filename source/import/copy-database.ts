import {setTimeout as delay} from 'node:timers/promises';
import {importStagingName} from '../cluster/planned-work.ts';
import {giveUp, psqlProgram, type SqlSession, valueOrThrow, withPsql} from '../exec/psql-session.ts';
import {shownName} from '../postgres/table-names.ts';
import {programText} from '../programs/program-text.ts';
import {checkedPipe} from '../text/checked-pipe.ts';
import {counted, fewNames} from '../text/words.ts';
import {exchangeNames, type FinishedExchange, finishExchange, type NameExchange} from './exchange-names.ts';
import {inRehearsal, rehearsalPlace} from './rehearsal/run-script.ts';
import {askedOf, type Expectation, type OpenedSource, type RowStream} from './source/opened-source.ts';
import {checksumQuery, comparableFloats, largeObjectsQuery, without} from './tables.ts';
import {clientOf, type ImportWorkplace, linesOf, piped, sed, shell} from './workplace.ts';

export type ImportStage = 'tables' | 'rows' | 'indexes' | 'comparison' | 'rename';

export type CopyRequest = NameExchange & {
  source: OpenedSource;
  begins(stage: ImportStage): void;
  /** Gets the size of the new database every second, and may return a reason to stop. */
  grown(bytes: number): string | undefined;
};

export type CopyResult = FinishedExchange & {rows: number; tables: number};

/**
 * Builds the new database under another name, compares it with the source, and only then exchanges the names. `control` is a session in another
 * database of the primary.
 */
export async function copyDatabase(control: SqlSession, request: CopyRequest): Promise<CopyResult> {
  const {workplace, source, rehearsal} = request;
  await control.run(`drop database if exists ${importStagingName} with (force)`);
  const cleanUp = shell(programText('import/clean-up.sh'), importStagingName, ...rehearsal.roles.created);
  const cleaner = valueOrThrow(await workplace.start(workplace.primary(cleanUp), 'cleans up'));
  cleaner.stdout.resume();
  let end = 'failed';
  try {
    await control.run('begin', ...rehearsal.roles.creating, 'commit');
    const rows = await watched(control, request, () =>
      source.rows ? source.rows.read(rehearsal.leftOut, stream => fill(request, stream)) : fill(request, undefined),
    );
    request.begins('rename');
    await exchangeNames(control, request);
    end = 'done';
    return {rows, tables: rehearsal.tables.length, ...(await finishExchange(control, request))};
  } finally {
    // An open transaction would keep the database from being dropped.
    await control.close();
    cleaner.stdin.end(`${end}\n`);
    await cleaner.ended;
  }
}

/** Reports the size of the new database while `work` runs. */
async function watched<Value>(control: SqlSession, {grown}: CopyRequest, work: () => Promise<Value>): Promise<Value> {
  const ended = new AbortController();
  async function watch(): Promise<void> {
    while (await delay(1000, true, {signal: ended.signal}).catch(() => false)) {
      const [bytes] = await control.run(
        `select pg_database_size(oid) from pg_database where datname = '${importStagingName}'`,
      );
      const reason = grown(Number(bytes ?? 0));
      if (reason !== undefined) giveUp(reason);
    }
  }
  const [value] = await Promise.all([work().finally(() => ended.abort()), watch()]);
  return value;
}

/** The last commit waits for a standby, which then has all earlier ones. The database's own settings apply, because they say how to read money. */
const loading = [
  'env',
  'PGAPPNAME=pgaf import',
  'PGOPTIONS=-c synchronous_commit=off -c default_transaction_read_only=off',
];

/** pg_restore needs a file to run several jobs. */
const restoringInParallel = `file=$(mktemp) && trap 'rm -f "$file"' EXIT && cat >"$file" && jobs=$(nproc) &&
pg_restore --exit-on-error --section=post-data --jobs=$((jobs < 4 ? jobs : 4)) --dbname=${importStagingName} "$file"`;

/** The largest tables with plain names. An extension's table has rows already. */
function frozenTables({source, rehearsal}: CopyRequest): string {
  const own = rehearsal.tables.filter(each => !each.isOfExtension && /^\w+$/.test(each.schema + each.ownName));
  const sizes = source.rows?.tables ?? [];
  return without(sizes, without(sizes, own))
    .toSorted((one, other) => other.size - one.size)
    .slice(0, 500)
    .map(({schema, ownName}) => `${schema}\\.${ownName}`)
    .join('\\|');
}

/** Returns the number of rows. */
async function fill(request: CopyRequest, stream: RowStream | undefined): Promise<number> {
  const {workplace, rehearsal, begins} = request;
  const dump = (...sections: readonly string[]) =>
    rehearsalPlace(workplace)([
      'pg_dump',
      '--format=custom',
      '--compress=0',
      '--create',
      ...sections,
      importStagingName,
    ]);
  const onPrimary = (...argv: readonly string[]) => workplace.primary([...loading, ...argv]);
  begins('tables');
  await linesOf(
    workplace,
    piped(
      dump('--section=pre-data', '--section=data'),
      onPrimary('pg_restore', '--exit-on-error', '--create', '--dbname=postgres'),
    ),
  );
  if (stream !== undefined) {
    begins('rows');
    const psql = checkedPipe(
      '"$@"',
      `psql -Xq -v ON_ERROR_STOP=1 -v VERBOSITY=terse -o /dev/null -d ${importStagingName}`,
    );
    const load = shell(psql, ...sed(programText('import/load-rows.sed', {FROZEN_TABLES: frozenTables(request)})));
    // Docker's pipes between two containers cost as much CPU time as pg_dump.
    const command = stream.place
      ? piped(stream.place(stream.argv), onPrimary(...load))
      : onPrimary(...piped(stream.argv, load));
    await linesOf(workplace, command, stream.input);
  }
  begins('indexes');
  await linesOf(
    workplace,
    piped(dump('--section=pre-data', '--section=post-data', '--no-blobs'), onPrimary(...shell(restoringInParallel))),
  );
  begins('comparison');
  if (stream !== undefined) return compare(workplace, await stream.expect(rehearsal.tables));
  return inRehearsal(workplace, importStagingName, async psql => {
    await psql.run(comparableFloats);
    const tables = rehearsal.tables.map(each => askedOf(psql, shownName(each), checksumQuery(each)));
    return compare(workplace, [...tables, askedOf(psql, 'the large objects', largeObjectsQuery)]);
  });
}

async function compare(workplace: ImportWorkplace, expectations: readonly Expectation[]): Promise<number> {
  const inStaging = (texts: readonly string[]) =>
    withPsql(clientOf(workplace, workplace.primary, importStagingName)(psqlProgram), psql => psql.runAll(texts));
  const [expected, found] = await Promise.all([
    Promise.all(expectations.map(each => each.answer())),
    inStaging([comparableFloats, ...expectations.map(({query}) => query)]),
    inStaging(['analyze']),
  ]);
  const rowsIn = (answer = '') => Number.parseInt(answer, 10);
  const differing = expectations.flatMap(({name}, index) => {
    const [there, here] = [rowsIn(expected[index]), rowsIn(found[index])];
    if (expected[index] === found[index]) return [];
    return there === here ? name : `${name} (${counted(there, 'row')} there, ${here} here)`;
  });
  if (differing.length > 0)
    giveUp(`the copy differs from the source in ${fewNames(differing)}: if the application still writes, stop it`);
  return expectations.reduce(
    (sum, {query}, index) => sum + (query === largeObjectsQuery ? 0 : rowsIn(found[index])),
    0,
  );
}
