import {createHash} from 'node:crypto';
import {pipeline} from 'node:stream/promises';
import {setTimeout} from 'node:timers/promises';
import {constants, createGzip} from 'node:zlib';
import {bad, errorText, good, type Outcome, type Problem} from '../outcome/outcome.ts';
import {keepErrorTail} from '../ssh/error-tail.ts';
import type {HostConnection, ProcessEnd} from '../ssh/host-connection.ts';
import {LineSplitter} from '../ssh/line-splitter.ts';
import {decompressorOf} from './compression.ts';
import {bytesOf, type StoredFile} from './description.ts';
import type {StoredBackup} from './stored-backup.ts';
import {lacksZstd} from './unpack-function.ts';
import {bytesRead, nearTo, pipeArgv} from './watchers/pipe-backup.ts';
import type {HostLookup} from './watchers/watcher-backups.ts';
import {readStoredFile} from './watchers/watcher-backups.ts';

type SendOptions = {
  progress(bytes: number, totalBytes: number): void;
  signal: AbortSignal;
  /** The rate limit; undefined for no limit. */
  bytesPerSecond?: number | undefined;
  /** Text that is sent before the files, and is not compressed. */
  before?: string;
  /** The connections over which a watcher's backup is read. */
  hostOf?: HostLookup;
};

/** The command that receives a backup, its host, and the command that cleans up if the connection is lost. */
type Receiver = {host: HostConnection; argv: readonly string[]; afterLoss: readonly string[]};

export type SentBackup = Pick<StoredBackup, 'folder' | 'description' | 'watcher' | 'copies'> & {name?: string};

type ReceiverExit = {exitCode: number | null; stderr: string};

const startDeadlineMs = 30_000;
const chunkBytes = 1024 * 1024;

/** For format 1, and for an image without zstd. The quickest level costs less than ssh and Docker need for the bytes that it saves. Each chunk is flushed, so the receiver sees a slow transfer move. */
const compression = {level: constants.Z_BEST_SPEED, flush: constants.Z_SYNC_FLUSH, chunkSize: chunkBytes};

/** `isDamaged` means that a file on this machine cannot be read, or that a file has changed since the backup was taken. */
type TransferResult = Outcome<ReceiverExit> & {isDamaged?: true};

/** Streams a backup into a command. If the host of that command has a copy, no byte leaves it, unless this machine has to limit the rate or to convert it. */
export async function sendBackup(
  backup: SentBackup,
  receiver: Receiver,
  options: SendOptions,
): Promise<TransferResult> {
  const {name, watcher, description} = nearTo(backup, receiver.host.name);
  const isThere = name !== undefined && watcher?.host === receiver.host.name && description.format > 1;
  const sent = await (isThere && options.bytesPerSecond === undefined
    ? pipeOnHost({name, prefix: watcher.prefix, files: description.files}, receiver, options)
    : sendFromHere(backup, receiver, options, description.format === 1 ? 'as gzip' : 'as stored'));
  const needsGzip = sent.ok && sent.value.exitCode !== 0 && sent.value.stderr.includes(lacksZstd);
  return needsGzip ? sendFromHere(backup, receiver, options, 'as gzip') : sent;
}

/** Runs a receiver that reads the backup itself. */
export async function runReceiver({host, argv, afterLoss}: Receiver, signal: AbortSignal): Promise<TransferResult> {
  const opened = await host.session(argv, {deadlineMs: startDeadlineMs, signal, afterLoss});
  if (!opened.ok) return opened;
  const session = opened.value;
  session.stdout.resume();
  session.stdin.end();
  const words = keepErrorTail(session.stderr);
  const {exitCode, problem} = await session.ended;
  if (signal.aborted) return bad('cancelled', 'it was interrupted');
  return problem === undefined ? good({exitCode, stderr: words()}) : {ok: false, problem};
}

async function pipeOnHost(
  backup: Parameters<typeof pipeArgv>[0],
  {host, argv, afterLoss}: Receiver,
  {progress, signal, before = ''}: SendOptions,
): Promise<TransferResult> {
  const opened = await host.session(pipeArgv(backup, argv), {deadlineMs: startDeadlineMs, signal, afterLoss});
  if (!opened.ok) return opened;
  const session = opened.value;
  const words = keepErrorTail(session.stderr);
  const totalBytes = bytesOf(backup);
  const complaints: string[] = [];
  const lines = new LineSplitter(all => {
    for (const line of all) {
      const bytes = bytesRead(line, backup.files);
      if (bytes === undefined) complaints.push(line);
      else progress(bytes, totalBytes);
    }
  });
  session.stdout.on('data', (chunk: Buffer) => lines.push(chunk));
  // The end of the session says why it has not taken its input.
  session.stdin.on('error', () => undefined).end(before);
  const {exitCode, problem} = await session.ended;
  if (signal.aborted) return bad('cancelled', 'it was interrupted');
  if (problem !== undefined) return {ok: false, problem};
  const place = `${backup.name} on ${host.name}`;
  const changed = backup.files.find(({name}) => complaints.includes(`changed ${name}`));
  if (changed !== undefined) return {...changedProblem(place, new Damaged(changed)), isDamaged: true};
  if (complaints.includes('failed')) return bad('internal', `${place} cannot be read: ${complaints[0]}`);
  progress(totalBytes, totalBytes);
  return good({exitCode, stderr: words()});
}

function changedProblem(place: string, {message}: Damaged): {ok: false; problem: Problem} {
  return bad('internal', `${place}: ${message}`, {remedy: 'use another copy of the backup'});
}

async function sendFromHere(
  backup: SentBackup,
  {host, argv, afterLoss}: Receiver,
  {progress, signal, bytesPerSecond, before = '', hostOf}: SendOptions,
  form: 'as stored' | 'as gzip',
): Promise<TransferResult> {
  const {folder, description} = backup;
  const opened = await host.session(argv, {deadlineMs: startDeadlineMs, signal, afterLoss});
  if (!opened.ok) return opened;
  const session = opened.value;
  session.stdout.resume();
  const words = keepErrorTail(session.stderr);
  // Track the end of the process, because its standard input accepts bytes even after the process has ended.
  let end: ProcessEnd | undefined;
  void session.ended.then(each => {
    end = each;
  });
  const totalBytes = bytesOf(description);
  const startedAt = performance.now();
  let sent = 0;
  async function* chunksOf(file: StoredFile): AsyncGenerator<Buffer> {
    const hash = createHash('sha256');
    for await (const chunk of readStoredFile(backup, file.name, {hostOf, signal})) {
      if (signal.aborted || end?.problem !== undefined) return;
      hash.update(chunk);
      // The command has exited, perhaps because this file is damaged. The rest of the file is only read for its checksum.
      if (end !== undefined) continue;
      sent += (chunk.length * (file.unpackedBytes ?? file.bytes)) / file.bytes;
      progress(Math.round(sent), totalBytes);
      yield chunk;
      const early = bytesPerSecond === undefined ? 0 : (sent / bytesPerSecond) * 1000 - (performance.now() - startedAt);
      if (early > 0) await setTimeout(early, undefined, {signal});
    }
    if (hash.digest('hex') !== file.sha256) throw new Damaged(file);
  }
  async function* decompressed(file: StoredFile): AsyncGenerator<Buffer> {
    const decompressor = decompressorOf(file.name);
    // A failed pipeline destroys the decompressor, so its reader gets the error.
    void pipeline(chunksOf(file), decompressor).catch(() => undefined);
    try {
      yield* decompressor;
    } catch (error) {
      // After the command has ended, the decompressor lacks the rest of a sound file.
      if (end === undefined || error instanceof Damaged) throw error;
    }
  }
  async function* chunks(): AsyncGenerator<Buffer> {
    for (const file of description.files) {
      if (signal.aborted || end?.problem !== undefined) return;
      const isConverted = form === 'as gzip' && description.format > 1;
      yield* isConverted ? decompressed(file) : chunksOf(file);
    }
  }
  let isDamaged = false;
  let damage: {ok: false; problem: Problem} | undefined;
  try {
    if (before !== '') session.stdin.write(before);
    await (form === 'as gzip'
      ? pipeline(chunks, createGzip(compression), session.stdin)
      : pipeline(chunks, session.stdin));
  } catch (error) {
    session.close();
    // A read from a watcher also fails if only the connection is lost.
    isDamaged = error instanceof Damaged || backup.watcher === undefined;
    damage =
      error instanceof Damaged
        ? changedProblem(folder, error)
        : bad('internal', `${folder} cannot be read: ${errorText(error)}`);
  }
  const {exitCode, problem} = await session.ended;
  if (signal.aborted) return bad('cancelled', 'it was interrupted');
  if (damage !== undefined) return isDamaged ? {...damage, isDamaged} : damage;
  return problem === undefined ? good({exitCode, stderr: words()}) : {ok: false, problem};
}

class Damaged extends Error {
  constructor({name}: StoredFile) {
    super(`${name} has changed since the backup was taken`);
  }
}
