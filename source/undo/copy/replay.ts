import {recoverInto} from '../../backup/archive/archive-copy.ts';
import {targetLines} from '../../backup/archive/recovery.ts';
import type {ArchivedBackup, Recovery} from '../../backup/archive/stanza.ts';
import {thisWriter} from '../../backup/backups-folder.ts';
import {dataBytes, databaseBytesOf} from '../../backup/description.ts';
import {markInUse} from '../../backup/in-use.ts';
import {sendBackup} from '../../backup/send-backup.ts';
import {nodeContainerOf} from '../../backup/serving-nodes.ts';
import {unpackFunction} from '../../backup/unpack-function.ts';
import {nearTo} from '../../backup/watchers/pipe-backup.ts';
import {markOnWatcher} from '../../backup/watchers/watcher-backups.ts';
import {undoBytes} from '../../cluster/disk-budget.ts';
import type {Lsn} from '../../cluster/lsn.ts';
import {inIdleContainer, startIdleContainer, type TemporaryContainer} from '../../exec/idle-container.ts';
import {connectedArgv} from '../../exec/node-session.ts';
import {interrupted, runProgram} from '../../exec/program.ts';
import {copyFolder} from '../../exec/temporary-container.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {checkedPipe} from '../../text/checked-pipe.ts';
import {quoteWord} from '../../text/quoting.ts';
import {
  type BackupWithWal,
  type ContinuousWal,
  continuousWal,
  type NodeWal,
  presentTimeline,
} from '../available-wal.ts';
import type {ArchiveSource, UndoSources} from '../find-sources.ts';
import {backupWithoutWalAt, formerBackupAt} from '../find-sources.ts';
import type {CommitWindow} from '../others/interleaved-commits.ts';
import type {UndoContext} from '../undo-context.ts';
import {type BackupCopy, formerCopy, lastSegment} from './backup-copy.ts';
import {copiesScript} from './copy-servers.ts';

/** The status 1 of tar means that a file has changed while it was read, as the newest one does. */
const sendWalScript = 'cd "$PGDATA/$1" && shift && { nice tar -cf - "$@" $(ls | grep "[.]history$") || [ $? = 1 ]; }';
const saveWalScript = 'mkdir -p /tmp/wal && cd /tmp/wal && tar -xf - && ls "$@" >/dev/null';

/** The positions around an accident. Without `lsn`, only the archive or a former version has the time. Without `end`, there is no second copy. */
export type AccidentPositions = {
  at: number;
  lsn: Lsn | undefined;
  end: Lsn | undefined;
  window: CommitWindow | undefined;
};

/** The earlier copy is open. The later one waits at the same position, and `segments` lead from there through the accident. */
export type ReplayResult = TemporaryContainer & Pick<ContinuousWal, 'wal' | 'segments'>;

/** Starts PostgreSQL in a temporary container, with the data from just before an accident. It starts from the newest backup before that. */
export async function replayAround(
  work: UndoContext,
  ways: UndoSources,
  positions: AccidentPositions,
): Promise<Outcome<ReplayResult>> {
  const {local, archived, wals} = ways;
  const {lsn, at, end: last} = positions;
  const alone = lsn === undefined ? backupWithoutWalAt(ways, at) : undefined;
  if (alone !== undefined)
    return firstReplayed(
      work,
      wals.map(wal => () => fromBackup(work, {backup: alone, wal, folder: 'pg_wal', files: [], target: ''}, [])),
    );
  const former = lsn === undefined ? formerBackupAt(ways, at) : undefined;
  if (former !== undefined) {
    const copy = await formerCopy(work, wals, former, at);
    return copy.ok ? fromBackup(work, copy.value, []) : copy;
  }
  const fitting = local.filter(({consistent, end}) => lsn !== undefined && consistent <= lsn && (last ?? lsn) < end);
  const newest = fitting.at(-1);
  const backup = archived?.stanza.backups.findLast(each => (lsn === undefined ? each.at <= at : each.end <= lsn));
  const sources = [
    ...fitting
      .filter(way => way.backup === newest?.backup)
      .flatMap(way => {
        const segments = segmentsOf(way.wal, positions);
        return segments
          ? {start: way.start, replay: () => fromBackup(work, copyAround(way, lsn ?? way.end, last), segments)}
          : [];
      }),
    ...(archived && backup
      ? [{start: backup.start, replay: () => fromArchive(work, archived, wals, backup, positions)}]
      : []),
  ];
  return firstReplayed(
    work,
    sources.toSorted((one, other) => Number(other.start - one.start)).map(({replay}) => replay),
  );
}

async function firstReplayed(
  work: UndoContext,
  replays: readonly (() => Promise<Outcome<ReplayResult>>)[],
): Promise<Outcome<ReplayResult>> {
  const reasons: string[] = [];
  for (const replay of replays) {
    const replayed = await replay();
    if (replayed.ok) return replayed;
    if (work.signal.aborted) return interrupted;
    reasons.push(replayed.problem.message);
  }
  return bad('command-failed', [...new Set(reasons)].join('; ') || 'no node has the WAL of that moment any more');
}

async function inOrder(
  held: ReplayResult,
  steps: readonly (() => Promise<Outcome<void>>)[],
): Promise<Outcome<ReplayResult>> {
  for (const step of steps) {
    const done = await step();
    if (!done.ok) return held.giveUp(done);
  }
  return good(held);
}

/** The WAL of the accident itself. Undefined if the node lacks some. */
export function segmentsOf(wal: NodeWal, {lsn, end, window}: AccidentPositions): ContinuousWal['segments'] | undefined {
  if (lsn === undefined || end === undefined) return [];
  const start = window?.start ?? lsn;
  const kept = continuousWal(wal, {start, end});
  return kept?.start === start && end < kept.end ? upTo(kept, end) : undefined;
}

/** The commit itself may reach into the next file. */
function upTo({segments, wal}: ContinuousWal, lsn: Lsn): ContinuousWal['segments'] {
  return segments.filter(({number}) => number <= lsn / BigInt(wal.segmentBytes) + 1n);
}

async function fromArchive(
  work: UndoContext,
  {archive}: ArchiveSource,
  wals: readonly NodeWal[],
  backup: ArchivedBackup,
  positions: AccidentPositions,
): Promise<Outcome<ReplayResult>> {
  const {lsn, at, end} = positions;
  const wal = wals.find(each => segmentsOf(each, positions) !== undefined);
  if (wal === undefined) return bad('command-failed', 'no node has the WAL of that moment any more');
  const segments = segmentsOf(wal, positions) ?? [];
  const bytes = undoBytes(backup.bytes, segments.length * wal.segmentBytes, end === undefined ? 1 : 2);
  const source = await nodeContainerOf(work, wal.node);
  const held = source.ok ? await startIdleContainer(source.value, {name: 'undo', bytes}, work.signal) : source;
  if (!held.ok) return held;
  const recovery: Recovery = {
    backup,
    timeline: presentTimeline(wal),
    target: lsn === undefined ? {time: at} : {before: lsn},
  };
  return inOrder({...held.value, wal, segments}, [
    () =>
      saveWal(
        work,
        {folder: 'pg_wal', files: segments.map(({file}) => file), segmentBytes: wal.segmentBytes},
        held.value,
      ),
    () =>
      recoverInto(
        held.value,
        archive,
        recovery,
        work,
        'also from the node',
        end === undefined ? 'promote' : 'shutdown',
      ),
    ...(end === undefined ? [] : [() => held.value.run(copiesScript, ['duplicate'])]),
    () => held.value.run(copiesScript, ['open', wal.role, targetLines(recovery)]),
  ]);
}

export function copyAround(way: BackupWithWal, lsn: Lsn, end: Lsn | undefined): BackupCopy {
  const {backup, wal} = way;
  const recovery = {timeline: presentTimeline(wal), target: {before: lsn}};
  return {
    backup,
    wal,
    folder: 'pg_wal',
    target: targetLines(recovery),
    files: upTo(way, end ?? lsn).map(({file}) => file),
    ...(end !== undefined && {halt: targetLines(recovery, 'shutdown')}),
  };
}

/** The calls of `copiesScript` that turn an unpacked backup into the copies. */
export function replayCalls({wal, target, halt}: BackupCopy): readonly (readonly string[])[] {
  return [['prepare'], ...(halt === undefined ? [] : [['replay', halt], ['duplicate']]), ['open', wal.role, target]];
}

async function fromBackup(
  work: UndoContext,
  copy: BackupCopy,
  segments: ContinuousWal['segments'],
): Promise<Outcome<ReplayResult>> {
  const {wal, files, image, halt} = copy;
  const backup = nearTo(copy.backup, wal.node.host);
  const saved = [
    ...new Set([...files.filter(file => file.slice(8) >= lastSegment(copy)), ...segments.map(({file}) => file)]),
  ];
  const stored = databaseBytesOf(backup.description);
  const walBytes = dataBytes(backup.description) - stored + saved.length * wal.segmentBytes;
  // The replay adds to the tables at most what the WAL has.
  const bytes = undoBytes(
    Math.max(stored, Math.min(wal.databaseBytes, stored + walBytes)),
    walBytes,
    halt === undefined ? 1 : 2,
  );
  const source = await nodeContainerOf(work, wal.node);
  const held = source.ok
    ? await startIdleContainer(source.value, {name: 'undo', bytes, ...(image && {image})}, work.signal)
    : source;
  if (!held.ok) return held;
  const release = backup.watcher
    ? await markOnWatcher(backup.name, backup.watcher, {hostOf: work.collector.host, signal: work.signal}, work.note)
    : await markInUse(backup.folder, thisWriter(), work.note);
  return inOrder({...held.value, wal, segments}, [
    () => saveWal(work, {folder: copy.folder, files: saved, segmentBytes: wal.segmentBytes}, held.value),
    () => unpack(work, copy, held.value),
    () => replay(work, copy, held.value),
  ]).finally(release);
}

/** The progress of saving WAL advances by this many files. */
const walFilesAtOnce = 16;

/** The node removes its oldest WAL at each checkpoint, so this comes first. The files do not leave their host. */
async function saveWal(
  {note, transferred, signal}: UndoContext,
  {folder, files, segmentBytes}: {folder: string; files: readonly string[]; segmentBytes: number},
  {source, place}: TemporaryContainer,
): Promise<Outcome<void>> {
  if (files.length === 0) return good(undefined);
  const what = `saving the WAL of ${source.node.node} in a temporary container on ${source.node.host}`;
  note(what);
  const send = connectedArgv(source, ['sh', '-c', sendWalScript, 'send', folder]);
  const withFiles = (argv: readonly string[]) => `${argv.map(quoteWord).join(' ')} "$@"`;
  const script = checkedPipe(withFiles(send), withFiles(inIdleContainer(place, saveWalScript)));
  for (let done = 0; done < files.length; done += walFilesAtOnce) {
    transferred({what, bytes: done * segmentBytes, totalBytes: files.length * segmentBytes});
    const argv = ['sh', '-c', script, 'save', ...files.slice(done, done + walFilesAtOnce)];
    const saved = await runProgram(place.host, {container: place.node.container, argv, afterLoss: ['true']}, signal);
    if (!saved.ok) return saved;
  }
  return good(undefined);
}

async function unpack(
  {transferred, signal, collector}: UndoContext,
  {backup}: BackupCopy,
  {place}: TemporaryContainer,
): Promise<Outcome<void>> {
  const bytes = dataBytes(backup.description);
  const argv = inIdleContainer(place, `${unpackFunction}; unpack ${copyFolder} ${bytes}`);
  const what = `unpacking the backup ${backup.name}`;
  const sent = await sendBackup(
    backup,
    {host: place.host, argv, afterLoss: ['true']},
    {signal, hostOf: collector.host, progress: (bytes, totalBytes) => transferred({what, bytes, totalBytes})},
  );
  if (!sent.ok) return sent;
  const {exitCode, stderr} = sent.value;
  return exitCode === 0 ? good(undefined) : bad('command-failed', `the backup cannot be unpacked: ${stderr}`);
}

async function replay(work: UndoContext, copy: BackupCopy, held: TemporaryContainer): Promise<Outcome<void>> {
  const {wal, files} = copy;
  const what = 'replaying the WAL to just before the accident';
  work.note(what);
  for (const words of replayCalls(copy)) {
    const ended = await held.run(copiesScript, words, line => {
      const bytes = files.findIndex(file => line.endsWith(file.slice(8))) * wal.segmentBytes;
      if (bytes > 0) work.transferred({what, bytes, totalBytes: files.length * wal.segmentBytes});
    });
    if (!ended.ok) return ended;
  }
  return good(undefined);
}
