import {copyFailureIn} from '../cluster/readings/containers/copy-failure.ts';
import {
  type KeeperInspection,
  keeperInspectionMark,
  parseKeeperInspection,
  withEarlierInspection,
} from '../cluster/readings/containers/keeper-inspection.ts';
import {logErrorsIn} from '../cluster/readings/containers/log-errors.ts';
import {current, problemOf, type Sample} from '../cluster/sample.ts';
import type {PostgresReading} from '../cluster/servers/postgres-reading.ts';
import type {HostSnapshot} from '../cluster/snapshot.ts';
import {runInContainer} from '../docker/container-command.ts';
import {dataScript} from '../docker/data/data-directory.ts';
import {findStallFunction, measureWorkFunction} from '../docker/pg-autoctl/keeper-stall.ts';
import {copyMarks} from '../logs/scripts/postgres-files.ts';
import type {AdapterClock} from '../scheduling/back-off.ts';
import {poll} from '../scheduling/poller.ts';
import type {HostConnection} from '../ssh/host-connection.ts';

/**
 * Prints a line for `parseKeeperInspection`. The password in the monitor's URI stays out of the arguments of pg_isready. Between two phases of its work,
 * pg_autoctl seems idle for a moment.
 */
const keeperLookLines = `
${findStallFunction}
${measureWorkFunction}
place=$(sed -n 's,^monitor *= *[a-z]*://\\([^/]*@\\)\\{0\\,1\\}\\([^/?]*\\).*,\\2,p' "\${XDG_CONFIG_HOME:-\${HOME:-}/.config}/pg_autoctl$data/pg_autoctl.cfg" 2>/dev/null)
reach=-
[ -z "$place" ] || { pg_isready -q -t 2 -d "postgresql://autoctl_node@$place/pg_auto_failover"; reach=$?; }
find_stall
[ "$stall $reach" != 'idle 0' ] || { sleep 1; find_stall; }
echo "${keeperInspectionMark} \${stall:--} $idle $reach $([ "\${stall:--}" != "$work" ] || measure_work 2>/dev/null)"`.trim();

/**
 * Looks at pg_autoctl. Then it prints the end of startup.log and of PostgreSQL's newest log file, if they changed in the last minutes. It skips the newest log after a start that
 * failed before opening one. It also skips logs that pg_basebackup or pg_rewind copied from another node, which have new dates.
 */
export const serverErrorsScript = `
${dataScript}
${keeperLookLines}
cd "$data" || exit 0
newest=$(sed -n 's/^stderr //p' current_logfiles 2>/dev/null)
test -n "$newest" || newest=$(ls -t log/*.log 2>/dev/null | head -n 1)
grep -qs 'FATAL:' startup.log && test startup.log -nt "$newest" && newest=
for each in startup.log "$newest"; do
  for mark in ${copyMarks.join(' ')}; do test -e "$mark" && ! test "$each" -nt "$mark" && continue 2; done
  test -n "$(find "$each" -mmin -5 2>/dev/null)" && tail -n 50 "$each"
done
true`.trim();

/** Milliseconds to wait before reading the log. A server that is just starting, or a standby that reconnects, has logged no reason yet. */
const patienceMs = 5000;
/** The pause after a look that has found long work, after one at a server that went down in the last minute, and after any other. */
const restMs = {atWork: 5000, justDown: 10_000, usual: 30_000};
const justDownMs = 60_000;
const deadlineMs = 6000;
const logDeadlineMs = 2000;

type LogPlace = {
  host: Pick<HostConnection, 'run' | 'name'>;
  docker: readonly string[];
  container: string;
  pgdata?: string | undefined;
  clock: AdapterClock;
};

/** What explains why a server is down or does not stream. */
export type ServerDiagnosis = Pick<HostSnapshot, 'serverErrors' | 'keeperLook'>;

const noDiagnosis: ServerDiagnosis = {serverErrors: undefined, keeperLook: undefined};

/** Reads the last errors in the log of a server, and looks at its pg_autoctl. The result is undefined if the container does not answer. */
export async function readServerErrors(
  {host, docker, container, pgdata, clock}: LogPlace,
  signal: AbortSignal,
): Promise<ServerDiagnosis | undefined> {
  const outcome = await runInContainer({host, docker, container}, ['sh', '-c', serverErrorsScript], {
    owner: {pgdata},
    deadlineMs,
    signal,
  });
  if (!outcome.ok) return undefined;
  const [{stdout}, at, place] = [outcome.value, clock.now(), `${container}@${host.name}`];
  const seen = parseKeeperInspection(stdout);
  // Only the log of the container shows that a copy is not the first one. pg_basebackup adds a line each second.
  const argv = [...docker, 'logs', '--timestamps', '--tail', '200', container];
  const log =
    seen && seen.work?.phase !== 'replay' ? await host.run(argv, {deadlineMs: logDeadlineMs, signal}) : undefined;
  const copyFailure = log?.ok === true ? copyFailureIn(`${log.value.stdout}\n${log.value.stderr}`) : undefined;
  const look = seen && {...seen, ...(copyFailure && {copyFailure})};
  return {
    serverErrors: {value: logErrorsIn(stdout), at, source: `log of PostgreSQL in ${place}`},
    keeperLook: look && {value: look, at, source: `processes of ${place}`},
  };
}

/**
 * Watches the log errors of a server that is down, or of a standby that does not stream, because only the log gives the reason. The log is read again
 * and again while the fault lasts. The listener gets no samples when the fault is over.
 */
export function watchServerErrors(
  place: LogPlace,
  listener: (trouble: ServerDiagnosis) => void,
): {see(sample: Sample<PostgresReading>): void; refresh(): void; close(): void} {
  const {now} = place.clock;
  let since: number | undefined;
  let isKnown = false;
  let isDown = false;
  let look: Sample<KeeperInspection> | undefined;
  const poller = poll({
    now,
    isWanted: () => since !== undefined && now() - since >= patienceMs,
    async read(signal) {
      const errors = await readServerErrors(place, signal);
      if (errors === undefined) return undefined;
      look = errors.keeperLook && withEarlierInspection(look, errors.keeperLook);
      return {...errors, keeperLook: look};
    },
    restMs() {
      const {stall, work} = current(look) ?? {};
      if (stall === 'work' || work !== undefined) return restMs.atWork;
      return isDown && now() - (since ?? 0) < justDownMs ? restMs.justDown : restMs.usual;
    },
    deliver(errors) {
      // The fault may have been repaired in the meantime.
      if (errors === undefined || since === undefined) return;
      isKnown = true;
      listener(errors);
    },
  });
  return {
    see(sample) {
      since = needsDiagnosis(sample) ? (since ?? now()) : undefined;
      isDown = current(sample) === undefined;
      if (since === undefined) look = undefined;
      if (since === undefined && isKnown) listener(noDiagnosis);
      isKnown &&= since !== undefined;
      poller.see();
    },
    refresh() {
      look = undefined;
      poller.readWithin(0);
    },
    close: poller.close,
  };
}

/** Whether a server is down, or is a standby that does not stream. Its log is then worth reading. */
export function needsDiagnosis(sample: Sample<PostgresReading>): boolean {
  const reading = current(sample);
  if (reading === undefined) return problemOf(sample)?.kind === 'postgres-down';
  return reading.inRecovery && reading.receiverStatus !== 'streaming';
}
