import {join} from 'node:path';
import {dataBytes, filesOfFormat} from '../backup/description.ts';
import {nodeContainerOf} from '../backup/serving-nodes.ts';
import {formatLsn, type Lsn, parseLsn} from '../cluster/lsn.ts';
import {importStagingName} from '../cluster/planned-work.ts';
import {walFileName} from '../cluster/wal-files.ts';
import {startProgram} from '../exec/in-database.ts';
import {interrupted, readLines} from '../exec/program.ts';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';
import {counted} from '../text/words.ts';
import {type BackupWithWal, type ContinuousWal, continuousWal} from './available-wal.ts';
import {
  type ArchiveSource,
  backupWithoutWalAt,
  endOf,
  offerOfBackup,
  type UndoSources,
  undoWindowOf,
} from './find-sources.ts';
import type {LossList} from './loss.ts';
import {ask, type UndoContext} from './undo-context.ts';
import {readBackupCatalogs} from './wal/backup-catalogs.ts';
import {type CatalogName, catalogOids} from './wal/catalog-rows.ts';
import {CatalogTracker} from './wal/catalogs.ts';
import {type LossReader, lossReader} from './wal/losses.ts';
import {readNodeCatalogs} from './wal/node-catalogs.ts';
import {type ScanRange, scanArgv} from './wal/scan-script.ts';

/** Reads the WAL that the nodes have, as far back as undo reaches. */
export async function listLosses(work: UndoContext, ways: UndoSources): Promise<Outcome<LossList>> {
  const [way] = ways.local;
  const kept = ways.archived && longestStretch(ways, ways.archived);
  const isLocal = way !== undefined && (kept === undefined || way.start <= kept.start);
  const read = isLocal ? await sinceBackup(work, way) : kept && (await sinceOldestWal(work, kept));
  const upgraded =
    ways.former.length === 0
      ? undefined
      : 'the list has nothing from before the upgrade; for that time: pgaf undo --at TIME';
  const [backup] = ways.withoutWal;
  if (read === undefined && backup !== undefined)
    return bad('configuration', 'undo cannot list or revert changes: no node has all WAL since a backup', {
      remedy: offerOfBackup(endOf({backup})),
    });
  if (read === undefined && upgraded !== undefined)
    return bad('configuration', `this version has no backup yet, and ${upgraded}`);
  if (read === undefined) return bad('command-failed', 'no node has WAL that pgaf can read');
  if (!read.ok) return read;
  const [unread, found] = [read.value.unread(), read.value.found()];
  const isCut = !isLocal && kept?.start !== ways.archived?.stanza.backups[0].start;
  const cut = isCut
    ? 'the list has only the WAL that the nodes keep; for an older mistake: pgaf undo --at TIME'
    : upgraded;
  const doubt =
    unread === 0 ? cut : `pgaf could not read ${counted(unread, 'change')} of the catalogs, so a line may be missing`;
  const since = undoWindowOf(ways);
  const listedSince = isCut ? (read.value.beganAt() ?? Number.POSITIVE_INFINITY) : since;
  const before = backupWithoutWalAt(ways, since - 1);
  return good({
    since,
    listedSince,
    ...found,
    losses: found.losses.filter(({database}) => database !== importStagingName),
    doubt,
    ...(before && {backupBefore: endOf({backup: before})}),
  });
}

function longestStretch({wals}: UndoSources, {stanza}: ArchiveSource): ContinuousWal | undefined {
  const all = wals.flatMap(wal => continuousWal(wal, stanza.backups[0]) ?? []);
  return all.toSorted((one, other) => Number(one.start - other.start))[0];
}

/** Unpacking a larger backup for its catalogs takes longer than a second reading of the WAL. */
const mostUnpackedBytes = 4 * 1024 ** 3;

/** It reads again if a `VACUUM FULL` has moved a catalog to a file that it did not follow. */
async function sinceBackup(
  work: UndoContext,
  way: BackupWithWal,
  files: ReadonlyMap<number, CatalogName> = catalogOids,
): Promise<Outcome<LossReader>> {
  if (way.backup.watcher !== undefined || dataBytes(way.backup.description) > mostUnpackedBytes)
    return sinceOldestWal(work, way);
  const catalogs = new CatalogTracker(way.wal.major, files);
  const archive = join(way.backup.folder, filesOfFormat[way.backup.description.format][0]);
  const failure = await readBackupCatalogs(archive, catalogs, work.signal).catch(errorText);
  if (failure !== undefined) return bad('internal', `${archive} cannot be read: ${failure}`);
  const followed = catalogs.files.size;
  const read = await follow(work, way, catalogs);
  return read.ok && catalogs.files.size > followed ? sinceBackup(work, way, catalogs.files) : read;
}

/**
 * Without a backup on this machine, the catalogs of a node stand in for it. A first reading finds the earlier versions of their rows, and the first
 * checkpoint. After a checkpoint, the WAL has each page whole before it changes.
 */
async function sinceOldestWal(work: UndoContext, stretch: ContinuousWal): Promise<Outcome<LossReader>> {
  const place = await nodeContainerOf(work, stretch.wal.node);
  if (!place.ok) return place;
  const catalogs = new CatalogTracker(stretch.wal.major);
  const failure = await readNodeCatalogs(catalogs, query => ask(place.value, 'postgres', query, work.signal));
  if (failure !== undefined) return failure;
  const first = await follow(work, stretch, catalogs);
  if (!first.ok) return first;
  catalogs.rewind();
  const start = stretch.isAtCheckpoint ? stretch.start : (first.value.checkpointFrom(stretch.start) ?? stretch.start);
  return follow(work, {...stretch, start}, catalogs);
}

async function follow(
  work: UndoContext,
  stretch: ContinuousWal,
  catalogs: CatalogTracker,
): Promise<Outcome<LossReader>> {
  const reader = lossReader(catalogs, stretch.wal.segmentBytes, stretch.consistent);
  const scanned = await scan(work, stretch, {files: [...catalogs.files.keys()]}, reader.read);
  return scanned.ok ? good(reader) : scanned;
}

/** The position of the first commit after a time. Undefined if only the archive has that time. */
export async function firstCommitAfter(
  work: UndoContext,
  {local}: UndoSources,
  time: number,
): Promise<Outcome<Lsn | undefined>> {
  const newest = local.findLast(way => endOf(way) <= time);
  const way = local.find(({backup}) => backup === newest?.backup);
  if (way === undefined) return good(undefined);
  const found: Lsn[] = [];
  const scanned = await scan(work, way, {files: [0], until: time}, line => {
    const lsn = parseLsn(/^first (.*)/.exec(line)?.[1]);
    if (lsn !== undefined) found.push(lsn);
  });
  if (found[0] !== undefined) return good(found[0]);
  return scanned.ok ? bad('configuration', 'nothing was committed since that time') : scanned;
}

async function scan(
  work: UndoContext,
  {wal, start, end, segments}: ContinuousWal,
  wanted: Pick<ScanRange, 'files' | 'until'>,
  read: (line: string) => void,
): Promise<Outcome<void>> {
  if (work.signal.aborted) return interrupted;
  if (end <= start) return good(undefined);
  const {segmentBytes, node} = wal;
  const place = await nodeContainerOf(work, node);
  const argv = scanArgv({...wanted, segmentBytes, start: formatLsn(start), end: formatLsn(end)});
  const program = place.ok ? await startProgram(place.value, argv, work.signal) : place;
  if (!program.ok) return program;
  const links = segments.map(({file, number}) => `${file} ${walFileName(1, number, segmentBytes)} ${number}\n`);
  program.value.stdin.end(links.join(''));
  const what = `reading the WAL of ${node.node}`;
  return readLines(program.value, line => {
    const position = parseLsn(/^position (.*)/.exec(line)?.[1]);
    if (position === undefined) read(line);
    else work.transferred({what, bytes: Number(position - start), totalBytes: Number(end - start)});
  });
}
