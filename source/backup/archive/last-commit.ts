import {type Lsn, parseLsn} from '../../cluster/lsn.ts';
import {numberOfFile} from '../../cluster/wal-files.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {ArchiveScriptRunner} from '../../postgres/archived-wal.ts';
import {utcText} from '../../text/utc-text.ts';
import {fetchWalLines, type Recovery, type RecoveryWindow, walSince} from './stanza.ts';

type Commit = {lsn: Lsn; at: number};

/** The last commit up to a time, and whether one after that time was seen. */
type Commits = {last?: Commit; hasLater: boolean};

/**
 * Arguments: the folder of the WAL, a time, and one or two files. A commit may reach from the first file into the second. Under names of timeline 1,
 * pg_waldump reads across a change of the primary.
 */
const commitsScript = `
${fetchWalLines}
folder=$1 time=$2
shift 2
first=
for file; do
  last=00000001$(echo "$file" | cut -c 9-)
  fetch_wal "$folder" "$file" "$last" || exit
  [ -n "$first" ] || first=$last
done
TZ=UTC pg_waldump -r Transaction "$first" "$last" >records || exit
awk -v time="$time" '
  !match($0, /desc: COMMIT[^;]* UTC/) { next }
  { at = substr($0, RSTART + RLENGTH - 30, 26) }
  at > time { print "later"; exit }
  match($0, /lsn: [^,]*/) { last = substr($0, RSTART + 5, RLENGTH - 5) " " at }
  END { if (last != "") print "last", last }' records`;

async function commitsIn(
  ask: ArchiveScriptRunner,
  folder: string,
  files: readonly string[],
  time: number,
): Promise<Outcome<Commits>> {
  const read = await ask(
    commitsScript,
    folder,
    new Date(time).toISOString().replace('T', ' ').replace('Z', '000'),
    ...files,
  );
  if (!read.ok) return read;
  const [, position, day, clock] = /^last (\S+) (\S+) (\S+)$/m.exec(read.value) ?? [];
  const lsn = parseLsn(position);
  return good({...(lsn && {last: {lsn, at: Date.parse(`${day}T${clock}Z`)}}), hasLater: /^later$/m.test(read.value)});
}

/** Halves the files until it has the commit, so it reads about a dozen of those of a day. A file without a commit says nothing, and the next one is read. */
async function search(
  ask: ArchiveScriptRunner,
  folder: string,
  files: readonly string[],
  time: number,
): Promise<Outcome<Commits>> {
  let found: Commits = {hasLater: false};
  for (let [low, high] = [0, files.length]; low < high;) {
    const middle = Math.floor((low + high) / 2);
    let [next, here]: [number, Commits] = [middle, {hasLater: false}];
    for (; next < high && here.last === undefined && !here.hasLater; next++) {
      const read = await commitsIn(ask, folder, files.slice(next, next + 2), time);
      if (!read.ok) return read;
      here = read.value;
    }
    if (here.last !== undefined && here.hasLater) return good(here);
    found = {...found, ...here, hasLater: found.hasLater || here.hasLater};
    if (here.last === undefined) high = middle;
    else low = next;
  }
  return good(found);
}

/**
 * Checks that the archive has all WAL for a recovery, and replaces a time with the last commit up to it. PostgreSQL itself would stop only at the next
 * commit, which may never come, and DROP DATABASE has done its work by then.
 */
export async function exactRecovery(
  ask: ArchiveScriptRunner,
  window: RecoveryWindow,
  recovery: Recovery,
): Promise<Outcome<Recovery>> {
  const {backup, target} = recovery;
  const wal = await walSince(ask, window, backup);
  if (!wal.ok) return wal;
  const [missing] = wal.value.missing;
  if (missing === undefined && !('time' in target)) return good(recovery);
  const {segmentBytes} = window;
  const files = wal.value.whole.filter(
    file => (numberOfFile(file, segmentBytes) + 1n) * BigInt(segmentBytes) >= backup.end,
  );
  if (files.length === 0)
    return bad('configuration', `the archive lacks the WAL file ${missing}, which the backup ${backup.label} needs`, {
      remedy: `only a time before the end of that backup, ${utcText(backup.at)}, can be restored, from an older one`,
    });
  const time = 'time' in target ? target.time : window.until + 1;
  const commits = await search(ask, window.walFolder, files, time);
  if (!commits.ok) return commits;
  const {last, hasLater} = commits.value;
  const reach = Math.max(backup.at, Math.floor((last?.at ?? 0) / 1000) * 1000 + 1000);
  if (missing !== undefined && !('time' in target && (hasLater || time <= reach)))
    return bad('configuration', `the archive lacks the WAL file ${missing}, so its commits end at ${utcText(reach)}`, {
      remedy: `give that time, or an earlier one: --at "${utcText(reach)}"`,
    });
  return good({
    ...recovery,
    target: last !== undefined && last.lsn >= backup.end ? {after: last.lsn} : {before: backup.end},
  });
}
