import {dataScript} from '../docker/data-directory.ts';
import {findServingServer} from './serving-server.ts';

/** The first word of each answer; number of the request, exit status and what psql printed follow. */
export const probeMark = 'pgaf_probe';

/** The probe prints this word instead of an LSN if the transaction is read-only. PostgreSQL itself would accept the logical message. */
export const readOnlyAnswer = 'read-only';

/**
 * Commits a logical message: it is written to the WAL and waits for the synchronous standbys as every commit does, and touches no table.
 */
export const probeStatement = `select case current_setting('transaction_read_only') when 'on' then '${readOnlyAnswer}' else pg_logical_emit_message(true, 'pgaf', '')::text end`;

/**
 * Makes one commit for each line that it reads, each in a session of its own. Its arguments: seconds, port, database, statement. The wait for a
 * standby has no timeout in PostgreSQL, and continues when psql is killed. So psql is interrupted when the time is over: it asks the server to
 * cancel, which ends the wait and the session.
 *
 * It does not stay where it could get the process number that a killed PostgreSQL left in its pid file: pg_autoctl would take it for PostgreSQL, and
 * start none.
 */
export const probeScript = `
${dataScript}
server=$(sed -n 1p "$data/postmaster.pid" 2>/dev/null)
if test "\${server:-0}" -ge $$ && test "$(cat "/proc/$server/comm" 2>/dev/null)" != postgres; then
  echo 'psql: error: PostgreSQL does not run: No such file or directory' >&2
  exit 2
fi
while read -r request; do
  text=$(
    exec 2>&1
    ${findServingServer}
    exec timeout -k 2 -s INT "$1" psql -X -q -A -t -p "$2" -d "$3" -c '\\timing on' -c "$4"
  )
  echo "${probeMark} $request $? $(echo "$text" | tr '\\n' ' ')"
done`.trim();
