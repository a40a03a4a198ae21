import {programText} from '../../programs/program-text.ts';

/** More transactions of one kind and size than this are the usual work of an application. */
export const mostCommits = 20_000;

/**
 * Reduces the output of pg_waldump to psql commands, which print these lines:
 *
 * - `record LSN BYTES` for each record that changes a catalog
 * - `commit LSN DATE TIME XID,XID… KIND/DATABASE/FILE/ROWS…` for each transaction that has changed a catalog or rows. The IDs are its own, and those
 *   of its subtransactions. Changes of one row are left out once they are usual
 * - `running LSN NEXT OLDEST` for each list of the running transactions
 * - `abort XID,XID…`, `position LSN`, `checkpoint LSN`, and `first LSN` for the first commit after the time `until`
 */
const reduction = programText('undo/reduce-wal.awk', {MOST_COMMITS: mostCommits});

/** Reads a record and the page headers in it. The links in the folder `wal` are named by the number of their WAL segment. */
const recordStatement = `
prepare record(pg_lsn, int) as
select 'record ' || $1 || ' ' || encode(string_agg(pg_read_binary_file(:'wal' || '/' || segment,
    greatest(start - segment * :size, 0), least(finish, (segment + 1) * :size) - greatest(start, segment * :size), true), '' order by segment), 'hex')
  from (select ($1 - '0/0')::bigint as start, ($1 - '0/0')::bigint + $2 + 40 * (2 + $2 / 8000) as finish) as record,
       generate_series(start / :size, finish / :size) as segment;`.replaceAll(/\s+/g, ' ');

/**
 * Runs in the container of a node, at the lowest priority. Arguments: the size of a WAL segment, the first and the last LSN, the files of the catalogs,
 * and a time or nothing. Each line of its input has a WAL file, its name on timeline 1, and its number. With these links, one pg_waldump reads across
 * changes of the primary.
 */
export const scanScript = `
wal=$(mktemp -d) || exit
trap 'rm -r "$wal"' EXIT
trap exit HUP TERM PIPE
while read -r file name number; do ln -s "$PGDATA/pg_wal/$file" "$wal/$name" && ln -s "$name" "$wal/$number" || exit; done
managers='-r Transaction'
[ -n "$5" ] || managers="$managers -r Heap -r Heap2 -r XLOG -r RelMap -r Standby"
{
  echo "$6"
  { TZ=UTC nice -n 19 pg_waldump --path "$wal" --start "$2" --end "$3" $managers; echo $? >"$wal/status"; } |
    nice -n 19 grep -E "desc: (CHECKPOINT_[OS]|COMMIT|ABORT|DELETE|UPDATE|HOT_UPDATE|INSERT|MULTI_INSERT|RUNNING)|/($(echo $4 | tr ' ' '|')) blk" |
    nice -n 19 awk -v files="$4" -v until="$5" "$7"
} | PGOPTIONS='-c statement_timeout=0 -c search_path=pg_catalog' psql -XAtq -v ON_ERROR_STOP=1 -v wal="$wal" -v size="$1" || exit
exit "$(cat "$wal/status")"`.trim();

export type ScanRange = {segmentBytes: number; start: string; end: string; files: readonly number[]; until?: number};

export function scanArgv({segmentBytes, start, end, files, until}: ScanRange): readonly string[] {
  const time = until === undefined ? '' : new Date(until).toISOString().replace('T', ' ').replace('Z', '000');
  return [
    'sh',
    '-c',
    scanScript,
    'scan',
    `${segmentBytes}`,
    start,
    end,
    files.join(' '),
    time,
    recordStatement,
    reduction,
  ];
}
