/**
 * An error, described for the user who has to act on it. Every adapter (ssh, docker, monitor, postgres, configuration) turns its errors into a
 * `Problem`, so that no exception leaves an adapter.
 */
export type Problem = {
  kind: ProblemKind;
  /** One line that states what has failed. It has no stack trace and no full stop at the end. */
  message: string;
  /** A shorter message for a row of 80 columns, if the full one would lose its point there. The row shows the host's name before it. */
  brief?: string;
  /** One line that tells the user what to do about the problem. */
  remedy?: string;
  /** The jump host that could not be reached. The host behind it may be healthy. */
  jumpHost?: string;
  /** A host of the cluster that still gets answers from the monitor, although pgaf does not. */
  answers?: string;
  /** No answer came in time, although the kind does not say so. */
  isUnanswered?: true;
  /** The original error text of the server or program, for a log or a details pane. It may have several lines. */
  detail?: string;
};

export type ProblemKind =
  // Problems with reaching a host.
  | 'name-unknown'
  | 'refused'
  | 'timeout'
  | 'unreachable'
  | 'host-key-unknown'
  | 'host-key-changed'
  | 'host-key-revoked'
  | 'host-certificate'
  | 'authentication'
  | 'key-file'
  | 'algorithms'
  | 'session-limit'
  | 'closed'
  | 'not-connected'
  // Problems with Docker on a host.
  | 'docker-missing'
  | 'docker-permission'
  | 'docker-down'
  | 'container-missing'
  | 'container-not-running'
  | 'command-failed'
  // Problems with the monitor's database and the data nodes.
  | 'monitor-unknown'
  | 'monitor-refused'
  | 'monitor-authentication'
  | 'monitor-tls'
  | 'monitor-schema'
  | 'formation-unknown'
  | 'postgres-down'
  | 'router-hangs'
  | 'no-free-connection'
  | 'query'
  // Problems of pgaf itself.
  | 'configuration'
  | 'cancelled'
  | 'internal';

/** A value, or the reason why there is none. */
export type Outcome<T> = {ok: true; value: T} | {ok: false; problem: Problem};

export function good<T>(value: T): Outcome<T> {
  return {ok: true, value};
}

export function bad(
  kind: ProblemKind,
  message: string,
  more: Omit<Problem, 'kind' | 'message'> = {},
): {ok: false; problem: Problem} {
  return {ok: false, problem: {kind, message, ...more}};
}

/** Joins a problem and its fix into one line. */
export function problemLine({message, remedy}: Pick<Problem, 'message' | 'remedy'>): string {
  return remedy === undefined ? message : `${message}; ${remedy}`;
}

/** The text of anything that was thrown, without its stack. */
export function errorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Whether an error means that a file does not exist. */
export function isMissing(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR'].includes(errorCode(error) ?? '');
}

/** The code of an error of the system, such as EACCES. */
export function errorCode(error: unknown): string | undefined {
  return error instanceof Error && 'code' in error ? String(error.code) : undefined;
}

/** The connection problems that need the user's help. Retrying alone does not fix them. */
export const needsAnswer: readonly ProblemKind[] = ['authentication', 'key-file', 'host-key-unknown'];
