import {archiveOf, type NodeArchive} from '../backup/archive/node-archive.ts';
import {readStanzas, type Stanza} from '../backup/archive/stanza.ts';
import {type BackupListing, isEmpty} from '../backup/list-backups.ts';
import {majorOf} from '../backup/previous-major-version.ts';
import {nodeContainerOf, nodesOf} from '../backup/serving-nodes.ts';
import type {StoredBackup} from '../backup/stored-backup.ts';
import {everyBackup} from '../backup/tasks/every-backup.ts';
import type {ServingNode} from '../exec/node-session.ts';
import {bad, good, type Outcome, type Problem} from '../outcome/outcome.ts';
import {typedWord} from '../text/quoting.ts';
import {utcText} from '../text/utc-text.ts';
import {type BackupWithWal, backupsWithWal, type NodeWal, parseNodeWal, walQuery} from './available-wal.ts';
import {ask, type UndoContext} from './undo-context.ts';

/** The archive of the cluster, as a node sees it. */
export type ArchiveSource = {archive: NodeArchive; stanza: Stanza; wal: NodeWal};

/** What undo can start from: backups on this machine or on a watcher, the oldest first, and the archive. `former` are the backups of a major version that the cluster has left, the newest first. */
export type UndoSources = {
  local: readonly BackupWithWal[];
  archived: ArchiveSource | undefined;
  former: readonly StoredBackup[];
  /** The backups of this cluster whose later WAL no node has, the newest first. */
  withoutWal: readonly StoredBackup[];
  wals: readonly NodeWal[];
};

/** Older servers write other WAL records, and their pg_waldump has no filter for several kinds. */
const leastMajor = 15;

const forNextTime = 'For the next time, type `pgaf backup`, or set `backup.schedule` and keep `pgaf serve` running';

/** Asks the nodes for their WAL and their archive, and compares them with the backups. Standbys come before the primary. */
export async function findUndoSources(work: UndoContext): Promise<Outcome<UndoSources>> {
  const source = nodesOf(work);
  if (!source.ok) return source;
  const {from, others, primary} = source.value;
  const nodes = new Map([from, ...others, primary ?? from].map(node => [node.host, node]));
  const answers = await Promise.all([...nodes.values()].map(node => readWal(work, node)));
  const wals = answers.flatMap(answer => (answer.ok ? answer.value : []));
  const [first] = wals;
  if (first === undefined) return answers.find(answer => !answer.ok) ?? bad('postgres-down', 'no node answers');
  if (first.major < leastMajor) return bad('configuration', `undo needs PostgreSQL ${leastMajor} or newer`);
  const [stored, archived] = await Promise.all([
    everyBackup(work.cluster, work.collector.host, work.signal, work.folder),
    archiveSourceOf(work, first),
  ]);
  for (const line of stored.silent) work.note(line);
  const local = backupsWithWal(stored.backups, wals);
  const withoutWal = backupsWithoutWal(stored.backups, local, first);
  if (!archived.ok && local.length + withoutWal.length === 0) return archived;
  if (!archived.ok) work.note(`pgaf does without the archive: ${archived.problem.message}`);
  const former = stored.backups.filter(
    ({description, trial}) =>
      description.cluster === work.cluster.name && majorOf(description) !== first.major && trial?.result !== 'failed',
  );
  const ways = {local, archived: archived.ok ? archived.value : undefined, former, withoutWal, wals};
  return local.length + former.length + withoutWal.length > 0 || ways.archived !== undefined
    ? good(ways)
    : {ok: false, problem: whyNone(work, first, stored)};
}

export function backupsWithoutWal(
  backups: readonly StoredBackup[],
  local: readonly Pick<BackupWithWal, 'backup'>[],
  {systemIdentifier}: Pick<NodeWal, 'systemIdentifier'>,
): readonly StoredBackup[] {
  return backups.filter(
    backup =>
      backup.description.systemIdentifier === systemIdentifier &&
      backup.trial?.result !== 'failed' &&
      !isEmpty(backup) &&
      !local.some(way => way.backup === backup),
  );
}

function whyNone({folder}: UndoContext, wal: NodeWal, {backups, unread}: BackupListing): Problem {
  const kind = 'configuration';
  const newest = backups.find(({description}) => description.systemIdentifier === wal.systemIdentifier);
  if (newest === undefined) {
    const first =
      unread[0] === undefined
        ? 'if another machine takes the backups, run `pgaf undo` there'
        : `pgaf cannot read ${unread[0]}`;
    const message = `undo needs a backup from before the mistake, and ${folder} has none of this cluster`;
    return {kind, message, remedy: `${first}. ${forNextTime}`};
  }
  const why = newest.trial?.result === 'failed' ? 'it has failed its test restore' : 'no node has all WAL since then';
  const fix = `\`pgaf restore\` can create another cluster from a backup. ${forNextTime}`;
  return {kind, message: `undo cannot start from the newest backup, ${newest.name}: ${why}`, remedy: fix};
}

async function readWal(work: UndoContext, node: ServingNode): Promise<Outcome<NodeWal>> {
  const place = await nodeContainerOf(work, node);
  const lines = place.ok ? await ask(place.value, 'postgres', walQuery, work.signal) : place;
  if (!lines.ok) return lines;
  const wal = parseNodeWal(node, lines.value.join('\n'));
  return wal === undefined ? bad('query', `${node.node} did not describe its WAL`) : good(wal);
}

async function archiveSourceOf(work: UndoContext, wal: NodeWal): Promise<Outcome<ArchiveSource | undefined>> {
  if (!wal.isArchiving) return good(undefined);
  const place = await nodeContainerOf(work, wal.node);
  const found = place.ok ? await archiveOf(place.value, work.signal) : place;
  if (!found.ok) return found;
  const archive = found.value;
  if (archive === undefined) return good(undefined);
  const stanzas = await readStanzas(archive.ask);
  if (!stanzas.ok) return stanzas;
  const [stanza] = stanzas.value;
  return good(stanza && {archive, stanza, wal});
}

/** The first moment of a backup on this machine. */
export function endOf({backup}: Pick<BackupWithWal, 'backup'>): number {
  return Date.parse(backup.description.completeUntil ?? backup.description.endedAt);
}

export function undoWindowOf({local, archived}: UndoSources): number {
  return Math.min(...local.map(endOf), archived?.stanza.backups[0].at ?? Number.POSITIVE_INFINITY);
}

/** The newest backup before a time that only a former version has. */
export function formerBackupAt(ways: UndoSources, time: number): StoredBackup | undefined {
  return time < undoWindowOf(ways) ? ways.former.find(backup => endOf({backup}) <= time) : undefined;
}

/** The newest backup before a time for which there is no WAL. */
export function backupWithoutWalAt(ways: UndoSources, time: number): StoredBackup | undefined {
  return time < undoWindowOf(ways) ? ways.withoutWal.find(backup => endOf({backup}) <= time) : undefined;
}

/** Says how to get a table as a backup has it. `at` is the end of that backup. */
export function offerOfBackup(at: number, database = 'NAME', table = 'NAME'): string {
  // The time is typed to the second, and must not be before the end.
  const time = utcText(Math.ceil(at / 1000) * 1000);
  const command = `pgaf undo --at "${time}" --database ${typedWord(database)} --table ${typedWord(table)} --new-name`;
  return `the backup of ${time} can give a table back under a new name: ${command}`;
}
