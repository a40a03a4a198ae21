import {current, latest, type Sample} from '../../cluster/sample.ts';
import type {SetupReading} from '../../cluster/setup/setup-reading.ts';
import type {ContainerOwner} from '../../docker/containers/owner.ts';
import {dockerProblem} from '../../docker/docker-problem.ts';
import {pollSamples} from '../../docker/poll-samples.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {withFirstValues} from '../clients/sequences.ts';
import {parseOwner} from '../owner-only.ts';
import {type PostgresOptions, watchingPsql} from '../postgres.ts';
import {parseSetup} from './parse-setup.ts';
import {setupInput, setupScript, visitingInput} from './setup-script.ts';

export type SetupWatch = {
  close(): void;
  refresh(): void;
  /** Resolves when a reading that began after this call has ended. */
  readAgain(): Promise<void>;
  /** Takes the server's hash of its setup, and reads the setup at once if the hash has changed. */
  see(stamp: string): void;
  /** Call this when PostgreSQL has stopped. The setup is then read a few seconds later. */
  seeStop(): void;
};

/** The time between two readings of a sound setup. The hash misses some changes, such as a newly installed library. */
const idleMs = 300_000;
/** The time until the next reading while the setup has a fault, because its repair may not change the hash of the files. */
const soonMs = 30_000;
/** The pause after a stop of PostgreSQL. An election restarts every node, and a reading would take CPU time from it. */
const stoppedMs = 4000;
/** After reading many databases, pgaf pauses this many times as long as the reading took. That costs about 0.2 % of a core. */
const restPerVisit = 500;
/** An action reads the databases again before it starts, unless that takes longer than this. A table may have been created since. */
const quickVisitMs = 3000;
const longestRestMs = 1_800_000;
const deadlineMs = 12_000;
/** The deadline while the container answers other readings. The script starts many programs, which takes long on a busy host. */
const busyDeadlineMs = 45_000;

/** Reads the setup of a container's PostgreSQL at once, after every change, and every five minutes. One reading at a time. */
export function watchSetup(
  options: Omit<PostgresOptions, 'host'> & {host: Pick<HostConnection, 'run' | 'name'>},
  listener: (sample: Sample<SetupReading>) => void,
  containerAnswers: () => boolean = () => false,
): SetupWatch {
  const {clock} = options;
  let owner: ContainerOwner | undefined;
  let stamp: string | undefined;
  let nextVisitAt = 0;
  let last: SetupReading | undefined;
  let visitMs = 0;
  let isVisitAsked = false;
  let stoppedAt = Number.NEGATIVE_INFINITY;

  const read = async (stdin: string, signal: AbortSignal): Promise<Outcome<SetupReading>> => {
    const {host, docker, container} = options;
    const outcome = await host.run(watchingPsql(options, owner, setupScript), {
      deadlineMs: stdin === setupInput && containerAnswers() ? busyDeadlineMs : deadlineMs,
      signal,
      stdin,
    });
    if (!outcome.ok) return outcome;
    const {exitCode, stdout, stderr} = outcome.value;
    const lines = stdout.split('\n');
    const other = parseOwner(lines[0] ?? '');
    if (other !== undefined && other.user !== owner?.user) {
      owner = other;
      return read(stdin, signal);
    }
    const reading = parseSetup(lines);
    if (reading !== undefined) return good(reading);
    if (exitCode !== 0)
      return {ok: false, problem: dockerProblem({exitCode, stderr, host: host.name, docker, container})};
    return bad('command-failed', `${container} on ${host.name} did not report its setup`, {detail: stderr});
  };

  const isVisitDue = (after: SetupReading | undefined) => after?.unvisited !== undefined && clock.now() >= nextVisitAt;

  /** Reads the setup including every database. If that fails or takes too long, reads the setup again without the databases. */
  const visit = async (signal: AbortSignal): Promise<Outcome<SetupReading>> => {
    const began = clock.now();
    isVisitAsked = false;
    const outcome = await read(visitingInput, signal);
    const at = clock.now();
    visitMs = at - began;
    nextVisitAt = at + Math.min(longestRestMs, Math.max(soonMs, visitMs * restPerVisit));
    return outcome.ok ? outcome : read(setupInput, signal);
  };

  const poller = pollSamples<SetupReading>(
    {
      source: `files of ${options.container}@${options.host.name}`,
      clock,
      read: signal => (isVisitAsked || isVisitDue(last) ? visit(signal) : read(setupInput, signal)),
      refine(before, sample) {
        const {value, at} = sample;
        return {
          ...sample,
          value: value.unvisited === undefined ? withFirstValues(before, value, at) : withLastVisit(before, value),
        };
      },
      restMs: reading => (isVisitDue(reading) ? 0 : isIdle(reading) ? idleMs : soonMs),
      backOff: {firstMs: soonMs, maxMs: soonMs},
    },
    sample => {
      last = current(sample);
      listener(sample);
    },
  );

  return {
    close: poller.close,
    refresh() {
      nextVisitAt = 0;
      void poller.readAgain();
    },
    readAgain() {
      isVisitAsked = last?.server !== undefined && visitMs <= quickVisitMs;
      return poller.readAgain();
    },
    seeStop() {
      stoppedAt = clock.now();
      poller.readWithin(stoppedMs);
    },
    see(next) {
      // The first hash arrives together with the first reading. It needs a new reading only if that one found no running server.
      const isNew = stamp === undefined ? poller.latest() !== undefined && last?.server === undefined : next !== stamp;
      stamp = next;
      if (!isNew) return;
      if (clock.now() - stoppedAt < stoppedMs) poller.readWithin(stoppedMs);
      else void poller.readAgain();
    },
  };
}

/** Keeps the sequences, tables and missing libraries from the last reading that included the databases. */
function withLastVisit(before: Sample<SetupReading> | undefined, after: SetupReading): SetupReading {
  const last = latest(before);
  if (last === undefined) return after;
  const {sequences, unloggedTables, bypassedPolicies, badFiles, unvisited} = last.value;
  return {
    ...after,
    ...(sequences === undefined ? {} : {sequences}),
    ...(unloggedTables === undefined ? {} : {unloggedTables}),
    ...(bypassedPolicies === undefined ? {} : {bypassedPolicies}),
    badFiles: [...after.badFiles, ...badFiles.filter(({need}) => need === 'function')],
    unvisited: unvisited ?? {lastAt: last.at},
  };
}

function isIdle(reading: SetupReading | undefined): boolean {
  return reading?.server !== undefined && reading.badFiles.length === 0 && reading.replicationRefusal === undefined;
}
