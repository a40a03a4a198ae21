import {PassThrough, type Transform} from 'node:stream';
import zlib from 'node:zlib';
import {connectedArgv, type NodeContainer} from '../exec/node-session.ts';
import {checkedPipe} from '../text/checked-pipe.ts';

/** How a node compresses a backup. `filter` is a shell command, in which dd reports the size without compression. */
export type BackupCompression = {format: 2 | 3; filter: string};

// A higher level is much slower, and the node shares its CPU with the backup.
const gzip: BackupCompression = {format: 2, filter: '{ dd bs=1M | gzip -1; }'};
const zstd: BackupCompression = {format: 3, filter: '{ dd bs=1M | zstd -1q; }'};

/**
 * A shell command that compresses the output of `"$@"`, which is pg_basebackup, into `"$file"`, and reports the size like a filter. From PostgreSQL 15 on,
 * pg_basebackup does that itself, with half the CPU time of the pipes.
 */
export function compressIntoFile({format, filter}: BackupCompression, version: string): string {
  return format === zstd.format && Number.parseInt(version, 10) >= 15
    ? '"$@" --compress=client-zstd:1 >"$file" && zstd --test --verbose --no-progress <"$file"'
    : checkedPipe('"$@"', `{ ${filter} >"$file"; }`);
}

/** Separates the report of the filter from the other error output. */
export function filterReport(stderr: string): {unpackedBytes: number | undefined; rest: string} {
  const bytes = /^(?:\/\*stdin\*\\ *: )?(\d+) bytes\b/m.exec(stderr)?.[1];
  const rest = stderr.replaceAll(/^\d+(\+\d+ records| bytes\b).*\n?/gm, '').trim();
  return {unpackedBytes: bytes === undefined ? undefined : Number(bytes), rest};
}

/** zstd, if the node's image has it. */
export async function compressionOn(place: NodeContainer, signal: AbortSignal): Promise<BackupCompression> {
  const answer = await place.host.run(connectedArgv(place, ['zstd', '--version']), {deadlineMs: 30_000, signal});
  const hasProgram = answer.ok && answer.value.exitCode === 0 && /zst/i.test(answer.value.stdout);
  return hasProgram ? zstd : gzip;
}

/** The stream that turns a file of a backup into a plain tar file. */
export function decompressorOf(name: string): Transform {
  const options = {chunkSize: 256 * 1024};
  if (name.endsWith('.zst')) return zlib.createZstdDecompress(options);
  return name.endsWith('.gz') ? zlib.createGunzip(options) : new PassThrough();
}
