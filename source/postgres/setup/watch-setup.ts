import {bad, good, type Outcome} from '../../cluster/problem.ts';
import {current, failed, type Sample} from '../../cluster/sample.ts';
import type {SetupReading} from '../../cluster/setup/setup-reading.ts';
import type {ContainerOwner} from '../../docker/container-owner.ts';
import {dockerProblem} from '../../docker/docker-problem.ts';
import {withFirstLooks} from '../clients/sequences.ts';
import {parseOwner} from '../owner-only.ts';
import {type PostgresOptions, psqlArgv} from '../postgres.ts';
import {parseSetup} from './parse-setup.ts';
import {setupInput, setupScript} from './setup-script.ts';

export type SetupWatch = {
  close(): void;
  refresh(): void;
  /** Resolves when a reading that began after this call has ended. */
  lookAgain(): Promise<void>;
  /** The server has said its stamp: looks at once if that is a new one. */
  see(stamp: string): void;
  /** PostgreSQL has stopped: looks soon, unless it is back by then. */
  seeStop(): void;
};

/** The stamp does not show every change, such as a library that is installed. */
const calmMs = 300_000;
/** The time until the next reading while the setup has a fault, because its repair may not change the hash of the files. */
const soonMs = 30_000;
/** A restart takes less. */
const stoppedMs = 4000;
/** A reading visits every database and every sequence, so the rest after it is this many times as long as the reading: 0.2 % of a core at most. */
const restPerLook = 500;
const longestRestMs = 1_800_000;
/** Up to this many databases, a reading costs little more than its `docker exec`. */
const fewDatabases = 5;
const deadlineMs = 12_000;

/** Reads the setup of a container's PostgreSQL at once, after every change, and every five minutes or less often. One reading of a time. */
export function watchSetup(options: PostgresOptions, listener: (sample: Sample<SetupReading>) => void): SetupWatch {
  const source = `files of ${options.container}@${options.host.name}`;
  const abort = new AbortController();
  let sample: Sample<SetupReading> | undefined;
  let owner: ContainerOwner | undefined;
  let stamp: string | undefined;
  let timer: NodeJS.Timeout | undefined;
  let running = Promise.resolve();
  let waiting: Promise<void> | undefined;

  const read = async (): Promise<Outcome<SetupReading>> => {
    const {host, docker, container} = options;
    const outcome = await host.run(psqlArgv(options, owner, setupScript), {
      deadlineMs,
      signal: abort.signal,
      stdin: setupInput,
    });
    if (!outcome.ok) return outcome;
    const {exitCode, stdout, stderr} = outcome.value;
    const lines = stdout.split('\n');
    const other = parseOwner(lines[0] ?? '');
    if (other !== undefined && other.user !== owner?.user) {
      owner = other;
      return read();
    }
    const reading = parseSetup(lines);
    if (reading !== undefined) return good(reading);
    if (exitCode !== 0)
      return {ok: false, problem: dockerProblem({exitCode, stderr, host: host.name, docker, container})};
    return bad('command-failed', `${container} on ${host.name} did not report its setup`, {detail: stderr});
  };

  const look = async () => {
    waiting = undefined;
    clearTimeout(timer);
    if (abort.signal.aborted) return;
    const began = options.clock.now();
    const outcome = await read();
    if (abort.signal.aborted) return;
    const at = options.clock.now();
    sample = outcome.ok
      ? {value: withFirstLooks(sample, outcome.value, at), at, source, tookMs: at - began}
      : failed(sample, outcome.problem, at, source);
    clearTimeout(timer);
    timer = setTimeout(refresh, restAfter(current(sample), at - began));
    listener(sample);
  };

  const lookAgain = () => {
    waiting ??= running.then(look);
    running = waiting;
    return running;
  };
  const refresh = () => void lookAgain();

  refresh();
  return {
    close() {
      abort.abort();
      clearTimeout(timer);
    },
    refresh,
    lookAgain,
    seeStop() {
      clearTimeout(timer);
      timer = setTimeout(refresh, stoppedMs);
    },
    see(next) {
      // The first stamp comes together with the first reading.
      const isNew =
        stamp === undefined ? sample !== undefined && current(sample)?.server === undefined : next !== stamp;
      stamp = next;
      if (isNew) refresh();
    },
  };
}

function restAfter(reading: SetupReading | undefined, tookMs: number): number {
  const affordable = Math.min(longestRestMs, tookMs * restPerLook);
  if (isCalm(reading)) return Math.max(calmMs, affordable);
  const databases = reading?.server?.databases.length ?? 0;
  return Math.max(soonMs, Math.min(affordable, (soonMs * databases) / fewDatabases));
}

function isCalm(reading: SetupReading | undefined): boolean {
  return reading?.server !== undefined && reading.badFiles.length === 0 && reading.replicationRefusal === undefined;
}
