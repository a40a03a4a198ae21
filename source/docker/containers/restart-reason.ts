import {type CopyFailure, copyFailureIn} from '../../cluster/readings/containers/copy-failure.ts';
import {logErrorsIn} from '../../cluster/readings/containers/log-errors.ts';
import type {Container} from '../../cluster/snapshot.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {isInLoop} from './restart-loop.ts';

/** The minimum time between two reads of the same container's log, because reading a log loads the host. */
const restMs = 30_000;
/** The pause between two reads of a log that has not named a reason yet. pg_autoctl tries for some seconds before it gives up. */
const soonMs = 5000;
/** A container in a restart loop may keep its VM busy, as when it copies the data again and again. */
const deadlineMs = 8000;
/** The number of log lines to read. pg_autoctl tries five times before it exits, and logs the reason each time. */
const lines = '100';

/** Adds the reason from the log to each container whose pg_autoctl has failed or keeps failing. Caches what it has read. */
type ReasonSearch = (containers: readonly Container[], signal: AbortSignal) => Promise<readonly Container[]>;

type Reason = {
  at: number;
  /** The time at which the container exited. Its log need not be read again while this time stays the same. */
  finishedAt: number | undefined;
  stalePidfile: string | undefined;
  lastWords: readonly string[];
  copyFailure: CopyFailure | undefined;
};

const unread: Reason = {at: 0, finishedAt: undefined, stalePidfile: undefined, lastWords: [], copyFailure: undefined};

/**
 * Reads from a container's log why the container exits. This applies to containers that keep restarting or have exited with an error, and only to those
 * that may run pg_autoctl.
 */
export function searchReasons(
  host: Pick<HostConnection, 'run'>,
  docker: readonly string[],
  now: () => number,
): ReasonSearch {
  const read = new Map<string, Reason>();
  return async (containers, signal) => {
    for (const container of containers.filter(each => hasStoppedRestarting(each, now()))) {
      const before = read.get(container.id);
      const isSame = container.state === 'exited' && before?.finishedAt === container.finishedAt;
      const isNamed = before?.stalePidfile !== undefined || (before?.lastWords.length ?? 0) > 0;
      if (before !== undefined && (isSame || now() - before.at < (isNamed ? restMs : soonMs))) continue;
      const argv = [...docker, 'logs', '--tail', lines, container.name];
      const outcome = await host.run(argv, {deadlineMs, signal});
      if (!outcome.ok) {
        read.set(container.id, {...unread, ...before, at: now()});
        continue;
      }
      const words = outcome.value.stdout + outcome.value.stderr;
      read.set(container.id, {
        at: now(),
        finishedAt: container.finishedAt,
        stalePidfile: pidfileIn(words, container.making?.dataDirectory),
        lastWords: logErrorsIn(words),
        copyFailure: copyFailureIn(words),
      });
    }
    return containers.map(container => {
      const reason = hasStoppedRestarting(container, now()) ? read.get(container.id) : undefined;
      if (reason === undefined) return container;
      const {stalePidfile, lastWords, copyFailure} = reason;
      return {
        ...container,
        ...(lastWords.length === 0 ? {} : {lastWords}),
        ...(copyFailure && {copyFailure}),
        ...(stalePidfile === undefined
          ? {}
          : {state: container.state === 'exited' ? 'exited' : 'restarting', stalePidfile}),
      };
    });
  };
}

function hasStoppedRestarting(container: Container, now: number): boolean {
  const {making, state, exitCode = 0} = container;
  // An exit status of 125 or more comes from Docker, the shell or a signal, not from pg_autoctl.
  const hasFailed = state === 'exited' && exitCode > 0 && exitCode < 125;
  return (
    (hasFailed || isInLoop(container, now)) &&
    making !== undefined &&
    (making.command !== 'other' || making.dataDirectory !== undefined)
  );
}

/** The stale pidfile that pg_autoctl's log names (supervisor.c), or the default path if the message names none (cli_create_node.c). */
export function pidfileIn(log: string, dataDirectory = '/var/lib/postgres/pgaf'): string | undefined {
  const match = /pg_autoctl is already running with pid \d+(?:, as seen in pidfile "([^"\s]+)")?/i.exec(log);
  return match === null ? undefined : (match[1] ?? `/tmp/pg_autoctl${dataDirectory}/pg_autoctl.pid`);
}
