import * as z from 'zod';
import type {Action} from '../../actions/action.ts';
import {primaryContainer} from '../../backup/serving-nodes.ts';
import type {ExecContainer, ExecProgram} from '../../exec/container-exec.ts';
import {inDatabase, startProgram} from '../../exec/in-database.ts';
import type {NodeContainer} from '../../exec/node-session.ts';
import {interrupted} from '../../exec/program.ts';
import {type DatabaseClient, orProblem, psqlProgram, withPsql} from '../../exec/psql-session.ts';
import {copyFolder} from '../../exec/temporary-container.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {shownName} from '../../postgres/table-names.ts';
import {literal, plainIdentifier} from '../../text/quoting.ts';
import {fewNames} from '../../text/words.ts';
import type {UndoSources} from '../find-sources.ts';
import {orderFor, suffixOf, type UndoChoice, type UndoComparison, type UndoServers} from '../revert/choices.ts';
import {newTablesOf} from '../revert/new-tables.ts';
import {previewOf} from '../revert/preview.ts';
import {undoAction} from '../revert/undo-action.ts';
import {readTables} from '../rows/table-facts.ts';
import type {UndoContext} from '../undo-context.ts';
import type {UndoTarget} from '../undo-target.ts';
import {compareCopies} from './compare-copies.ts';
import {copiesScript, laterCopy} from './copy-servers.ts';
import {type ReplayResult, replayAround} from './replay.ts';

/** The cluster's data from before an accident, in a temporary container. An action uses it up, so only one may run. */
export type UndoCopy = UndoComparison & {
  action(choice: UndoChoice): Action;
  psql: {place: ExecContainer; program: ExecProgram};
  remove(): Promise<void>;
};

function databaseAt(place: NodeContainer, name: string, signal: AbortSignal): DatabaseClient {
  return argv => startProgram(place, inDatabase(name, argv), signal);
}

/** `work.signal` ends the copy too. With `isWhole`, the user wants only the whole database, so nothing is compared. */
export async function openCopy(
  work: UndoContext,
  ways: UndoSources,
  moment: UndoTarget,
  isWhole = false,
): Promise<Outcome<UndoCopy>> {
  const replayed = await replayAround(work, ways, isWhole ? {...moment, end: undefined} : moment);
  if (!replayed.ok) return replayed;
  const {place, remove} = replayed.value;
  const servers: UndoServers = {
    copy: (name, signal) => databaseAt(place, name, signal),
    primary: (name, signal) => async argv => {
      const primary = await primaryContainer(work);
      return primary.ok ? databaseAt(primary.value, name, signal)(argv) : primary;
    },
  };
  const look = await lookAt(work, replayed.value, servers, moment, isWhole);
  if (!look.ok || work.signal.aborted) {
    await remove();
    return look.ok ? interrupted : look;
  }
  const {container, host, port} = place.node;
  return good({
    ...look.value,
    action(choice) {
      const order = orderFor(choice, look.value, servers, work);
      return undoAction({...order, work: (...given) => order.work(...given).finally(remove)});
    },
    psql: {
      place: {container, host, port, docker: place.docker, role: 'node', pgdata: copyFolder, database: moment.database},
      program: {kind: 'psql', write: false, words: ['-v', 'PROMPT1=[copy] %/%R%x%# ']},
    },
    remove,
  });
}

async function lookAt(
  work: UndoContext,
  {place, run, wal, segments}: ReplayResult,
  servers: UndoServers,
  moment: UndoTarget,
  isWhole: boolean,
): Promise<Outcome<UndoComparison>> {
  const {signal, note} = work;
  const {database, table, isDropped} = moment;
  const query = `select json_object_agg(datname, case when datname = ${literal(database)} then pg_database_size(oid) else 0 end) from pg_database`;
  const sizesIn = (server: DatabaseClient) =>
    withPsql(server(psqlProgram), psql => psql.json(z.record(z.string(), z.number()), query));
  const sizes = await orProblem(() =>
    Promise.all([servers.copy, servers.primary].map(server => sizesIn(server('postgres', signal)))),
  );
  if (!sizes.ok) return sizes;
  const [then = {}, now = {}] = sizes.value;
  if (!Object.hasOwn(then, database))
    return bad('configuration', `there was no database ${plainIdentifier(database)} at that moment`, {
      remedy: `there were ${fewNames(Object.keys(then))}`,
    });
  const known = {moment, bytes: then[database] ?? 0, databases: Object.keys(now)};
  if (isWhole || isDropped || !known.databases.includes(database))
    return good({
      ...known,
      compared: bad('configuration', isWhole ? 'only the whole database is wanted' : 'the database was dropped'),
    });
  const later = {
    ...place,
    node: {...place.node, port: laterCopy.port},
    owner: {...place.owner, pgdata: laterCopy.folder},
  };
  const primary = servers.primary(database, signal);
  const compared = await orProblem(async () => {
    const both = {
      before: servers.copy(database, signal),
      after: databaseAt(later, database, signal),
      folder: '/tmp',
      wal,
      segments,
    };
    const accident = await compareCopies(
      {...both, run: (words, read) => run(copiesScript, words, read)},
      primary,
      moment,
      note,
    );
    note('comparing with the primary');
    const preview = await previewOf(accident, primary);
    const names = [...(await withPsql(primary(psqlProgram), readTables)).values()].map(shownName);
    return {
      accident,
      preview,
      taken: newTablesOf(accident, suffixOf(moment.at))
        .map(shownName)
        .filter(name => names.includes(name)),
    };
  });
  // A wrong name is the user's to correct.
  return !compared.ok && compared.problem.kind === 'configuration' && table !== undefined
    ? compared
    : good({...known, compared});
}
