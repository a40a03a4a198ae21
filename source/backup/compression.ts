import {PassThrough, type Transform} from 'node:stream';
import zlib from 'node:zlib';
import {connectedArgv, type NodePlace} from '../exec/node-session.ts';
import {checkedPipe} from '../text/checked-pipe.ts';

/** How a node compresses a backup. `filter` is a shell command, and `baseBackup` turns the argv of pg_basebackup into one with compressed output. */
export type Compression = {format: 2 | 3; filter: string; baseBackup(argv: readonly string[]): readonly string[]};

// A higher level is much slower, and the node shares its CPU with the backup.
const gzip: Compression = {format: 2, filter: 'gzip -1', baseBackup: argv => [...argv, '--compress=1']};

/** pg_basebackup itself has zstd only from PostgreSQL 15 on. */
const zstd: Compression = {
  format: 3,
  filter: 'zstd -1q',
  baseBackup: argv => ['sh', '-c', checkedPipe('"$@"', zstd.filter), 'sh', ...argv],
};

/** zstd, if both the node's image and this Node.js have it. Node.js has it from 22.15 on. */
export async function compressionOn(place: NodePlace, signal: AbortSignal): Promise<Compression> {
  const answer = await place.host.run(connectedArgv(place, ['zstd', '--version']), {deadlineMs: 30_000, signal});
  const hasProgram = answer.ok && answer.value.exitCode === 0 && /zst/i.test(answer.value.stdout);
  return hasProgram && 'createZstdDecompress' in zlib ? zstd : gzip;
}

/** The stream that turns a file of a backup into a plain tar file. */
export function decompressorOf(name: string): Transform {
  const options = {chunkSize: 256 * 1024};
  if (name.endsWith('.zst')) return zlib.createZstdDecompress(options);
  return name.endsWith('.gz') ? zlib.createGunzip(options) : new PassThrough();
}
