import {join} from 'node:path';
import type {StepTools} from '../../actions/action.ts';
import {replaceFileDurably, stateFolder} from '../../config/state-files.ts';
import {type DatabaseClient, orProblem, type SqlSession, withPsql} from '../../exec/psql-session.ts';
import {type Outcome, problemLine} from '../../outcome/outcome.ts';
import {shownName} from '../../postgres/table-names.ts';
import {plainIdentifier} from '../../text/quoting.ts';
import {fewNames} from '../../text/words.ts';
import {neighbourLines, unrelatedRowLines} from '../part-text.ts';
import {withSuffix} from '../rows/side-tables.ts';
import {defaultLockTimeouts} from '../schema/change-schema.ts';
import {sideSchemaPrefix} from '../schema/objects.ts';
import type {UndoContext} from '../undo-context.ts';
import type {UndoTarget} from '../undo-target.ts';
import type {Accident} from './accident.ts';
import {createTables, findGapsInNewTables, newTablesOf} from './new-tables.ts';
import type {UndoPreview} from './preview.ts';
import {isComplete, revertAccident} from './revert.ts';
import {countedRows, creationResult, leftoverFile, meaningLines, resultLines} from './revert-text.ts';
import type {UndoRequest} from './undo-action.ts';
import {createDatabase} from './whole-database.ts';

/** `usual` changes the accident back. The others change nothing that exists. */
export type UndoChoice = 'usual' | 'new name' | 'new database';

/** What pgaf knows when the user chooses. `compared` has a problem if only the whole database can come back. */
export type UndoComparison = {
  moment: UndoTarget;
  compared: Outcome<{accident: Accident; preview: UndoPreview; taken: readonly string[]}>;
  /** The size of the database in the copy, and the names of the primary's databases. */
  bytes: number;
  databases: readonly string[];
};

/** The databases of the copy and of the primary. */
export type UndoServers = {
  copy(database: string, signal: AbortSignal): DatabaseClient;
  primary(database: string, signal: AbortSignal): DatabaseClient;
};

/** The end of the names that an undo gives: `_20261220_031107`, in UTC. */
export function suffixOf(time: number): string {
  return `_${new Date(time).toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '_')}`;
}

const manyRows = 1000;

/** The way out of every failure. */
export const fallbackAdvice =
  'the whole database comes back under a new name with `--new-database`, or with W on the page of the copy';

/** Whether the database can come back under its own name. */
export function isGone({moment, databases}: UndoComparison): boolean {
  return !databases.includes(moment.database);
}

/** A line that pgaf has chosen for a time has to explain most of what the table has lost since. */
export function wrongGuess(
  {selection}: UndoTarget,
  {differences}: Accident,
  {missing}: UndoPreview,
): UndoRequest['obstacle'] {
  const id = selection?.line.transaction;
  if (missing <= differences.reduce((sum, {counts}) => sum + counts.lost + counts.changed, 0)) return undefined;
  return {
    fault: `the line ${id} may be the application's: other transactions have deleted ${countedRows(missing)} since that time`,
    remedy: `if it is the accident, type \`pgaf undo ${id}\`. Otherwise \`--new-name\` creates the table as it was`,
  };
}

export function orderFor(
  choice: UndoChoice,
  look: UndoComparison,
  servers: UndoServers,
  work: Pick<UndoContext, 'cluster'> & {collector: Pick<UndoContext['collector'], 'host'>},
): UndoRequest {
  const {moment, compared} = look;
  const {database} = moment;
  const suffix = suffixOf(moment.at);
  const base = {title: `Undo in ${database}`, database, obstacle: undefined};
  const value = (names: readonly string[]) =>
    `${database}: ${fewNames(names)}, before ${new Date(moment.at).toISOString()}`;
  const sending = ({transferred}: StepTools) => {
    let bytes = 0;
    return (more: number) => {
      bytes += more;
      transferred({what: 'sent to the primary', bytes, totalBytes: undefined});
    };
  };
  /** `remedy` is what to do after a failure. */
  const inSession =
    (
      fix: string,
      use: (psql: SqlSession, tools: StepTools) => Promise<{isComplete: boolean; message: string}>,
    ): UndoRequest['work'] =>
    async (tools, start) => {
      const ended = await orProblem(() => withPsql(start(work.collector.host), psql => use(psql, tools)));
      return ended.ok ? ended : {ok: false, problem: {...ended.problem, remedy: fix}};
    };
  const existing = (name: string | undefined) =>
    name === undefined
      ? undefined
      : {fault: `${name} exists already`, remedy: 'an earlier undo may have created it: use it, or drop it first'};

  if (choice === 'new database' || (choice === 'usual' && !compared.ok && (moment.isDropped || isGone(look)))) {
    const name = withSuffix(database, suffix);
    const takesOldName = isGone(look) && choice === 'usual';
    const shown = plainIdentifier(takesOldName ? database : name);
    return {
      ...base,
      database: database === 'postgres' ? 'template1' : 'postgres',
      value: value([`the whole database as ${shown}`]),
      stepTitle: `create the database ${shown}`,
      meaning: [
        `creates the database ${shown} with all that ${plainIdentifier(database)} had`,
        'it changes no other database, and the application keeps writing',
      ],
      bytes: 2 * look.bytes,
      obstacle: existing(look.databases.find(each => each === name)),
      work: inSession('`pgaf restore` creates another cluster from the backup', async (psql, tools) => {
        const {note, signal} = tools;
        // The primary has to drop half a database also after an interruption.
        const primary = (of: string) => servers.primary(of, signal.aborted ? AbortSignal.timeout(30_000) : signal);
        const order = {
          copy: (of: string) => servers.copy(of, signal),
          primary,
          old: database,
          name,
          takesOldName,
          note,
          sent: sending(tools),
        };
        return createDatabase(psql, order);
      }),
    };
  }
  if (!compared.ok) {
    const obstacle = {
      fault: `pgaf cannot compare the tables: ${problemLine(compared.problem)}`,
      remedy: fallbackAdvice,
    };
    return {
      ...base,
      value: value([]),
      stepTitle: 'nothing',
      meaning: [],
      bytes: 0,
      obstacle,
      work: async () => compared,
    };
  }
  const {accident, preview, taken} = compared.value;
  if (choice === 'new name') {
    const tables = newTablesOf(accident, suffix);
    const names = tables.map(shownName);
    const none = {fault: 'the accident has changed no row that a backup has', remedy: 'name a table with --table'};
    return {
      ...base,
      value: value(names),
      stepTitle: `create ${fewNames(names)} in one transaction`,
      meaning: [
        `creates ${fewNames(names)} with the old rows, without foreign keys, triggers and grants`,
        'it overwrites nothing, and the application keeps writing',
      ],
      bytes: 2 * tables.reduce((sum, {old}) => sum + old.bytes, 0),
      obstacle: tables.length === 0 ? none : existing(names.find(name => taken.includes(name))),
      work: inSession(fallbackAdvice, async (psql, tools) => {
        const sentences = await createTables(psql, servers.copy(database, tools.signal), tables, sending(tools));
        return creationResult(fewNames(sentences), await findGapsInNewTables(psql, accident, tables));
      }),
    };
  }
  const names = accident.differences.map(({before}) => shownName(before));
  return {
    ...base,
    value: value(names.length > 0 ? names : ['the schema']),
    stepTitle: 'change the accident back',
    meaning: meaningLines(preview),
    // The rows pass through two temporary tables, and then go to the table and to the WAL.
    bytes: 2 * preview.bytes,
    temporaryBytes: 3 * preview.bytes,
    needsName: preview.tallies.reduce((sum, rows) => sum + rows.update + rows.delete, 0) >= manyRows,
    obstacle: wrongGuess(moment, accident, preview),
    work: inSession(`what is back stays, and the same undo continues. Or ${fallbackAdvice}`, async (psql, tools) => {
      const stamp = suffixOf(Date.now()).slice(1);
      const sideSchema = `${sideSchemaPrefix}${stamp}`;
      const {note, signal} = tools;
      const returned = await revertAccident(psql, {
        accident: {...accident, copy: servers.copy(database, signal)},
        primary: servers.primary(database, signal),
        sideSchema,
        patience: defaultLockTimeouts,
        note,
        sent: sending(tools),
      });
      const file = join(stateFolder(process.env), 'undo', `${encodeURIComponent(work.cluster.name)}-${stamp}.sql`);
      const unwritten = isComplete(returned) ? undefined : replaceFileDurably(file, leftoverFile(returned, database));
      const next = [
        unwritten === undefined
          ? `Next, read ${file}: it has the SQL for each line.`
          : `The SQL for them cannot be saved: ${unwritten}.`,
        `To compare manually, ${fallbackAdvice}.`,
      ];
      return {
        isComplete: isComplete(returned),
        message: [
          ...resultLines(returned, sideSchema, next),
          ...unrelatedRowLines(accident.differences, moment),
          ...neighbourLines(moment),
        ].join('\n'),
      };
    }),
  };
}
