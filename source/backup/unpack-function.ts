import {checkedPipe} from '../text/checked-pipe.ts';

/** What `unpack` says before it has unpacked anything, if it gets zstd in an image without that program. */
export const lacksZstd = 'this image has no zstd';

/** The first byte tells zstd from gzip. dd reads no further. */
const decompress = `first=$(dd bs=1 count=1 2>/dev/null) program=gzip; [ "$first" != '(' ] || program=zstd
[ $program = gzip ] || command -v zstd >/dev/null || { echo "${lacksZstd}" >&2; exit 1; }
{ printf %s "$first"; cat; } | $program -dc`;

/**
 * A shell function, `unpack FOLDER BYTES`, that unpacks both files of a backup from compressed standard input. The first tar gets exactly BYTES bytes,
 * because tar reads in blocks and would swallow the beginning of the second file.
 *
 * After a failover, a standby can have a WAL file of the old timeline that was never written. pg_verifybackup fails on it, so it is removed.
 */
export const unpackFunction = `unpack() { mkdir -p "$1" && chmod 700 "$1" && ${checkedPipe(
  `( ${decompress} )`,
  '{ head -c "$2" | { tar -xf - -C "$1" && cat >/dev/null; } && tar -xf - -C "$1/pg_wal" && cat >/dev/null; }',
)} && for file in "$1"/pg_wal/????????????????????????; do ! cmp -s -n 8192 "$file" /dev/zero || rm "$file"; done; }`;
