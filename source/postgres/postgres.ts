import type {NewSession} from '../cluster/application/attempts.ts';
import {withSlotTrends} from '../cluster/readings/disk/slot-trend.ts';
import type {MachineReading} from '../cluster/readings/machine/machine-reading.ts';
import {withCommitStall} from '../cluster/readings/postgres/commit-stall.ts';
import {withReplayRate} from '../cluster/readings/postgres/replay-rate.ts';
import type {InfrequentReading} from '../cluster/readings/postgres/server-readings.ts';
import {withWork} from '../cluster/readings/postgres/work-rates.ts';
import {withPollInterval} from '../cluster/readings/timing/poll-interval.ts';
import {current, failed, problemOf, type Sample} from '../cluster/sample.ts';
import type {PostgresReading} from '../cluster/servers/postgres-reading.ts';
import type {NodeIdentity} from '../cluster/snapshot.ts';
import {dockerExec} from '../docker/container-command.ts';
import {killsLine, parseKills} from '../docker/containers/checks.ts';
import type {ContainerOwner} from '../docker/containers/owner.ts';
import {type FreeSpace, parseSpace, spaceLine} from '../docker/data/free-space.ts';
import {machineLine, parseMachine} from '../docker/machine/load.ts';
import {identityLines, parseIdentity} from '../docker/pg-autoctl/node-identity.ts';
import {type LastExit, superviseProcess} from '../docker/supervise-process.ts';
import {bad, good, type Outcome, type Problem} from '../outcome/outcome.ts';
import type {AdapterClock} from '../scheduling/back-off.ts';
import {type PollSchedule, pollTurns, untilNextPoll} from '../scheduling/poll-schedule.ts';
import {DelayedCall} from '../scheduling/timer.ts';
import type {HostConnection, RemoteProcess} from '../ssh/host-connection.ts';
import {LineSplitter} from '../ssh/line-splitter.ts';
import {askInfrequent, parseInfrequent} from './infrequent-reading.ts';
import {askNewSession, parseNewSession} from './new-session.ts';
import {asOwnerOnly, parseOwner} from './owner-only.ts';
import {postgresProblem} from './postgres-problem.ts';
import {psqlArgv} from './psql-command.ts';
import {parseAnswer} from './reading.ts';
import {executeStatement, prepareStatement} from './reading-query.ts';
import {findServingServer} from './serving-server.ts';

export type PostgresOptions = {
  host: HostConnection;
  docker: readonly string[];
  container: string;
  /** The port of PostgreSQL as the container sees it. */
  port: number;
  /** The database to connect to. The default is `postgres`. */
  database?: string;
  /** PGDATA, if the configuration sets it. */
  pgdata?: string | undefined;
  clock: AdapterClock;
  schedule?: PollSchedule;
};

export type PostgresWatch = {
  close(): void;
  /** Reads the server now. If psql does not run, starts it without waiting for the next attempt. */
  refresh(): void;
  /** Runs statements in the open psql, so they need no free connection. Resolves with their lines; a statement that fails has none. */
  ask(statements: string): Promise<Outcome<readonly string[]>>;
  /** The user that psql runs as, if that is not the container's default user. */
  owner(): ContainerOwner | undefined;
};

/** psql prints these two marks around the answer to a call of `ask`. */
const [beginMark, endMark] = ['pgaf_begin', 'pgaf_end'];

/** Wraps statements for `ask`. Errors must not end psql, and encoding conversion is off, because other databases may have any encoding. */
function framed(statements: string): string {
  const [raw, usual] = ['SQL_ASCII', 'UTF8'].map(encoding => `set client_encoding = '${encoding}';`);
  return `\\set ON_ERROR_STOP off\n${raw}\nselect '${beginMark}';\n${statements}\nselect '${endMark}';\n${usual}\n\\set ON_ERROR_STOP on\n`;
}

const periodMs = 1000;
const answerMs = 3000;
const firstAnswerMs = 8000;
/** psql reports the free space of the disk after every fourth answer. */
const answersPerSpace = 4;
/** The catalog statement (`askInfrequent`) runs after the first answer, and then after every fifth. */
const answersPerSeldom = 5;
/** A new session is tried on a primary after every tenth answer, and after every third while that fails. */
const answersPerSession = {working: 10, failing: 3};
/** An idle cluster is polled only every few seconds. Its catalog statement runs after every third answer, so that the reading stays current. */
const roundsPerSeldom = 3;

/** The psql command that prints the free disk space, the load of the machine, and the number of processes that the kernel has killed. */
export const askAside = `\\! ${spaceLine}; ${machineLine}; ${killsLine}`;

/** Callbacks for the facts that the watch learns besides the readings. */
type Aside = {
  /** Called at each start of psql, even when PostgreSQL is down. */
  identity?(identity: NodeIdentity): void;
  /** Called with the free disk space at each start of psql, and every few seconds. */
  space?(space: FreeSpace): void;
  /** Called with the load of the machine, as often as `space`. */
  machine?(reading: MachineReading): void;
  /** The kernel has killed another process of the container for lack of memory. */
  killed?(): void;
  /** Called with the catalog reading at each start, and every few seconds. It is not called if the statement fails, so the last sample ages. */
  seldom?(sample: Sample<InfrequentReading>): void;
  /** Called when a new session has begun to fail, at each further failure, and when it works again. */
  newSession?(sample: Sample<NewSession>): void;
};

/**
 * Watches the PostgreSQL of one container through one long-lived psql. It sends one query a second, never two at once, each with a deadline. When psql
 * ends or does not answer, the sample gives the reason, and psql is started again with back-off. At each start, the container first reports which node
 * it is and its free disk space, even if PostgreSQL is down. If the container's user does not own PGDATA, psql is started again once, as the owner.
 */
export function watchPostgres(
  options: PostgresOptions,
  listener: (sample: Sample<PostgresReading>) => void,
  aside: Aside = {},
): PostgresWatch {
  const {host, docker, container, clock} = options;
  const source = `psql ${container}@${host.name}`;
  let sample: Sample<PostgresReading> | undefined;
  let process: RemoteProcess | undefined;
  let request = 0;
  /** The number of the request that is waiting for its answer. Undefined between two requests. */
  let asked: number | undefined;
  let askedAt = 0;
  let firstRequest = 0;
  let isSeldomPrepared = false;
  const alarm = new DelayedCall();
  let silent: Problem | undefined;
  let owner: ContainerOwner | undefined;
  /** Whether psql was started as another user than the owner of PGDATA, and has to be started again. */
  let isOther = false;
  /** The calls of `ask` that wait for their lines, the oldest first. */
  const questions: ((answer: Outcome<readonly string[]>) => void)[] = [];
  let answerLines: string[] | undefined;
  const firstSample = Promise.withResolvers<void>();
  let kills = 0;
  let newSession: NewSession = {failures: 0};
  let closed = false;

  const deliver = (next: Sample<PostgresReading>) => {
    const measured = withCommitStall(sample, withWork(sample, withReplayRate(sample, next)));
    sample = withSlotTrends(sample, withPollInterval(sample, measured));
    firstSample.resolve();
    if ('error' in next) for (const answer of questions.splice(0)) answer({ok: false, problem: next.error});
    if (!closed) listener(sample);
  };

  const ask = (deadlineMs: number) => {
    request += 1;
    asked = request;
    askedAt = clock.now();
    alarm.set(deadlineMs, giveUp);
    // `askAside` is a psql meta-command, so it runs only after psql has printed the answer.
    const space = request % answersPerSpace === 0 ? `${askAside}\n` : '';
    const every = options.schedule?.round?.() === undefined ? answersPerSeldom : roundsPerSeldom;
    const seldom = (request - firstRequest) % every === 0 ? askInfrequent(isSeldomPrepared) : '';
    const isDue = request % answersPerSession[newSession.failures === 0 ? 'working' : 'failing'] === 0;
    const session = isDue && current(sample)?.inRecovery === false ? askNewSession : '';
    process?.write(executeStatement(request) + seldom + space + session);
  };

  const isTurn = pollTurns(options.schedule);
  const askLater = (tookMs: number) => {
    const waitMs = untilNextPoll(options.schedule, clock.now(), tookMs) ?? periodMs;
    alarm.set(waitMs, () => (isTurn() ? ask(answerMs) : askLater(0)));
  };

  const giveUp = () => {
    silent = {
      kind: 'timeout',
      message: `PostgreSQL in ${container} on ${host.name} does not answer`,
      remedy: `check the load of ${host.name} and its Docker daemon`,
    };
    // Report the timeout now, because a frozen process may take long to end.
    deliver(failed(sample, silent, clock.now(), source));
    kept.restart();
  };

  const seeNewSession = (next: NewSession) => {
    const isNews = next.failures > 0 || newSession.failures > 0;
    newSession = next;
    if (isNews && !closed) aside.newSession?.({value: next, at: clock.now(), source});
  };

  const onOtherLine = (line: string) => {
    const other = parseOwner(line);
    if (other !== undefined && other.user !== owner?.user) {
      owner = other;
      isOther = true;
    }
    const identity = parseIdentity(line);
    if (identity !== undefined && !closed) aside.identity?.(identity);
    const space = parseSpace(line);
    if (space !== undefined && !closed) aside.space?.(space);
    const machine = parseMachine(line);
    if (machine !== undefined && !closed) aside.machine?.(machine);
    const count = parseKills(line) ?? kills;
    if (count > kills && !closed) aside.killed?.();
    kills = count;
    const tried = parseNewSession(line, newSession);
    if (tried !== undefined) seeNewSession(tried);
    const seldom = parseInfrequent(line);
    isSeldomPrepared ||= seldom !== undefined;
    if (seldom !== undefined && !closed) aside.seldom?.({value: seldom, at: clock.now(), source});
  };

  const onLine = (line: string) => {
    if (line === beginMark) answerLines = [];
    else if (line === endMark) {
      questions.shift()?.(good(answerLines ?? []));
      answerLines = undefined;
    } else if (answerLines === undefined) onOwnLine(line);
    else answerLines.push(line);
  };

  const onOwnLine = (line: string) => {
    const answer = parseAnswer(line);
    if (answer === undefined) return onOtherLine(line);
    if (answer.request !== asked) return;
    asked = undefined;
    const at = clock.now();
    askLater(at - askedAt);
    deliver({value: answer.reading, at, source, tookMs: at - askedAt});
  };

  const kept = superviseProcess({
    host,
    clock,
    stdin: true,
    argv: async () => good(watchingPsql(options, owner)),
    deadlineMs: 8000,
    settledAfterMs: 3000,
    maxBackOffMs: 3000,
    started: started => {
      process = started;
      silent = undefined;
      seeNewSession({failures: 0});
      answerLines = undefined;
      const splitter = new LineSplitter(
        lines => {
          for (const line of lines) onLine(line);
        },
        {maxLineLength: 1024 * 1024},
      );
      started.stdout.on('data', (chunk: Buffer) => splitter.push(chunk));
      started.write(prepareStatement);
      firstRequest = request + 1;
      isSeldomPrepared = false;
      ask(firstAnswerMs);
    },
    ended: end => {
      process = undefined;
      asked = undefined;
      alarm.clear();
      if (isOther) {
        for (const answer of questions.splice(0)) answer(notRunning);
        isOther = false;
        kept.retryNow();
        return;
      }
      deliver(failed(sample, silent ?? whyEnded(end), clock.now(), source));
    },
  });

  const notRunning = bad('not-connected', `psql does not run in ${container} on ${host.name}`);

  const whyEnded = (end: LastExit): Problem =>
    end.problem ?? postgresProblem({...end, host: host.name, docker, container, port: options.port});

  return {
    close() {
      closed = true;
      alarm.clear();
      kept.close();
      firstSample.resolve();
      for (const answer of questions.splice(0)) answer(notRunning);
    },
    async ask(statements) {
      await firstSample.promise;
      const problem = problemOf(sample);
      if (problem !== undefined) return {ok: false, problem};
      if (closed || process === undefined) return notRunning;
      process.write(framed(statements));
      return new Promise(resolve => questions.push(resolve));
    },
    owner: () => owner,
    refresh() {
      if (process === undefined) kept.retryNow();
      else if (asked === undefined) ask(answerMs);
    },
  };
}

/**
 * Prints the node's identity, its free disk space and the load of its machine, and then starts psql with the script's arguments. Run as another user
 * than the owner of PGDATA, the script only prints the owner.
 */
export const psqlScript = `
${asOwnerOnly}
export data
${identityLines}
${spaceLine}
${machineLine}
${findServingServer}
exec psql "$@"`.trim();

/**
 * The command that runs psql over the container's own socket, as the owner of PGDATA and with the role of the same name. PGUSER is emptied to get
 * libpq's default, because the container may set it for pg_autoctl. `script` starts psql with its arguments.
 */
export function watchingPsql(
  options: Omit<PostgresOptions, 'host'>,
  owner: ContainerOwner | undefined,
  script: string = psqlScript,
): string[] {
  const psql = psqlArgv({database: options.database ?? 'postgres', port: options.port});
  return dockerExec(options.docker, options.container, ['sh', '-c', script, ...psql], {
    interactive: true,
    owner: {user: owner?.user, pgdata: owner?.pgdata ?? options.pgdata},
    environment: {
      PGUSER: '',
      PGAPPNAME: 'pgaf',
      PGCONNECT_TIMEOUT: '5',
      PGOPTIONS: '-c statement_timeout=2000 -c lock_timeout=1000',
      PGCLIENTENCODING: 'UTF8',
      LC_ALL: 'C',
    },
  });
}
