import {checkedPipe} from '../text/checked-pipe.ts';

/** What `unpack` says before it has unpacked anything, if it gets zstd in an image without that program. */
export const lacksZstd = 'this image has no zstd';

/** The first byte tells zstd from gzip. dd reads no further. */
const decompress = `first=$(dd bs=1 count=1 2>/dev/null) program=gzip; [ "$first" != '(' ] || program=zstd
[ $program = gzip ] || command -v zstd >/dev/null || { echo "${lacksZstd}" >&2; exit 1; }
{ printf %s "$first"; cat; } | $program -dc`;

/** After a failover, a standby can have a WAL file of the old timeline that was never written. pg_verifybackup fails on it, so it is removed. */
const unpackWith = (command: string): string =>
  `unpack() { mkdir -p "$1" && chmod 700 "$1" && ${command} && for file in "$1"/pg_wal/????????????????????????; do ! cmp -s -n 8192 "$file" /dev/zero || rm "$file"; done; }`;

/**
 * A shell function, `unpack FOLDER BYTES`, that unpacks both files of a backup from compressed standard input. The first tar gets exactly BYTES bytes,
 * because tar reads in blocks and would swallow the beginning of the second file.
 */
export const unpackFunction = unpackWith(
  checkedPipe(
    `( ${decompress} )`,
    '{ head -c "$2" | { tar -xf - -C "$1" && cat >/dev/null; } && tar -xf - -C "$1/pg_wal" && cat >/dev/null; }',
  ),
);

/** The same for a backup that the container can read itself: `unpack FOLDER BACKUP_FOLDER`. */
export const unpackFolderFunction = unpackWith(
  'tar -xf "$2"/base.tar* -C "$1" && tar -xf "$2"/pg_wal.tar* -C "$1/pg_wal"',
);
