import {PassThrough, type Transform} from 'node:stream';
import zlib from 'node:zlib';
import {connectedArgv, type NodePlace} from '../exec/node-session.ts';

/** How a node compresses a backup. `filter` is a shell command, in which dd reports the size without compression. */
export type Compression = {format: 2 | 3; filter: string};

// A higher level is much slower, and the node shares its CPU with the backup. pg_basebackup itself has zstd only from PostgreSQL 15 on.
const gzip: Compression = {format: 2, filter: '{ dd bs=1M | gzip -1; }'};
const zstd: Compression = {format: 3, filter: '{ dd bs=1M | zstd -1q; }'};

/** Separates the report of the filter from the other error output. */
export function filterReport(stderr: string): {unpackedBytes: number | undefined; rest: string} {
  const bytes = /^(\d+) bytes\b/m.exec(stderr)?.[1];
  const rest = stderr.replaceAll(/^\d+(\+\d+ records| bytes\b).*\n?/gm, '').trim();
  return {unpackedBytes: bytes === undefined ? undefined : Number(bytes), rest};
}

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
