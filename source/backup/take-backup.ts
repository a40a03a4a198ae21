import {join} from 'node:path';
import {formatLsn, type Lsn, parseLsn} from '../cluster/lsn.ts';
import {segmentName} from '../cluster/wal-files.ts';
import type {ServingNode} from '../exec/node-session.ts';
import {connectedArgv, lastWords, type NodePlace, nodePlaceOf, openConnected} from '../exec/node-session.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {psqlArgv} from '../postgres/psql-command.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import {LineSplitter} from '../ssh/line-splitter.ts';
import {checkedPipe} from '../text/checked-pipe.ts';
import {lastComplaint} from '../text/last-complaint.ts';
import {type BackupTotal, backupTotal} from './backup-total.ts';
import type {BackupSource} from './choose-source.ts';
import {type Compression, compressionOn} from './compression.ts';
import {type BackupDescription, filesOfFormat} from './description.ts';
import {type HeldWal, holdWal, type ServerFacts} from './held-wal.ts';
import type {Copied} from './sound-source.ts';
import {segmentCount, type WalRange, walRangeIn} from './wal-range.ts';
import {type WrittenFile, writeStream} from './write-stream.ts';

type BackupAdapters = {
  host(name: string): HostConnection | undefined;
  docker(host: string): readonly string[];
  now(): Date;
  /** A unique id of this backup, of letters and digits. */
  mark: string;
  signal: AbortSignal;
};

export type BackupOrder = {
  cluster: string;
  formation: string;
  source: BackupSource;
  /** The empty folder into which the backup is written. */
  folder: string;
  /** The rate limit, in the notation of `pg_basebackup --max-rate`. */
  rate: string | undefined;
  /** Checks the facts about the server before anything is copied. A problem aborts the backup. */
  check(facts: ServerFacts): Promise<Outcome<void>>;
  progress(bytes: number, totalBytes: number): void;
};

type CopyOrder = BackupOrder & {compression: Compression};

const shortDeadlineMs = 10_000;
/** How long to wait for a standby to receive the WAL that the primary has written. */
const receiveSeconds = 30;

/**
 * Copies PGDATA with its WAL into a folder of this machine: first a base backup by pg_basebackup, then the WAL that was written until its end. So the
 * backup has every commit that was acknowledged until then. Nothing is written or left on the host.
 */
export async function takeBackup(order: BackupOrder, adapters: BackupAdapters): Promise<Copied<BackupDescription>> {
  const startedAt = adapters.now();
  const {from, primary} = order.source;
  const place = await nodePlaceOf(from, adapters);
  if (!place.ok) return place;
  const held = await holdWal(place.value, adapters.mark, adapters.signal);
  if (!held.ok) return held;
  try {
    const {facts} = held.value;
    const possible = checkFacts(facts);
    const checked = possible.ok ? await order.check(facts) : possible;
    if (!checked.ok) return checked;
    const total = backupTotal(held.value);
    const compression = await compressionOn(place.value, adapters.signal);
    const [dataFile, walFile] = filesOfFormat[compression.format];
    const base = await copyBase(place.value, {...order, compression}, total, adapters);
    if (!base.ok) return base;
    await total.settled();
    const range = walRangeIn(base.value.tail);
    if (range === undefined)
      return bad('command-failed', 'the primary changed during the backup', {remedy: 'run `pgaf backup` again'});
    const end = await endOfCommits(held.value, place.value, primary, range, adapters);
    if (!end.ok) return end;
    const copied = base.value.unpackedBytes;
    const progress = (bytes: number, walBytes: number) => order.progress(copied + bytes, copied + walBytes);
    const wal = await copyWal(
      place.value,
      {...order, progress, compression},
      range,
      end.value.lsn,
      facts.segmentBytes,
      adapters,
    );
    if (!wal.ok) return wal;
    progress(wal.value.unpackedBytes, wal.value.unpackedBytes);
    const {cluster, formation} = order;
    return good({
      format: compression.format,
      cluster,
      formation,
      systemIdentifier: facts.systemIdentifier,
      version: facts.version,
      takenFrom: {node: from.node, host: from.host, role: from.role},
      startedAt: startedAt.toISOString(),
      endedAt: adapters.now().toISOString(),
      completeUntil: end.value.askedAt?.toISOString() ?? null,
      wal: {timeline: range.timeline, start: formatLsn(range.start), end: formatLsn(end.value.lsn)},
      databaseBytes: facts.bytes,
      files: [
        {name: dataFile, bytes: base.value.bytes, sha256: base.value.sha256, unpackedBytes: base.value.unpackedBytes},
        {name: walFile, bytes: wal.value.bytes, sha256: wal.value.sha256, unpackedBytes: wal.value.unpackedBytes},
      ],
      verifiedAt: null,
    });
  } finally {
    held.value.release();
  }
}

function checkFacts({tablespaces}: ServerFacts): Outcome<void> {
  if (tablespaces === 0) return good(undefined);
  return bad('configuration', 'the database has tablespaces, which `pgaf backup` cannot copy', {
    remedy: 'use pgBackRest or pg_basebackup for it',
  });
}

async function copyBase(
  place: NodePlace,
  {folder, rate, progress, compression}: CopyOrder,
  total: BackupTotal,
  {mark, signal}: BackupAdapters,
): Promise<Copied<WrittenFile>> {
  // An immediate checkpoint costs a standby only some writes. On a primary the checkpoint is spread out like its regular ones.
  const checkpoint = place.node.role === 'standby' ? 'fast' : 'spread';
  const argv = [
    ...['pg_basebackup', '--pgdata=-', '--format=tar', '--wal-method=fetch', `--checkpoint=${checkpoint}`],
    ...['--manifest-checksums=CRC32C', '--progress', '--verbose', '--no-password', '--label=pgaf backup'],
    ...(rate === undefined ? [] : [`--max-rate=${rate}`]),
  ];
  let page: string | undefined;
  const lines = new LineSplitter(all => {
    for (const line of all) page ??= /checksum verification failed in file .*/.exec(line)?.[0];
  });
  const hear = (chunk: Buffer) => {
    total.hear(chunk);
    lines.push(chunk);
  };
  const copied = await copy(
    place,
    {name: 'pg_basebackup', argv: compression.baseBackup(argv)},
    `base${mark}`,
    join(folder, filesOfFormat[compression.format][0]),
    signal,
    bytes => progress(bytes, total.bytes()),
    hear,
  );
  // The server may write its warning in another language, or not at all.
  const isDamaged = !copied.ok && copied.problem.detail?.includes('checksum error occurred') === true;
  return isDamaged ? {...copied, damage: page ?? 'pg_basebackup has read a page with a wrong checksum'} : copied;
}

/** Exit status 1 of tar is accepted: it means that a file changed while it was read, as the newest WAL file does. */
const walScript = ({filter}: Compression): string =>
  'cd "$PGDATA/pg_wal" && set -- $(ls | awk -v from="$1" -v to="$2" \'/\\.history$/ || ' +
  "(length($0) == 24 && substr($0, 9) >= from && substr($0, 9) <= to)') && " +
  checkedPipe('{ tar -cf - "$@" || [ $? = 1 ]; }', filter);

/**
 * Copies the WAL from the end of the base backup to the last commit. The base backup contains the earlier files. It may end exactly at the end of a
 * WAL file, and the next file may not exist yet.
 */
function copyWal(
  place: NodePlace,
  {folder, progress, compression}: CopyOrder,
  range: WalRange,
  end: Lsn,
  segmentBytes: number,
  {mark, signal}: BackupAdapters,
): Promise<Outcome<WrittenFile>> {
  const names = [range.end - 1n, end].map(lsn => segmentName(lsn, segmentBytes));
  const argv = ['sh', '-c', walScript(compression), 'wal', ...names];
  const totalBytes = segmentCount(range.end - 1n, end, segmentBytes) * segmentBytes;
  const path = join(folder, filesOfFormat[compression.format][1]);
  return copy(place, {name: 'tar', argv}, `tail${mark}`, path, signal, bytes => progress(bytes, totalBytes));
}

async function copy(
  place: NodePlace,
  {name, argv}: {name: string; argv: readonly string[]},
  mark: string,
  path: string,
  signal: AbortSignal,
  progress: (bytes: number) => void,
  hear: (stderr: Buffer) => void = () => undefined,
): Promise<Outcome<WrittenFile>> {
  const opened = await openConnected(place, argv, mark, signal);
  if (!opened.ok) return opened;
  const session = opened.value;
  const words = lastWords(session.stderr);
  session.stderr.on('data', hear);
  const written = await writeStream(session.stdout, path, progress);
  if (!written.ok) session.close();
  const {exitCode, problem} = await session.ended;
  if (signal.aborted) return bad('cancelled', 'the backup was interrupted');
  if (!written.ok) return written;
  if (problem !== undefined) return {ok: false, problem};
  if (exitCode === 0)
    return written.value.fault === undefined
      ? written
      : bad('command-failed', `the data from ${place.node.node} did not arrive whole: ${written.value.fault}`);
  const last = lastComplaint(words());
  return bad('command-failed', `${name} in ${place.node.container} on ${place.host.name} failed: ${last}`, {
    remedy: 'run `pgaf backup` again; `pgaf status` shows whether the node is healthy',
    detail: words(),
  });
}

type EndOfCommits = {lsn: Lsn; askedAt: Date | undefined};

/** Waits until the source node has the primary's current WAL position, and returns the position that the node has reached. */
async function endOfCommits(
  held: HeldWal,
  place: NodePlace,
  primary: ServingNode | undefined,
  range: WalRange,
  adapters: BackupAdapters,
): Promise<Outcome<EndOfCommits>> {
  const askedAt = adapters.now();
  const written = primary === undefined ? undefined : await writtenOn(primary, adapters);
  if (place.node.role === 'primary') return good({lsn: written ?? range.end, askedAt: written && askedAt});
  const wanted = written ?? range.end;
  const answer = await held.ask(waitStatement(wanted));
  if (!answer.ok) return answer;
  const received = parseLsn(answer.value) ?? range.end;
  return good({lsn: received, askedAt: written !== undefined && received >= written ? askedAt : undefined});
}

function waitStatement(lsn: Lsn): string {
  return (
    `do $$ begin for i in 1..${receiveSeconds * 10} loop exit when pg_last_wal_receive_lsn() >= '${formatLsn(lsn)}'; ` +
    'perform pg_sleep(0.1); end loop; end $$; select pg_last_wal_receive_lsn()'
  );
}

async function writtenOn(primary: ServingNode, adapters: BackupAdapters): Promise<Lsn | undefined> {
  const place = await nodePlaceOf(primary, adapters);
  if (!place.ok) return undefined;
  const psql = psqlArgv({statements: ['select pg_current_wal_flush_lsn()']});
  const answer = await place.value.host.run(connectedArgv(place.value, psql), {
    deadlineMs: shortDeadlineMs,
    signal: adapters.signal,
  });
  return answer.ok && answer.value.exitCode === 0 ? parseLsn(answer.value.stdout.trim()) : undefined;
}
