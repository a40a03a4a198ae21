import {thisWriter} from '../../backup/backups-folder.ts';
import {closeServerLines, limitedOptions, memoryLimit} from '../../backup/check/closed-server.ts';
import {copyFolder, imageWithRoom, isDiskLow} from '../../backup/check/temporary-container.ts';
import {bytesOf, dataFile} from '../../backup/description.ts';
import {markInUse} from '../../backup/in-use.ts';
import {connectedArgv, type NodePlace} from '../../backup/node-session.ts';
import {sendBackup, unpackFunction} from '../../backup/send-backup.ts';
import {formatLsn, type Lsn} from '../../cluster/lsn.ts';
import {dockerExec} from '../../docker/container-command.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {withinMs} from '../../scheduling/timer.ts';
import {quoteWord} from '../../text/quoting.ts';
import type {Way} from '../reach.ts';
import {interrupted, newMark, placeOf, programOf, readLines, type UndoWork} from '../undo-work.ts';

/** PostgreSQL in a temporary container, with the data of a past moment. */
export type Replayed = {place: NodePlace; remove(): Promise<void>};

/** The first process of the container. It ends with its input, after five minutes without a line, or before the disk is full. */
const holdScript = `
trap 'exit 1' TERM
give_up() { echo "$1" >&2; kill $$; exit; }
: >/tmp/heard
while sleep 1; do
  ${isDiskLow} && give_up 'stopped, because the disk is nearly full'
  [ -n "$(find /tmp/heard -mmin -5)" ] || give_up 'stopped, because nothing has arrived for 5 minutes'
done &
echo ready
while read -r _; do : >/tmp/heard; done`.trim();

/** The status 1 of tar means that a file has changed while it was read, as the newest one does. */
const sendWalScript = 'cd "$PGDATA/pg_wal" && nice tar -cf - "$@" $(ls | grep "[.]history$")';
const saveWalScript = 'mkdir /tmp/wal && cd /tmp/wal && tar -xf - && ls "$@" >/dev/null';

/**
 * Replays the WAL up to just before an LSN, and promotes the server: a paused replay would keep the locks of the open transaction. Arguments: the LSN,
 * the timeline and a superuser. It prints the WAL file at which the replay is. The server listens on the loopback of a container without a network.
 */
const replayScript = `
export LC_ALL=C PGDATA=${copyFolder} PGHOST=/tmp PGPORT=5432
unset PGOPTIONS PGSERVICE PGHOSTADDR
cd $PGDATA && mv /tmp/wal/* pg_wal/ || exit
${closeServerLines}
cat >>postgresql.conf <<END
listen_addresses = '127.0.0.1'
max_locks_per_transaction = 1024
recovery_target_lsn = '$1'
recovery_target_timeline = '$2'
recovery_target_inclusive = off
recovery_target_action = promote
END
nice postgres </dev/null >/tmp/server.log 2>&1 &
server=$!
until grep -q 'ready to accept connections' /tmp/server.log; do
  kill -0 $server 2>/dev/null || { grep -E 'PANIC:|FATAL:' /tmp/server.log >&2 || tail -n 1 /tmp/server.log >&2; exit 1; }
  grep -ahos 'recovering [0-9A-F][0-9A-F]*' /proc/[0-9]*/cmdline
  sleep 0.3
done
echo "select format('create role %I', :'own') where to_regrole(quote_ident(:'own')) is null \\\\gexec
  alter role :\\"own\\" superuser login" | psql -Xq -U "$3" -d postgres -v own="$(id -un)" -v ON_ERROR_STOP=1`.trim();

const deadlineMs = 30_000;

/** Starts a copy from the newest backup before `target`, on the first host that has the WAL and the room. */
export async function replayBefore(work: UndoWork, ways: readonly Way[], target: Lsn): Promise<Outcome<Replayed>> {
  const fitting = ways.filter(({consistent, end}) => consistent <= target && target < end);
  const reasons: string[] = [];
  for (const way of fitting.filter(({backup}) => backup === fitting.at(-1)?.backup)) {
    const bytes = BigInt(way.wal.segmentBytes);
    // The commit itself may reach into the next file.
    const needed = {...way, segments: way.segments.filter(({number}) => number <= target / bytes + 1n)};
    const started = await startContainer(work, needed);
    if (work.signal.aborted && !started.ok) return interrupted;
    if (started.ok) return fill(work, needed, target, started.value);
    reasons.push(started.problem.message);
  }
  return bad('command-failed', reasons.join('; ') || 'no node has the WAL of that moment any more');
}

type Container = Replayed & {source: NodePlace; held: Promise<Outcome<void>>};

async function startContainer(work: UndoWork, {backup, wal, segments}: Way): Promise<Outcome<Container>> {
  const found = await placeOf(work, wal.node);
  if (!found.ok) return found;
  const source = found.value;
  const {host, docker, owner} = source;
  // The WAL counts twice: as files, and as what its replay adds to the tables.
  const bytes = bytesOf(backup.description) + 2 * segments.length * wal.segmentBytes;
  const image = await imageWithRoom(host, docker, wal.node, bytes, work.signal);
  if (!image.ok) return image;
  const memory = await memoryLimit(host, work.signal);
  if (!memory.ok) return memory;
  const container = `pgaf-undo-${newMark()}`;
  const options = ['--rm', '-i', '--network', 'none', '--name', container, ...limitedOptions(memory.value, owner.user)];
  const removal = [...docker, 'rm', '--force', '--volumes', container];
  const opened = await host.session(
    [...docker, 'run', ...options, '--entrypoint', 'sh', image.value, '-c', holdScript],
    {deadlineMs, signal: work.signal, afterLoss: removal},
  );
  if (!opened.ok) return opened;
  const node = {...wal.node, container, port: 5432};
  const place: NodePlace = {node, host, docker, owner: {user: owner.user, pgdata: copyFolder}};
  const holder = programOf(opened.value, place, work.signal);
  const beat = setInterval(() => holder.stdin.write('\n'), deadlineMs).unref();
  const remove = async () => {
    clearInterval(beat);
    // The container also ends with its input, but not at once.
    await host.run(removal, {deadlineMs: 10_000});
    holder.close();
  };
  const ready = Promise.withResolvers<Outcome<void>>();
  const held = readLines(holder, () => ready.resolve(good(undefined)));
  const started = await Promise.race([ready.promise, held]);
  if (started.ok) return good({place, remove, source, held});
  await remove();
  return started;
}

async function fill(work: UndoWork, way: Way, target: Lsn, container: Container): Promise<Outcome<Replayed>> {
  const release = await markInUse(way.backup.folder, thisWriter(), work.note);
  for (const step of [saveWal, unpack, replay]) {
    const done = await step(work, way, container, target);
    if (done.ok) continue;
    // If the container has ended, it knows the cause.
    const cause = await withinMs(container.held, 1000);
    await Promise.all([container.remove(), release()]);
    return cause?.ok === false ? cause : done;
  }
  await release();
  return good({place: container.place, remove: container.remove});
}

/** The node removes its oldest WAL at each checkpoint, so this comes first. The files do not leave their host. */
async function saveWal({note, signal}: UndoWork, {segments}: Way, {source, place}: Container): Promise<Outcome<void>> {
  note(`saving the WAL of ${source.node.node} in a temporary container on ${source.node.host}`);
  const files = segments.map(({file}) => file);
  const send = connectedArgv(source, ['sh', '-c', sendWalScript, 'send']);
  const script = [send, inCopy(place, saveWalScript)].map(argv => `${argv.map(quoteWord).join(' ')} "$@"`).join(' | ');
  return run(place, ['sh', '-c', script, 'save', ...files], signal, () => undefined);
}

async function unpack({transferred, signal}: UndoWork, {backup}: Way, {place}: Container): Promise<Outcome<void>> {
  const bytes = backup.description.files.find(({name}) => name === dataFile)?.bytes ?? 0;
  const argv = inCopy(place, `${unpackFunction}; unpack ${copyFolder} ${bytes}`);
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

function replay(work: UndoWork, {wal, segments}: Way, {place}: Container, target: Lsn): Promise<Outcome<void>> {
  const what = 'replaying the WAL';
  work.note(what);
  const words = [formatLsn(target), `${wal.timelines.at(-1)?.timeline}`, wal.role];
  return run(place, [...inCopy(place, replayScript), ...words], work.signal, line => {
    const done = segments.findIndex(({file}) => line.endsWith(file.slice(8)));
    if (done > 0)
      work.transferred({what, bytes: done * wal.segmentBytes, totalBytes: segments.length * wal.segmentBytes});
  });
}

function inCopy({docker, node}: NodePlace, script: string): readonly string[] {
  return dockerExec(docker, node.container, ['sh', '-c', script, 'undo'], {interactive: true});
}

async function run(
  place: NodePlace,
  argv: readonly string[],
  signal: AbortSignal,
  read: (line: string) => void,
): Promise<Outcome<void>> {
  // These programs end with the container.
  const opened = await place.host.session(argv, {deadlineMs, signal, afterLoss: ['true']});
  if (!opened.ok) return opened;
  opened.value.stdin.end();
  return readLines(programOf(opened.value, place, signal), read);
}
