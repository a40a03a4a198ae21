import {recoverInto} from '../../backup/archive/archive-copy.ts';
import {targetLines} from '../../backup/archive/recovery.ts';
import type {ArchivedBackup} from '../../backup/archive/stanza.ts';
import {thisWriter} from '../../backup/backups-folder.ts';
import {closeServerLines, copyVariables, startServerLines} from '../../backup/check/closed-server.ts';
import {type HeldContainer, holdContainer, inHeld} from '../../backup/check/held-container.ts';
import {copyFolder} from '../../backup/check/temporary-container.ts';
import {bytesOf, dataFile} from '../../backup/description.ts';
import {markInUse} from '../../backup/in-use.ts';
import {connectedArgv} from '../../backup/node-session.ts';
import {interrupted, runProgram} from '../../backup/program.ts';
import {sendBackup, unpackFunction} from '../../backup/send-backup.ts';
import type {Lsn} from '../../cluster/lsn.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {checkedPipe} from '../../text/checked-pipe.ts';
import {quoteWord} from '../../text/quoting.ts';
import type {ArchiveWay, Ways} from '../find-ways.ts';
import {formerBackupAt} from '../find-ways.ts';
import {presentTimeline, type Way} from '../reach.ts';
import {placeOf, type UndoWork} from '../undo-work.ts';
import {type BackupCopy, formerCopy, lastSegment} from './backup-copy.ts';

/** The status 1 of tar means that a file has changed while it was read, as the newest one does. */
const sendWalScript = 'cd "$PGDATA/$1" && shift && { nice tar -cf - "$@" $(ls | grep "[.]history$") || [ $? = 1 ]; }';
const saveWalScript = 'mkdir /tmp/wal && cd /tmp/wal && tar -xf - && ls "$@" >/dev/null';

/** Starts the server on the loopback of a container without a network. Its argument is a superuser. */
const openScript = `
${copyVariables}
cat >>$PGDATA/postgresql.conf <<END
listen_addresses = '127.0.0.1'
max_locks_per_transaction = 1024
END
${startServerLines}
echo "select format('create role %I', :'own') where to_regrole(quote_ident(:'own')) is null \\\\gexec
  alter role :\\"own\\" superuser login" | psql -Xq -U "$1" -d postgres -v own="$(id -un)" -v ON_ERROR_STOP=1`.trim();

/** Replays the WAL up to the target in its second argument, and promotes the server: a paused replay would keep the locks of the open transaction. */
const replayScript = `
${copyVariables}
cd $PGDATA && { [ ! -d /tmp/wal ] || mv /tmp/wal/* pg_wal/; } || exit
${closeServerLines}
echo "$2" >>postgresql.conf
${openScript}`.trim();

/** Starts PostgreSQL in a temporary container, with the data from just before a commit, or of a time. It starts from the newest backup before that. */
export async function replayBefore(
  work: UndoWork,
  ways: Ways,
  {lsn, at}: {lsn: Lsn | undefined; at: number},
): Promise<Outcome<HeldContainer>> {
  const {local, archived, wals} = ways;
  const former = lsn === undefined ? formerBackupAt(ways, at) : undefined;
  if (former !== undefined) {
    const copy = await formerCopy(work, wals, former, at);
    return copy.ok ? fromBackup(work, copy.value) : copy;
  }
  const fitting = local.filter(({consistent, end}) => lsn !== undefined && consistent <= lsn && lsn < end);
  const newest = fitting.at(-1);
  const backup = archived?.stanza.backups.findLast(each => (lsn === undefined ? each.at <= at : each.end <= lsn));
  const sources = [
    ...fitting
      .filter(way => way.backup === newest?.backup)
      .map(way => ({start: way.start, replay: () => fromBackup(work, copyBefore(way, lsn ?? way.end))})),
    ...(archived && backup
      ? [{start: backup.start, replay: () => fromArchive(work, archived, backup, {lsn, at})}]
      : []),
  ];
  const reasons: string[] = [];
  for (const {replay} of sources.toSorted((one, other) => Number(other.start - one.start))) {
    const replayed = await replay();
    if (replayed.ok) return replayed;
    if (work.signal.aborted) return interrupted;
    reasons.push(replayed.problem.message);
  }
  return bad('command-failed', [...new Set(reasons)].join('; ') || 'no node has the WAL of that moment any more');
}

async function fromArchive(
  work: UndoWork,
  {archive, wal}: ArchiveWay,
  backup: ArchivedBackup,
  {lsn, at}: {lsn: Lsn | undefined; at: number},
): Promise<Outcome<HeldContainer>> {
  const held = await holdContainer(archive.place, {name: 'undo', bytes: backup.bytes}, work.signal);
  if (!held.ok) return held;
  const recovery = {backup, timeline: presentTimeline(wal), target: lsn === undefined ? {time: at} : {before: lsn}};
  const recovered = await recoverInto(held.value, archive, recovery, work, 'also from the node');
  const opened = recovered.ok ? await held.value.run(openScript, [wal.role]) : recovered;
  return opened.ok ? held : held.value.giveUp(opened);
}

function copyBefore({backup, wal, segments}: Way, target: Lsn): BackupCopy {
  // The commit itself may reach into the next file.
  const files = segments.filter(({number}) => number <= target / BigInt(wal.segmentBytes) + 1n).map(({file}) => file);
  return {
    backup,
    wal,
    folder: 'pg_wal',
    files,
    target: targetLines({timeline: presentTimeline(wal), target: {before: target}}),
  };
}

async function fromBackup(work: UndoWork, copy: BackupCopy): Promise<Outcome<HeldContainer>> {
  const {backup, wal, files, image} = copy;
  // The WAL counts twice: as files, and as what its replay adds to the tables.
  const bytes = bytesOf(backup.description) + 2 * files.length * wal.segmentBytes;
  const source = await placeOf(work, wal.node);
  const held = source.ok
    ? await holdContainer(source.value, {name: 'undo', bytes, ...(image && {image})}, work.signal)
    : source;
  if (!held.ok) return held;
  const release = await markInUse(backup.folder, thisWriter(), work.note);
  try {
    for (const step of [saveWal, unpack, replay]) {
      const done = await step(work, copy, held.value);
      if (!done.ok) return await held.value.giveUp(done);
    }
    return held;
  } finally {
    await release();
  }
}

/** The node removes its oldest WAL at each checkpoint, so this comes first. The files do not leave their host. */
async function saveWal(
  {note, signal}: UndoWork,
  copy: BackupCopy,
  {source, place}: HeldContainer,
): Promise<Outcome<void>> {
  const files = copy.files.filter(file => file.slice(8) >= lastSegment(copy));
  if (files.length === 0) return good(undefined);
  note(`saving the WAL of ${source.node.node} in a temporary container on ${source.node.host}`);
  const send = connectedArgv(source, ['sh', '-c', sendWalScript, 'send', copy.folder]);
  const withFiles = (argv: readonly string[]) => `${argv.map(quoteWord).join(' ')} "$@"`;
  const script = checkedPipe(withFiles(send), withFiles(inHeld(place, saveWalScript)));
  const argv = ['sh', '-c', script, 'save', ...files];
  return runProgram(place.host, {container: place.node.container, argv, afterLoss: ['true']}, signal);
}

async function unpack(
  {transferred, signal}: UndoWork,
  {backup}: BackupCopy,
  {place}: HeldContainer,
): Promise<Outcome<void>> {
  const bytes = backup.description.files.find(({name}) => name === dataFile)?.bytes ?? 0;
  const argv = inHeld(place, `${unpackFunction}; unpack ${copyFolder} ${bytes}`);
  const what = `sending the backup ${backup.name}`;
  const sent = await sendBackup(
    backup.folder,
    backup.description,
    {host: place.host, argv, afterLoss: ['true']},
    {signal, progress: (bytes, totalBytes) => transferred({what, bytes, totalBytes})},
  );
  if (!sent.ok) return sent;
  const {exitCode, stderr} = sent.value;
  return exitCode === 0 ? good(undefined) : bad('command-failed', `the backup cannot be unpacked: ${stderr}`);
}

function replay(work: UndoWork, {wal, files, target}: BackupCopy, held: HeldContainer): Promise<Outcome<void>> {
  work.note('replaying the WAL');
  return held.run(replayScript, [wal.role, target], line => {
    const bytes = files.findIndex(file => line.endsWith(file.slice(8))) * wal.segmentBytes;
    if (bytes > 0) work.transferred({what: 'replaying the WAL', bytes, totalBytes: files.length * wal.segmentBytes});
  });
}
