import type {ArchiveBackups} from '../cluster/readings/backups/backup-readings.ts';
import {numberOfFile, timelineOfFile} from '../cluster/wal-files.ts';
import {runInContainer} from '../docker/container-command.ts';
import {containerOwner} from '../docker/containers/owner.ts';
import {dataScript} from '../docker/data/data-directory.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import {type JsonObject, number, parseJson, record, records, text} from '../text/json.ts';
import {counted} from '../text/words.ts';
import {type ArchiveScriptRunner, mostArchiveBytes, readArchivedWal, type WalFileRange} from './archived-wal.ts';
import {findServingServer} from './serving-server.ts';

/** The exit status of the script if archive_command does not call pgBackRest. */
const withoutStatus = 20;

/** Lines that set "$@" to the stanza and the repositories that archive_command names. The words of that command are only read, never run. */
export function archiveOptionLines(withoutPgBackRest: string): string {
  return `command=$(psql -XAtc "select setting from pg_settings where name = 'archive_command'") || exit 1
case $command in *pgbackrest*archive-push*) ;; *) ${withoutPgBackRest} ;; esac
set -f
set --
option=
for word in $(printf %s "$command" | tr -d "\\"'"); do
  [ -z "$option" ] || word=$option=$word
  option=
  case $word in
    --stanza=* | --config*=* | --cmd-ssh=* | --repo*=* | --no-config | --no-repo* | --reset-repo*) set -- "$@" "$word" ;;
    --repo*-verify-tls | --repo*-requester-pays) set -- "$@" "$word" ;;
    --stanza | --config* | --cmd-ssh | --repo*) option=$word ;;
  esac
done`;
}

/**
 * Where the primary writes, and then which files it has yet to archive. In this order, every file before both is one that it counts as archived. At the
 * very start of a file, `pg_walfile_name` of PostgreSQL 16 and older names the one before.
 */
const positionQueries = [
  "select 'writes', pg_walfile_name(pg_current_wal_flush_lsn() + 1), pg_size_bytes(current_setting('wal_segment_size')) where not pg_is_in_recovery()",
  "select 'waits', extract(epoch from now() - min(modification))::int, min(substr(name, 9)) filter (where name ~ '^[0-9A-F]{24}'), bool_or(name ~ 'history') from pg_ls_archive_statusdir() where name ~ 'ready'",
];

/** Prints the system identifier, the position of the primary, and what `pgbackrest info` says. `info` takes no lock, and writes neither to the repository nor to a log. */
export const archiveScript = `
${dataScript}
${findServingServer}
${archiveOptionLines(`exit ${withoutStatus}`)}
psql -XAtc 'select system_identifier from pg_control_system()' || exit 1
psql -XAt ${positionQueries.map(query => `-c "${query}"`).join(' ')} 2>/dev/null
exec timeout -s KILL 25 pgbackrest "$@" --log-level-file=off --output=json info`.trim();

/** The lines before a script of `ArchiveScriptRunner`. They keep its arguments. */
const askingLines = `
${dataScript}
${findServingServer}
options=$(
${archiveOptionLines('exit 1')}
echo "$*"
) || exit
set -f
backrest() { timeout -s KILL 25 pgbackrest $options --log-level-file=off --log-level-stderr=error "$@"; }`.trim();

const deadlineMs = 30_000;

/** Asks pgBackRest in the container of a primary for its backups, and for the WAL since the newest one. */
export async function readArchiveBackups(
  host: HostConnection,
  docker: readonly string[],
  {container, port, pgdata}: {container: string; port: number; pgdata?: string | undefined},
  signal: AbortSignal,
  now: () => number = Date.now,
): Promise<Outcome<ArchiveBackups>> {
  const owner = await containerOwner(host, docker, container, {deadlineMs, pgdata});
  if (!owner.ok) return owner;
  const environment = {
    PGUSER: '',
    PGPORT: String(owner.value.port ?? port),
    PGDATABASE: 'postgres',
    PGAPPNAME: 'pgaf',
    PGCONNECT_TIMEOUT: '5',
    LC_ALL: 'C',
  };
  const options = {owner: owner.value, environment, deadlineMs, signal, maxBytes: mostArchiveBytes};
  return askForBackups((...argv) => runInContainer({host, docker, container}, argv, options), container, now);
}

type Run = (...argv: readonly string[]) => Promise<Outcome<{exitCode: number | null; stdout: string; stderr: string}>>;

/** The same with a function that runs a command beside the server. A list of the WAL that fails leaves the backups known. */
export async function askForBackups(run: Run, container: string, now: () => number): Promise<Outcome<ArchiveBackups>> {
  const ran = await run('sh', '-c', archiveScript);
  if (!ran.ok) return ran;
  const {exitCode, stdout, stderr} = ran.value;
  if (exitCode === withoutStatus) return good({tool: 'other'});
  if (exitCode !== 0) {
    const [reason] = stderr.trim().split('\n');
    return bad('command-failed', `pgbackrest info failed in ${container}: ${reason || 'no answer'}`, {detail: stderr});
  }
  const parsed = parseArchiveBackups(stdout, now());
  if (!parsed.ok) return parsed;
  const {backups, start} = parsed.value;
  const pushed = start && pushedSince(start, stdout);
  if (pushed === undefined) return good(backups);
  const ask: ArchiveScriptRunner = async (script, ...words) => {
    const asked = await run('sh', '-c', `${askingLines}\n${script}`, 'archive', ...words);
    if (!asked.ok) return asked;
    return asked.value.exitCode === 0 ? good(asked.value.stdout) : bad('command-failed', asked.value.stderr);
  };
  const listed = await readArchivedWal(ask, pushed.stretch);
  if (!listed.ok) return good(backups);
  const [first] = listed.value.missing;
  const hole = first === undefined ? null : {first, files: listed.value.missing.length};
  return good({...backups, wal: {hole, waitingSeconds: pushed.waitingSeconds}});
}

type WalStart = Pick<WalFileRange, 'folder' | 'first'>;

/** The WAL that the primary counts as archived. Undefined while its history waits, because a new primary first archives what the old one has left. */
function pushedSince(start: WalStart, output: string): {stretch: WalFileRange; waitingSeconds: number} | undefined {
  const [, file, bytes] = /^writes\|([0-9A-F]{24})\|(\d+)$/m.exec(output) ?? [];
  const [, seconds, oldest, hasHistory] = /^waits\|(-?\d*)\|([0-9A-F]*)[^|]*\|(\w?)$/m.exec(output) ?? [];
  if (file === undefined || oldest === undefined || hasHistory === 't') return undefined;
  const segmentBytes = Number(bytes);
  const next = oldest !== '' && oldest < file.slice(8) ? `${file.slice(0, 8)}${oldest}` : file;
  const stretch = {...start, timeline: timelineOfFile(file), last: numberOfFile(next, segmentBytes) - 1n, segmentBytes};
  return {stretch, waitingSeconds: Number(seconds)};
}

/** The status code of a stanza that pgBackRest could not read. pgBackRest then exits with 0, and lists no backup. */
const unreadStatus = 99;

/** The clock of the primary may be this far ahead of this machine's before the date of a backup is doubted. */
const mostSkewMs = 3_600_000;

/** Parses the output of `archiveScript`. A backup counts only if it is of this database, has no error, and has no date in the future. `start` is that of the newest. */
export function parseArchiveBackups(
  output: string,
  now: number,
): Outcome<{backups: ArchiveBackups & {tool: 'pgbackrest'}; start: WalStart | undefined}> {
  const [identifier = '', ...lines] = output.split('\n');
  // pgBackRest may print a warning first.
  const stanzas = records(parseJson(lines.find(line => line.startsWith('[')) ?? ''));
  // The system identifier is a JSON number, which loses its last digits when parsed. Both sides of the comparison lose the same digits.
  const isOurs = (database: JsonObject) => database['system-id'] === Number(identifier);
  const stanza = stanzas.length === 1 ? stanzas[0] : stanzas.find(({db}) => records(db).some(isOurs));
  const name = text(stanza?.name);
  if (stanza === undefined || name === undefined)
    return bad('command-failed', 'pgbackrest info did not describe the archive of this cluster', {detail: output});
  const databases = records(stanza.db).filter(isOurs);
  const own = records(stanza.backup).filter(({database}) => {
    const {id, 'repo-key': repository} = record(database);
    return databases.some(each => each.id === id && each['repo-key'] === repository);
  });
  // pgBackRest sets `error` if it has copied pages with a wrong checksum.
  const ends = own
    .flatMap(({error, timestamp}) => (error === true ? [] : (number(record(timestamp).stop) ?? [])))
    .filter(stop => stop * 1000 <= now + mostSkewMs);
  const flaw = own.some(({error}) => error === true) ? 'pages whose checksum is wrong' : 'a date in the future';
  const status = record(stanza.status);
  const unread = [...records(stanza.repo).map(each => record(each.status)), status].find(
    ({code}) => code === unreadStatus,
  );
  if (ends.length === 0 && unread !== undefined)
    return bad('command-failed', `pgBackRest cannot read its repository: ${text(unread.message) ?? '?'}`);
  const isForeign = databases.length === 0 && records(stanza.db).length > 0;
  const newest = own.find(({timestamp}) => record(timestamp).stop === Math.max(...ends));
  const {id, 'repo-key': repository} = record(newest?.database);
  const first = text(record(newest?.archive).start);
  const folder = `archive/${name}/${databases.find(each => each.id === id && each['repo-key'] === 1)?.version}-${id}`;
  // Only the first repository is listed.
  const start = first === undefined || repository !== 1 ? undefined : {folder, first};
  return good({
    start,
    backups: {
      tool: 'pgbackrest',
      stanza: name,
      newestAt: ends.length === 0 ? null : Math.max(...ends) * 1000,
      ...(ends.length > 0 && {oldestAt: Math.min(...ends) * 1000}),
      status: isForeign ? 'it holds the data of another cluster' : (text(status.message) ?? '?'),
      ...(own.length > ends.length && {
        leftOut: `pgaf does not count ${counted(own.length - ends.length, 'backup')} with ${flaw}`,
      }),
    },
  });
}
