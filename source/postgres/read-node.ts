import type {InfrequentReading} from '../cluster/readings/postgres/server-readings.ts';
import {failed, type Sample} from '../cluster/sample.ts';
import type {PostgresReading} from '../cluster/servers/postgres-reading.ts';
import type {SetupReading} from '../cluster/setup/setup-reading.ts';
import type {DiskReading, NodeIdentity} from '../cluster/snapshot.ts';
import type {ContainerOwner} from '../docker/containers/owner.ts';
import {diskProblem, diskScript, parseDisk} from '../docker/data/container-disk.ts';
import {parseIdentity} from '../docker/pg-autoctl/node-identity.ts';
import {machineTimer, type Timer} from '../scheduling/timer.ts';
import {keepErrorTail} from '../ssh/error-tail.ts';
import type {ProcessEnd} from '../ssh/host-connection.ts';
import {LineSplitter} from '../ssh/line-splitter.ts';
import {askInfrequent, parseInfrequent} from './infrequent-reading.ts';
import {parseOwner} from './owner-only.ts';
import {type PostgresOptions, psqlScript, watchingPsql} from './postgres.ts';
import {postgresProblem} from './postgres-problem.ts';
import {parseAnswer} from './reading.ts';
import {executeStatement, prepareStatement} from './reading-query.ts';
import {needsDiagnosis, readServerErrors, type ServerDiagnosis} from './server-errors.ts';
import {parseSetup} from './setup/parse-setup.ts';
import {setupMark} from './setup/setup-queries.ts';
import {runSetup, setupInput, takeSetup} from './setup/setup-script.ts';

/** The line that separates the output of psql from the output about the disk. */
export const diskMark = 'pgaf_disk';

/** Runs psql, and then reads the disk and the setup. Both are read even if PostgreSQL is down, because they may be the cause. */
export const readNodeScript = `
${takeSetup}
(
${psqlScript}
)
status=$?
echo ${diskMark}
{
${diskScript}
} 2>/dev/null
(
${runSetup}
)
exit "$status"`.trim();

/** The callbacks that receive the parts of one reading of a node. */
type NodeListeners = {
  identity(identity: NodeIdentity): void;
  postgres(sample: Sample<PostgresReading>): void;
  seldom(sample: Sample<InfrequentReading>): void;
  setup(sample: Sample<SetupReading>): void;
  /** Called with the log errors of a server that is down or does not stream. This call comes before `disk`, which is always the last one. */
  errors?(trouble: ServerDiagnosis): void;
  disk(sample: Sample<DiskReading>): void;
};

const deadlineMs = 8000;

/**
 * Reads the identity, PostgreSQL, the disk and the setup of a node, once, with a single `docker exec`: each one costs the host a tenth of a second or more.
 * Reports each fact as soon as it is known, also after a timeout. If the container's user does not own PGDATA, it reads again as the owner.
 */
export function readNodeOnce(
  options: PostgresOptions,
  listeners: NodeListeners,
  timer: Timer = machineTimer,
): {close(): void} {
  const abort = new AbortController();
  void readAs(undefined, {...options, timer}, listeners, abort.signal);
  return {close: () => abort.abort()};
}

async function readAs(
  owner: ContainerOwner | undefined,
  options: PostgresOptions & {timer: Timer},
  listeners: NodeListeners,
  signal: AbortSignal,
): Promise<void> {
  const {host, docker, container, port, clock, timer} = options;
  const place = `${container}@${host.name}`;
  const askedAt = clock.now();
  let other: ContainerOwner | undefined;
  let postgres: Sample<PostgresReading> | undefined;
  let ofDisk: string[] | undefined;
  const ofSetup: string[] = [];

  const onLine = (line: string) => {
    if (ofDisk !== undefined) {
      (line.startsWith(setupMark) ? ofSetup : ofDisk).push(line);
      return;
    }
    if (line === diskMark) ofDisk = [];
    if (owner === undefined) other ??= parseOwner(line);
    const identity = parseIdentity(line);
    if (identity !== undefined) listeners.identity(identity);
    const seldom = parseInfrequent(line);
    if (seldom !== undefined) listeners.seldom({value: seldom, at: clock.now(), source: `psql ${place}`});
    const answer = parseAnswer(line);
    if (answer === undefined) return;
    const at = clock.now();
    postgres = {value: answer.reading, at, source: `psql ${place}`, tookMs: at - askedAt};
    listeners.postgres(postgres);
  };

  async function report({exitCode, problem, stderr}: ReadingEnd): Promise<void> {
    if (signal.aborted) return;
    const end = {exitCode, stderr, host: host.name, docker, container};
    const at = clock.now();
    const answer = postgres ?? failed(undefined, problem ?? postgresProblem({...end, port}), at, `psql ${place}`);
    if (postgres === undefined) listeners.postgres(answer);
    const errors =
      listeners.errors !== undefined && needsDiagnosis(answer) ? await readServerErrors(options, signal) : undefined;
    if (signal.aborted) return;
    if (errors !== undefined) listeners.errors?.(errors);
    const setup = parseSetup(ofSetup);
    listeners.setup(
      setup === undefined
        ? failed(undefined, problem ?? postgresProblem({...end, port}), at, `files of ${place}`)
        : {value: setup, at, source: `files of ${place}`},
    );
    const disk = ofDisk && parseDisk(ofDisk.join('\n'));
    listeners.disk(
      disk === undefined
        ? failed(undefined, problem ?? diskProblem(end, ofDisk), at, `df ${place}`)
        : {value: disk, at, source: `df ${place}`},
    );
  }

  let isLate = false;
  // Report the timeout, but let the script run. An overloaded VM may still answer, and a retry would be just as slow.
  const cancel = timer.after(deadlineMs, () => {
    isLate = true;
    const problem = {
      kind: 'timeout' as const,
      message: `${container} on ${host.name} does not answer`,
      remedy: `check the load of ${host.name} and its Docker daemon`,
    };
    void report({exitCode: null, stderr: '', problem});
  });
  const end = await run(options, owner, onLine, signal);
  cancel();
  if (other !== undefined && !signal.aborted) return readAs(other, options, listeners, signal);
  if (!isLate || end.exitCode !== null) await report(end);
}

type ReadingEnd = Pick<ProcessEnd, 'exitCode' | 'problem'> & {stderr: string};

/** Runs the script to its end, or until `signal` aborts it. */
async function run(
  options: PostgresOptions,
  owner: ContainerOwner | undefined,
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<ReadingEnd> {
  const argv = watchingPsql(options, owner, readNodeScript);
  const started = await options.host.stream(argv, {deadlineMs, signal, stdin: true});
  if (!started.ok) return {exitCode: null, problem: started.problem, stderr: ''};
  const {stdout, stderr, ended, write, close} = started.value;
  signal.addEventListener('abort', close);
  if (signal.aborted) close();
  const splitter = new LineSplitter(lines => lines.forEach(onLine), {maxLineLength: 1024 * 1024});
  stdout.on('data', (chunk: Buffer) => splitter.push(chunk));
  const words = keepErrorTail(stderr);
  write(`${setupInput}${prepareStatement}${executeStatement(1)}${askInfrequent(false)}\\q\n`);
  const end = await ended;
  signal.removeEventListener('abort', close);
  splitter.end();
  return {...end, stderr: words()};
}
