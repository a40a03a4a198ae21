import type {ServingNode} from '../../exec/node-session.ts';
import {connectedArgv, nodePlaceOf} from '../../exec/node-session.ts';
import {copyFolder, limitedOptions, memoryLimit} from '../../exec/temporary-container.ts';
import {bad, good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {psqlArgv} from '../../postgres/psql-command.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {lastComplaint} from '../../text/last-complaint.ts';
import type {StoredBackup} from '../stored-backup.ts';
import type {Trial} from '../trial.ts';
import {type CheckAdapters, checkInContainer, faultStatus, type Preparation} from './check-in-container.ts';
import {askDatabasesFunction, closeServerLines, invalidStatus} from './closed-server.ts';

const deadlineMs = 30_000;

/**
 * Checks the unpacked backup, replays its WAL, and queries every database. Arguments: the major version of PostgreSQL, the system identifier, and the
 * role. The script exits with `faultStatus` only if the backup is damaged, not if memory or disk space runs out.
 */
export const trialScript = `
export LC_ALL=C PGHOST=/tmp PGPORT=5432 PGUSER=$3 PGDATABASE=postgres PGDATA=${copyFolder}
unset PGOPTIONS PGSERVICE PGHOSTADDR
log=/tmp/trial.log
give_up() { echo "$1" >&2; exit 1; }
fault() {
  reason=$(grep -E -m 1 'PANIC:|FATAL:|error:|ERROR:' $log || tail -n 1 $log)
  ! grep -q -E 'No space left|out of memory|Cannot allocate|by signal 9|statement timeout' $log || give_up "$1: $reason"
  echo "$1: $reason" >&2
  exit ${faultStatus}
}
image=$(postgres --version | sed 's/[^0-9]*\\([0-9]*\\).*/\\1/')
[ "$image" = "$1" ] || give_up "the backup is of PostgreSQL $1, the image has PostgreSQL $image"
[ "$(id -u)" != 0 ] || give_up 'PostgreSQL cannot run as root'
cd $PGDATA || exit 1
nice pg_verifybackup --quiet $PGDATA 2>$log
case $? in 0) ;; 1) fault 'pg_verifybackup found a fault' ;; *) give_up "pg_verifybackup did not finish: $(cat $log)" ;; esac
${closeServerLines}
nice postgres 2>$log &
server=$!
until grep -q 'ready to accept connections' $log; do
  if ! kill -0 $server 2>/dev/null; then
    wait $server
    [ $? != 137 ] || give_up 'PostgreSQL was killed'
    fault 'PostgreSQL did not start'
  fi
  sleep 0.2
done
identifier=$(psql -XAtc 'select system_identifier from pg_control_system()' 2>>$log) || fault 'PostgreSQL did not answer'
echo "it has the system identifier $identifier, not $2" >/tmp/identifier.log
[ "$identifier" = "$2" ] || log=/tmp/identifier.log fault 'the data is of another cluster'
${askDatabasesFunction}
ask_databases >&2 2>/tmp/answers.log
case $? in
0) ;;
${invalidStatus}) give_up "$(cat /tmp/answers.log)" ;;
*) cat /tmp/answers.log >>$log; fault 'a database did not answer' ;;
esac`.trim();

/**
 * Starts PostgreSQL on a copy of a backup in a temporary container without a network, and queries it. A problem means that the trial could not be
 * completed, not that the backup is damaged.
 */
export async function tryBackup(
  {folder, description}: StoredBackup,
  candidates: readonly ServingNode[],
  adapters: CheckAdapters & {now(): Date},
): Promise<Outcome<Trial>> {
  let beganAt = adapters.now();
  const prepare = async (node: ServingNode, host: HostConnection): Promise<Outcome<Preparation>> => {
    const memory = await memoryLimit(host, adapters.signal);
    if (!memory.ok) return memory;
    const place = await nodePlaceOf(node, adapters);
    if (!place.ok) return place;
    const psql = connectedArgv(place.value, psqlArgv({statements: ['select current_user']}));
    const role = await host.run(psql, {deadlineMs, signal: adapters.signal});
    if (!role.ok) return role;
    if (role.value.exitCode !== 0) return bad('postgres-down', `PostgreSQL of ${node.node} does not answer`);
    const {user} = place.value.owner;
    beganAt = adapters.now();
    return good({
      options: limitedOptions(memory.value, user),
      argv: [description.version.split('.')[0] ?? '', description.systemIdentifier, role.value.stdout.trim()],
    });
  };
  const check = {name: 'trial', script: trialScript, fault, prepare};
  const end = await checkInContainer(folder, description, candidates, check, adapters);
  if (end.kind === 'not run') return {ok: false, problem: end.problem};
  const endedAt = adapters.now();
  const triedAt = endedAt.toISOString();
  if (end.kind === 'damaged') return good({result: 'failed', triedAt, reason: end.problem.message});
  const [, databases, tables] = /^answered (\d+) (\d+)$/m.exec(end.stderr) ?? [];
  if (databases === undefined)
    return bad('command-failed', `the trial on ${end.host} gave no answer`, {detail: end.stderr});
  const seconds = (endedAt.getTime() - beganAt.getTime()) / 1000;
  return good({
    result: 'passed',
    triedAt,
    host: end.host,
    seconds,
    databases: Number(databases),
    tables: Number(tables),
  });
}

function fault(stderr: string): Problem {
  return bad('command-failed', lastComplaint(stderr)).problem;
}
