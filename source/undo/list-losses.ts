import {join} from 'node:path';
import {dataFile} from '../backup/description.ts';
import {formatLsn, type Lsn, parseLsn} from '../cluster/lsn.ts';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';
import {counted} from '../text/words.ts';
import {reachOf, type Ways} from './find-ways.ts';
import type {Losses} from './loss.ts';
import {type Way, walFileName} from './reach.ts';
import {interrupted, placeOf, readLines, startProgram, type UndoWork} from './undo-work.ts';
import {readBackupCatalogs} from './wal/backup-catalogs.ts';
import {type Catalog, catalogOids} from './wal/catalog-rows.ts';
import {Catalogs} from './wal/catalogs.ts';
import {lossReader} from './wal/losses.ts';
import {type ScanRange, scanArgv} from './wal/scan-script.ts';

/** Reads the WAL since the oldest backup that undo reaches. It reads again if a `VACUUM FULL` has moved a catalog to a file that it did not follow. */
export async function listLosses(
  work: UndoWork,
  ways: Ways,
  files: ReadonlyMap<number, Catalog> = catalogOids,
): Promise<Outcome<Losses>> {
  const [way] = ways;
  const catalogs = new Catalogs(way.wal.major, files);
  const archive = join(way.backup.folder, dataFile);
  const failure = await readBackupCatalogs(archive, catalogs, work.signal).catch(errorText);
  if (failure !== undefined) return bad('internal', `${archive} cannot be read: ${failure}`);
  const followed = [...catalogs.files.keys()];
  const reader = lossReader(catalogs, way.wal.segmentBytes, way.consistent);
  const scanned = await scan(work, way, {files: followed}, reader.read);
  if (!scanned.ok) return scanned;
  if (catalogs.files.size > followed.length) return listLosses(work, ways, catalogs.files);
  const unread = counted(reader.unread(), 'change');
  const doubt =
    reader.unread() === 0 ? undefined : `pgaf could not read ${unread} of the catalogs, so a line may be missing`;
  return good({since: reachOf(ways), losses: reader.losses(), doubt});
}

/** The position of the first commit after a time. */
export async function firstCommitAfter(work: UndoWork, ways: Ways, time: number): Promise<Outcome<Lsn>> {
  const [oldest] = ways;
  const newest = ways.findLast(way => reachOf([way]) <= time);
  const way = ways.find(({backup}) => backup === newest?.backup) ?? oldest;
  const found: Lsn[] = [];
  const scanned = await scan(work, way, {files: [0], until: time}, line => {
    const lsn = parseLsn(/^first (.*)/.exec(line)?.[1]);
    if (lsn !== undefined) found.push(lsn);
  });
  if (found[0] !== undefined) return good(found[0]);
  return scanned.ok ? bad('configuration', 'nothing was committed since that time') : scanned;
}

async function scan(
  work: UndoWork,
  {wal, start, end, segments}: Way,
  wanted: Pick<ScanRange, 'files' | 'until'>,
  read: (line: string) => void,
): Promise<Outcome<void>> {
  if (work.signal.aborted) return interrupted;
  if (end <= start) return good(undefined);
  const {segmentBytes, node} = wal;
  const place = await placeOf(work, node);
  const argv = scanArgv({...wanted, segmentBytes, start: formatLsn(start), end: formatLsn(end)});
  const program = place.ok ? await startProgram(place.value, argv, work.signal) : place;
  if (!program.ok) return program;
  const links = segments.map(({file, number}) => `${file} ${walFileName(1, number, segmentBytes)} ${number}\n`);
  program.value.stdin.end(links.join(''));
  const what = `of WAL read on ${node.node}`;
  return readLines(program.value, line => {
    const position = parseLsn(/^position (.*)/.exec(line)?.[1]);
    if (position === undefined) read(line);
    else work.transferred({what, bytes: Number(position - start), totalBytes: Number(end - start)});
  });
}
