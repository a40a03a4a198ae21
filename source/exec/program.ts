import {maskPasswords} from '../cluster/secrets/mask-passwords.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {keepErrorTail} from '../ssh/error-tail.ts';
import type {HostConnection, SshSession} from '../ssh/host-connection.ts';
import {LineSplitter} from '../ssh/line-splitter.ts';
import {lastErrorMessage} from '../text/last-error.ts';

export const interrupted = bad('cancelled', 'it was interrupted');

/** A program in a container. `ended` has a problem unless it exits with 0. */
export type ContainerProcess = Pick<SshSession, 'stdin' | 'stdout' | 'close'> & {ended: Promise<Outcome<void>>};

type ProgramTarget = {container: string; host: string};

export function programOf(
  session: SshSession,
  {container, host}: ProgramTarget,
  signal: AbortSignal,
): ContainerProcess {
  const words = keepErrorTail(session.stderr);
  const ended = session.ended.then(({exitCode, problem}): Outcome<void> => {
    if (exitCode === 0) return good(undefined);
    if (signal.aborted) return interrupted;
    if (problem !== undefined) return {ok: false, problem};
    const detail = maskPasswords(words());
    const reason =
      /(?:ERROR|FATAL|error): +(?! |the database system is )(.*)/.exec(detail)?.[1] ?? lastErrorMessage(detail);
    return bad('command-failed', `${container} on ${host}: ${reason || `exit status ${exitCode}`}`, {detail});
  });
  return {stdin: session.stdin, stdout: session.stdout, close: () => session.close(), ended};
}

/** Calls `read` with each line that a program prints, and waits for its end. */
export function readLines({stdout, ended}: ContainerProcess, read: (line: string) => void): Promise<Outcome<void>> {
  const splitter = new LineSplitter(
    lines => {
      for (const line of lines) read(line);
    },
    {maxLineLength: 64 * 1024 ** 2},
  );
  stdout.on('data', (chunk: Buffer) => splitter.push(chunk));
  return ended.finally(() => splitter.end());
}

/** A command that starts a program in `container`. `afterLoss` ends the program if the connection is lost. */
export type ProgramStart = {container: string; argv: readonly string[]; afterLoss: readonly string[]; input?: string};

/** Runs a program for as long as it takes, and calls `read` with each line that it prints. */
export async function runProgram(
  host: HostConnection,
  {container, argv, afterLoss, input = ''}: ProgramStart,
  signal: AbortSignal,
  read: (line: string) => void = () => undefined,
): Promise<Outcome<void>> {
  const opened = await host.session(argv, {deadlineMs: 30_000, signal, afterLoss});
  if (!opened.ok) return opened;
  opened.value.stdin.end(input);
  return readLines(programOf(opened.value, {container, host: host.name}, signal), read);
}
