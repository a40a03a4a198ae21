import {current} from '../cluster/sample.ts';
import {type ContainerOwner, containerOwner} from '../docker/containers/owner.ts';
import {dockerProblem} from '../docker/docker-problem.ts';
import {good, type Outcome, type Problem} from '../outcome/outcome.ts';
import type {HostConnection, SshSession, WindowSize} from '../ssh/host-connection.ts';
import {type ExecContainer, type ExecProgram, execCommands, runsAsOwner} from './container-exec.ts';

/** The host, container and program of a session to open. */
type ExecRequest = {
  connection: HostConnection;
  place: ExecContainer;
  program: ExecProgram;
  /** The terminal's type and size. Undefined for a session without a terminal, whose standard output and standard error stay separate. */
  terminal: {type: string; size: WindowSize} | undefined;
  /** A unique id of this session, of letters and digits. */
  mark: string;
  signal: AbortSignal;
  /** The user that runs psql and pg_autoctl, if that is already known. */
  owner?: ContainerOwner | undefined;
};

const startMs = 15_000;

/** An open session, the user that it runs as, and a function that ends its remaining processes in the container. */
export type OpenedExec = {session: SshSession; owner: ContainerOwner | undefined; endRemains(): void};

/** Starts a program in a container, or returns the reason why that failed. */
export async function openExec(request: ExecRequest): Promise<Outcome<OpenedExec>> {
  const {connection, place, program, terminal, mark, signal} = request;
  const owner =
    runsAsOwner(program) && request.owner === undefined
      ? await containerOwner(connection, place.docker, place.container, {deadlineMs: startMs, pgdata: place.pgdata})
      : good(request.owner);
  if (!owner.ok) return owner;
  const {argv, afterLoss} = execCommands(place, program, {terminal: terminal?.type, owner: owner.value, mark});
  const session = await connection.session(argv, {
    deadlineMs: startMs,
    signal,
    afterLoss,
    ...(terminal === undefined ? {} : {terminal}),
  });
  if (!session.ok) return session;
  return good({session: session.value, owner: owner.value, endRemains: () => runWhenConnected(connection, afterLoss)});
}

/** Runs a cleanup command once the host is reachable. A host without network misses the end of a session, and may keep it for hours. */
function runWhenConnected(connection: HostConnection, argv: readonly string[]): void {
  const unsubscribe = connection.subscribe(() => attempt());
  const attempt = () => {
    if (current(connection.link()) === undefined) return;
    unsubscribe();
    // The result is ignored, because the session has already ended for the user.
    void connection.run(argv, {deadlineMs: startMs});
  };
  attempt();
}

/**
 * Docker's reason why a program did not run, from the exit status and the first output; undefined if the program ran. That output is the only way to
 * tell docker's exit status from the program's.
 */
export function dockerRefusal(status: number, formatIntroduction: string, place: ExecContainer): Problem | undefined {
  if (![1, 125, 126, 127].includes(status)) return undefined;
  const line = formatIntroduction.trimStart().split('\n', 1)[0] ?? '';
  const isMissing = place.docker.some(word =>
    new RegExp(`(^|[\\s:])${RegExp.escape(word)}: (command )?not found`).test(line),
  );
  if (!isMissing && !refusals.test(line)) return undefined;
  const problem = dockerProblem({
    exitCode: status,
    stderr: formatIntroduction,
    host: place.host,
    docker: place.docker,
    container: place.container,
  });
  return problem.kind === 'command-failed' ? undefined : problem;
}

const refusals =
  /^(Error response from daemon|error during connect|(Got )?permission denied while trying|(Cannot|failed to) connect to |sudo: |Error: (no such|no container|can only create exec|unable to connect))/i;
