import type {StepTools} from '../../actions/action.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {type EnteredTime, enteredTime} from '../../config/entered-time.ts';
import type {ExecRecorder} from '../../exec/exec-record.ts';
import {bad, good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {jsonText} from '../../text/json.ts';
import {safeLine} from '../../text/safe-line.ts';
import {utcText} from '../../text/utc-text.ts';
import {machineZone} from '../../text/zone.ts';
import {offerOfBackup} from '../../undo/find-sources.ts';
import {openUndo, type Undo} from '../../undo/open-undo.ts';
import {hasId} from '../../undo/parts.ts';
import {isAsBefore} from '../../undo/revert/revert-text.ts';
import {oidsOf, targetOfLine, targetOfTime, targetSince, type UndoTarget} from '../../undo/undo-target.ts';
import type {Collector} from '../../watch/collector.ts';
import {type ActionChoice, type ActOptions, act, actionStatus} from '../act/act.ts';
import type {ActRecord} from '../act/follow-action.ts';
import {usageStatus} from '../command-line/exit-status.ts';
import {wrongUsage} from '../command-line/options.ts';
import {onTerminal} from '../exec.ts';
import type {CommandIo} from '../io/command-io.ts';
import {printingTools} from '../io/printing-tools.ts';
import {problemLines} from '../io/problem-lines.ts';
import {reportProblem} from '../io/report-problem.ts';
import {askLine, chooseParts, chooseRevertMethod, hasTerminal, idsIn} from './undo-questions.ts';
import {copyLines, lossesDocument, lossLines} from './undo-text.ts';

export type UndoOptions = ActOptions & {
  list: boolean;
  with: string | undefined;
  without: string | undefined;
  newName: boolean;
  newDatabase: boolean;
  at: string | undefined;
  database: string | undefined;
  table: string | undefined;
};

/** What the user has asked for: a line of the list, or a table at a time. */
type UndoSelector =
  {transaction: string | undefined} | {time: EnteredTime; database: string; table: string | undefined};

/** `pgaf undo [ID]`: lists what destroyed data, shows the difference, and changes it back. */
export async function undoCommand(
  cluster: ClusterConfiguration,
  transaction: string | undefined,
  options: UndoOptions,
  io: CommandIo,
  record: ActRecord & {recordExec: ExecRecorder},
): Promise<number> {
  const asked = askedFor(transaction, options);
  if (!asked.ok) return reportProblem(asked.problem, usageStatus, io);
  const tools = printingTools(io);
  const isAsking = !options.yes && !options.dryRun && hasTerminal();
  let undo: Undo | undefined;

  const choose = async (_situation: unknown, collector: Collector): Promise<ActionChoice> => {
    undo = openUndo(cluster, collector);
    const moment = await findMoment(undo, asked.value, {...options, isAsking}, tools, io);
    if (!moment.ok) return refusal(moment.problem);
    if (moment.value === undefined) return {lines: [], status: 0};
    const copy = await undo.copy(moment.value, tools, options.newDatabase);
    if (!copy.ok) return refusal(copy.problem);
    if (options.newDatabase) return {action: copy.value.action('new database')};
    const given = options.newName ? 'new name' : 'usual';
    for (const line of copyLines(copy.value, Date.now(), machineZone)) tools.note(line);
    const {place, program} = copy.value.psql;
    const host = collector.host(place.host);
    const psql = async () => host && onTerminal(cluster, host, place, program, record.recordExec);
    const choice = isAsking ? await chooseRevertMethod(given, psql) : given;
    if (choice === undefined) return {lines: ['nothing was changed'], status: actionStatus.refused};
    const {compared} = copy.value;
    if (choice === 'usual' && compared.ok && isAsBefore(compared.value.preview) && !options.json)
      return {lines: [], status: 0};
    return {action: copy.value.action(choice)};
  };
  return act(
    cluster,
    {choose, end: async () => undo?.close(), onlyLooks: options.list},
    {...options, isPrepared: true},
    io,
    record,
  );
}

function askedFor(
  transaction: string | undefined,
  {at, database, table, list, newName, newDatabase, ...parts}: UndoOptions,
): Outcome<UndoSelector> {
  const ids = [parts.with, parts.without].flatMap(idsIn);
  if (ids.some(Number.isNaN) || (ids.length > 0 && transaction === undefined))
    return wrongUsage(
      '--with and --without take IDs, and need the ID of a line',
      'for example: pgaf undo 7412 --with 7413,7415',
    );
  if (newDatabase && (newName || table !== undefined))
    return wrongUsage('--new-database restores every table, so it takes neither --table nor --new-name');
  if (list && (transaction ?? at) !== undefined) return wrongUsage('--list takes neither an ID nor a time');
  if (at === undefined) {
    const isId = transaction === undefined || /^\d+$/.test(transaction);
    return isId ? good({transaction}) : wrongUsage(`${transaction} is no ID`, '`pgaf undo --list` shows the IDs');
  }
  const example = 'for example: pgaf undo --at 03:12 --database shop --table orders';
  if (transaction !== undefined) return wrongUsage('give an ID or a time, not both', example);
  if (database === undefined || (table === undefined && !newDatabase))
    return wrongUsage('--at needs --database and --table', example);
  const time = enteredTime('--at', at, Date.now());
  return time.ok ? good({time: time.value, database, table}) : time;
}

/** Undefined if the user has only looked at the list. */
async function findMoment(
  undo: Undo,
  asked: UndoSelector,
  {list, json, table, database, newName, isAsking, ...parts}: UndoOptions & {isAsking: boolean},
  tools: StepTools,
  io: CommandIo,
): Promise<Outcome<UndoTarget | undefined>> {
  if ('time' in asked) {
    tools.note(`--at is ${asked.time.shown}`);
    return momentAt(undo, asked, {newName, newDatabase: parts.newDatabase}, tools);
  }
  const listed = await undo.list(tools);
  if (!listed.ok) return listed;
  const losses = listed.value.losses.filter(loss => loss.database === (database ?? loss.database));
  if (asked.transaction === undefined) {
    const shown = {...listed.value, losses};
    io.stdout(
      `${json ? jsonText(lossesDocument(shown), 2) : lossLines(shown, machineZone).map(safeLine).join('\n')}\n`,
    );
  }
  const asks = isAsking && !list && !json && losses.length > 0;
  const id = asked.transaction ?? (asks ? await askLine('Type an ID to look at the data from before it: ') : '');
  if (id === undefined || id === '') return good(undefined);
  const loss = losses.find(each => hasId(each, Number(id)));
  if (loss === undefined)
    return bad('configuration', `the list has no ID ${id}`, {remedy: '`pgaf undo --list` shows the IDs'});
  const known = table === undefined ? good([]) : oidsOf(listed.value, loss.database, table);
  if (!known.ok) return known;
  const given = {line: loss, added: idsIn(parts.with), leftOut: idsIn(parts.without)};
  const selection = asks ? await chooseParts(listed.value, given, tools.note) : given;
  return selection === undefined ? good(undefined) : targetOfLine(listed.value, selection, table);
}

/** The accidents of a table since a time. A copy under a new name has the data of that time itself. */
export async function momentAt(
  undo: Undo,
  {time: {at}, database, table}: Extract<UndoSelector, {time: EnteredTime}>,
  {newName, newDatabase}: Pick<UndoOptions, 'newName' | 'newDatabase'>,
  tools: StepTools,
): Promise<Outcome<UndoTarget>> {
  const found = await undo.after(at, tools);
  if (!found.ok) return found;
  if ('backupAt' in found.value) {
    const {backupAt} = found.value;
    // In place, the rows of an older time would revert the application's work too.
    if (!newName && !newDatabase)
      return bad('configuration', 'no node has the WAL of that time any more', {
        remedy: offerOfBackup(backupAt, database, table),
      });
    tools.note(`warning: no node has the WAL of that time any more, so the data is that of ${utcText(backupAt)}`);
    return good(targetOfTime(backupAt, undefined, database, table));
  }
  const plain = targetOfTime(at, found.value.lsn, database, table);
  const listed = await undo.list(tools);
  return !listed.ok || at < listed.value.listedSince ? good(plain) : targetSince(listed.value, plain, newName);
}

function refusal(problem: Problem): ActionChoice {
  return {
    lines: problemLines(problem),
    status: problem.kind === 'configuration' ? actionStatus.refused : actionStatus.failed,
  };
}
