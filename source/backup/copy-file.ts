import {rm} from 'node:fs/promises';
import {join} from 'node:path';
import type {Readable} from 'node:stream';
import {text} from 'node:stream/consumers';
import {type NodeContainer, openConnected} from '../exec/node-session.ts';
import {imageOf} from '../exec/temporary-container.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {keepErrorTail} from '../ssh/error-tail.ts';
import type {SshSession} from '../ssh/host-connection.ts';
import {checkedPipe} from '../text/checked-pipe.ts';
import {lastErrorMessage} from '../text/last-error.ts';
import {type BackupCompression, compressIntoFile, filterReport} from './compression.ts';
import type {StoredFile} from './description.ts';
import {directCopy, type LocalWatcher, writtenFileIn} from './watchers/direct-copy.ts';
import {type WrittenFile, writeStream} from './write-stream.ts';

/** One file of a backup: the output of `argv` on a node, compressed. `program` names the command in messages. */
type FileCopy = {
  program: string;
  argv: readonly string[];
  compression: BackupCompression;
  folder: string;
  file: StoredFile['name'];
  mark: string;
  signal: AbortSignal;
  hear?(stderr: Buffer): void;
};

const dockerDeadlineMs = 30_000;

/** Runs the command in the node's container, and receives the file over SSH. */
export async function copyThroughPgaf(place: NodeContainer, copy: FileCopy): Promise<Outcome<StoredFile>> {
  const {
    argv,
    compression: {filter},
    folder,
    file,
    mark,
    signal,
  } = copy;
  const opened = await openConnected(place, ['sh', '-c', checkedPipe('"$@"', filter), 'sh', ...argv], mark, signal);
  return opened.ok ? follow(place, copy, opened.value, stdout => writeStream(stdout, join(folder, file))) : opened;
}

/** For the watcher on the node's host. Only the checksum and the size of the file reach pgaf. A failure leaves no file. */
export async function copyDirectly(
  place: NodeContainer,
  watcher: LocalWatcher,
  copy: FileCopy,
  version: string,
): Promise<Outcome<StoredFile>> {
  const {host, node} = place;
  const {signal} = copy;
  const image = await imageOf({...place, container: node.container}, signal);
  if (!image.ok) return image;
  const {argv, remove} = directCopy(place, watcher, {
    ...copy,
    compress: compressIntoFile(copy.compression, version),
    image: image.value,
  });
  const opened = await host.session(argv, {deadlineMs: dockerDeadlineMs, signal, afterLoss: remove});
  // The end of the session says why its output has broken off.
  const receive = async (stdout: Readable) => good(writtenFileIn(await text(stdout).catch(() => '')));
  const copied = opened.ok ? await follow(place, copy, opened.value, receive) : opened;
  if (copied.ok) return copied;
  // The container outlives its `docker run`.
  await host.run(remove, {deadlineMs: dockerDeadlineMs});
  await rm(join(copy.folder, copy.file), {force: true});
  return copied;
}

async function follow(
  {node, host}: NodeContainer,
  {program, file, signal, hear}: FileCopy,
  session: SshSession,
  receive: (stdout: Readable) => Promise<Outcome<WrittenFile | undefined>>,
): Promise<Outcome<StoredFile>> {
  const words = keepErrorTail(session.stderr);
  if (hear !== undefined) session.stderr.on('data', hear);
  const written = await receive(session.stdout);
  if (!written.ok) session.close();
  const {exitCode, problem} = await session.ended;
  if (signal.aborted) return bad('cancelled', 'the backup was interrupted');
  if (!written.ok) return written;
  if (problem !== undefined) return {ok: false, problem};
  const {unpackedBytes, rest} = filterReport(words());
  if (exitCode === 0 && written.value !== undefined && unpackedBytes !== undefined)
    return good({name: file, ...written.value, unpackedBytes});
  const reason = exitCode === 0 ? 'the size of its output is not known' : lastErrorMessage(rest);
  return bad('command-failed', `${program} in ${node.container} on ${host.name} failed: ${reason}`, {
    remedy: 'run `pgaf backup` again; `pgaf status` shows whether the node is healthy',
    detail: rest,
  });
}
