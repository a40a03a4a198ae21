import type {ArchiveBackups} from '../cluster/readings/backup-readings.ts';
import {runInContainer} from '../docker/container-command.ts';
import {containerOwner} from '../docker/container-owner.ts';
import {dataScript} from '../docker/data-directory.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import {type JsonObject, number, parseJson, record, records, text} from '../text/json.ts';
import {counted} from '../text/words.ts';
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

/** Prints the system identifier, and then what `pgbackrest info` says. `info` takes no lock, and writes neither to the repository nor to a log. */
export const archiveScript = `
${dataScript}
${findServingServer}
${archiveOptionLines(`exit ${withoutStatus}`)}
psql -XAtc 'select system_identifier from pg_control_system()' || exit 1
exec timeout -s KILL 25 pgbackrest "$@" --log-level-file=off --output=json info`.trim();

const deadlineMs = 30_000;

/** Asks pgBackRest in the container of a primary for its backups. */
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
  const ran = await runInContainer({host, docker, container}, ['sh', '-c', archiveScript], {
    owner: owner.value,
    environment,
    deadlineMs,
    signal,
  });
  if (!ran.ok) return ran;
  const {exitCode, stdout, stderr} = ran.value;
  if (exitCode === withoutStatus) return good({tool: 'other'});
  if (exitCode === 0) return parseArchiveBackups(stdout, now());
  const [reason] = stderr.trim().split('\n');
  return bad('command-failed', `pgbackrest info failed in ${container}: ${reason || 'no answer'}`, {detail: stderr});
}

/** The status code of a stanza that pgBackRest could not read. pgBackRest then exits with 0, and lists no backup. */
const unreadStatus = 99;

/** The clock of the primary may be this far ahead of this machine's before the date of a backup is doubted. */
const mostSkewMs = 3_600_000;

/** Parses the output of `archiveScript`. A backup counts only if it is of this database, has no error, and has no date in the future. */
export function parseArchiveBackups(output: string, now: number): Outcome<ArchiveBackups> {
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
  return good({
    tool: 'pgbackrest',
    stanza: name,
    newestAt: ends.length === 0 ? null : Math.max(...ends) * 1000,
    ...(ends.length > 0 && {oldestAt: Math.min(...ends) * 1000}),
    status: isForeign ? 'it holds the data of another cluster' : (text(status.message) ?? '?'),
    ...(own.length > ends.length && {
      leftOut: `pgaf does not count ${counted(own.length - ends.length, 'backup')} with ${flaw}`,
    }),
  });
}
