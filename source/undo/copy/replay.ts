import {recoverInto} from '../../backup/archive/archive-copy.ts';
import {targetLines} from '../../backup/archive/recovery.ts';
import type {ArchivedBackup, Recovery} from '../../backup/archive/stanza.ts';
import {thisWriter} from '../../backup/backups-folder.ts';
import {closeServerLines, copyVariables, startServerLines} from '../../backup/check/closed-server.ts';
import {bytesOf, dataFile} from '../../backup/description.ts';
import {markInUse} from '../../backup/in-use.ts';
import {sendBackup, unpackFunction} from '../../backup/send-backup.ts';
import type {Lsn} from '../../cluster/lsn.ts';
import {type HeldContainer, holdContainer, inHeld} from '../../exec/held-container.ts';
import {connectedArgv} from '../../exec/node-session.ts';
import {interrupted, runProgram} from '../../exec/program.ts';
import {copyFolder} from '../../exec/temporary-container.ts';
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

/** The data and the port of the copy from after an accident. */
export const laterCopy = {folder: '/tmp/later', port: 5433};

/** With the argument `later`, a script works on that copy. */
const eitherCopy = `${copyVariables}
[ "$1" != later ] || export PGDATA=${laterCopy.folder} PGPORT=${laterCopy.port}`;

/** Starts the server on the loopback of a container without a network. Arguments: which copy, and a superuser. A DROP DATABASE may have begun. */
const openScript = `
${eitherCopy}
cat >>"$PGDATA/postgresql.conf" <<END
listen_addresses = '127.0.0.1'
max_locks_per_transaction = 1024
END
${startServerLines}
psql -Xq -U "$2" -d postgres -v own="$(id -un)" -v ON_ERROR_STOP=1 <<'END'
select format('create role %I', :'own') where to_regrole(quote_ident(:'own')) is null \\gexec
alter role :"own" superuser login;
update pg_database set datconnlimit = -1 where datconnlimit = -2;
END`.trim();

/** Prepares the unpacked backup for its replay. With an argument, it copies it for the time after the accident. */
const closeScript = `
${copyVariables}
cd "$PGDATA" && { [ ! -d /tmp/wal ] || mv /tmp/wal/* pg_wal/; } || exit
${closeServerLines}
[ $# = 0 ] || nice cp -a "$PGDATA" ${laterCopy.folder}`.trim();

/** Replays the WAL up to the target in its third argument, and promotes the server: a paused replay would keep the locks of the open transaction. */
const replayScript = `
${eitherCopy}
echo "$3" >>"$PGDATA/postgresql.conf"
${openScript}`.trim();

/** Makes room for a second recovery. The links of the tablespaces follow. */
const moveScript = `set -e
mv ${copyFolder} ${laterCopy.folder}
[ -d /tmp/tablespaces ] || exit 0
mv /tmp/tablespaces /tmp/later-tablespaces
for link in ${laterCopy.folder}/pg_tblspc/*; do ln -sfn "/tmp/later-tablespaces/$(basename "$(readlink "$link")")" "$link"; done`;

/** The positions around an accident. Without `lsn`, only the archive or a former version has the time. Without `end`, there is no second copy. */
export type Positions = {at: number; lsn: Lsn | undefined; end: Lsn | undefined};

/** Starts PostgreSQL in a temporary container, with the data from just before an accident, and from just after it. It starts from the newest backup before that. */
export async function replayAround(work: UndoWork, ways: Ways, positions: Positions): Promise<Outcome<HeldContainer>> {
  const {local, archived, wals} = ways;
  const {lsn, at, end: last} = positions;
  const former = lsn === undefined ? formerBackupAt(ways, at) : undefined;
  if (former !== undefined) {
    const copy = await formerCopy(work, wals, former, at);
    return copy.ok ? fromBackup(work, copy.value) : copy;
  }
  const fitting = local.filter(({consistent, end}) => lsn !== undefined && consistent <= lsn && (last ?? lsn) < end);
  const newest = fitting.at(-1);
  const backup = archived?.stanza.backups.findLast(each => (lsn === undefined ? each.at <= at : each.end <= lsn));
  const sources = [
    ...fitting
      .filter(way => way.backup === newest?.backup)
      .map(way => ({start: way.start, replay: () => fromBackup(work, copyAround(way, lsn ?? way.end, last))})),
    ...(archived && backup
      ? [{start: backup.start, replay: () => fromArchive(work, archived, backup, positions)}]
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

async function inOrder(
  held: HeldContainer,
  steps: readonly (() => Promise<Outcome<void>>)[],
): Promise<Outcome<HeldContainer>> {
  for (const step of steps) {
    const done = await step();
    if (!done.ok) return held.giveUp(done);
  }
  return good(held);
}

async function fromArchive(
  work: UndoWork,
  {archive, wal}: ArchiveWay,
  backup: ArchivedBackup,
  {lsn, at, end}: Positions,
): Promise<Outcome<HeldContainer>> {
  const bytes = backup.bytes * (end === undefined ? 1 : 2);
  const held = await holdContainer(archive.place, {name: 'undo', bytes}, work.signal);
  if (!held.ok) return held;
  const {run} = held.value;
  const recovering = (target: Recovery['target']) => () =>
    recoverInto(held.value, archive, {backup, timeline: presentTimeline(wal), target}, work, 'also from the node');
  return inOrder(held.value, [
    ...(end === undefined ? [] : [recovering({after: end}), () => run(moveScript, [])]),
    recovering(lsn === undefined ? {time: at} : {before: lsn}),
    ...(end === undefined ? [] : [() => run(openScript, ['later', wal.role])]),
    () => run(openScript, ['earlier', wal.role]),
  ]);
}

function copyAround({backup, wal, segments}: Way, lsn: Lsn, end: Lsn | undefined): BackupCopy {
  // The commit itself may reach into the next file.
  const files = segments
    .filter(({number}) => number <= (end ?? lsn) / BigInt(wal.segmentBytes) + 1n)
    .map(({file}) => file);
  const timeline = presentTimeline(wal);
  return {
    backup,
    wal,
    folder: 'pg_wal',
    files,
    target: targetLines({timeline, target: {before: lsn}}),
    ...(end !== undefined && {laterTarget: targetLines({timeline, target: {after: end}})}),
  };
}

async function fromBackup(work: UndoWork, copy: BackupCopy): Promise<Outcome<HeldContainer>> {
  const {backup, wal, files, image, target, laterTarget} = copy;
  // The WAL counts twice: as files, and as what its replay adds to the tables.
  const bytes =
    (bytesOf(backup.description) + 2 * files.length * wal.segmentBytes) * (laterTarget === undefined ? 1 : 2);
  const source = await placeOf(work, wal.node);
  const held = source.ok
    ? await holdContainer(source.value, {name: 'undo', bytes, ...(image && {image})}, work.signal)
    : source;
  if (!held.ok) return held;
  const release = backup.watcher ? undefined : await markInUse(backup.folder, thisWriter(), work.note);
  return inOrder(held.value, [
    () => saveWal(work, copy, held.value),
    () => unpack(work, copy, held.value),
    () => held.value.run(closeScript, laterTarget === undefined ? [] : ['twice']),
    () => replay(work, copy, held.value, 'earlier', target),
    ...(laterTarget === undefined ? [] : [() => replay(work, copy, held.value, 'later', laterTarget)]),
  ]).finally(release);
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
  {transferred, signal, collector}: UndoWork,
  {backup}: BackupCopy,
  {place}: HeldContainer,
): Promise<Outcome<void>> {
  const bytes = backup.description.files.find(({name}) => name === dataFile)?.bytes ?? 0;
  const argv = inHeld(place, `${unpackFunction}; unpack ${copyFolder} ${bytes}`);
  const what = `sending the backup ${backup.name}`;
  const sent = await sendBackup(
    backup,
    {host: place.host, argv, afterLoss: ['true']},
    {signal, hostOf: collector.host, progress: (bytes, totalBytes) => transferred({what, bytes, totalBytes})},
  );
  if (!sent.ok) return sent;
  const {exitCode, stderr} = sent.value;
  return exitCode === 0 ? good(undefined) : bad('command-failed', `the backup cannot be unpacked: ${stderr}`);
}

function replay(
  work: UndoWork,
  {wal, files}: BackupCopy,
  held: HeldContainer,
  which: 'earlier' | 'later',
  target: string,
): Promise<Outcome<void>> {
  const what = `replaying the WAL to ${which === 'earlier' ? 'just before' : 'just after'} the accident`;
  work.note(what);
  return held.run(replayScript, [which, wal.role, target], line => {
    const bytes = files.findIndex(file => line.endsWith(file.slice(8))) * wal.segmentBytes;
    if (bytes > 0) work.transferred({what, bytes, totalBytes: files.length * wal.segmentBytes});
  });
}
