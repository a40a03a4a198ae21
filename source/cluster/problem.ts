/**
 * What went wrong, in the words of the person who has to act. Every adapter (ssh, docker, monitor, postgres, configuration) turns its
 * errors into one of these; nothing past an adapter throws.
 */
export type Problem = {
  kind: ProblemKind;
  /** One line: what happened, to what. No stack, no trailing full stop. */
  message: string;
  /** A shorter message for a row of 80 columns, if the full one would lose its point there. The row shows the host's name before it. */
  brief?: string;
  /** One line: what to do about it. */
  remedy?: string;
  /** The jump host that could not be reached on the way; the host behind it may be well. */
  jumpHost?: string;
  /** A host of the cluster that still gets answers from the monitor, although pgaf does not. */
  answers?: string;
  /** The original error text of the server or program, for a log or a details pane. It may have several lines. */
  detail?: string;
};

export type ProblemKind =
  // reaching a host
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
  // docker on a host
  | 'docker-missing'
  | 'docker-permission'
  | 'docker-down'
  | 'container-missing'
  | 'container-not-running'
  | 'command-failed'
  // the monitor's database and the data nodes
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
  // pgaf itself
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

/** Joins a problem and its remedy into one line. */
export function problemLine({message, remedy}: Pick<Problem, 'message' | 'remedy'>): string {
  return remedy === undefined ? message : `${message}; ${remedy}`;
}

/** The text of anything that was thrown, without its stack. */
export function errorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Whether a file could not be read because there is none. */
export function isMissing(error: unknown): boolean {
  return error instanceof Error && 'code' in error && (error.code === 'ENOENT' || error.code === 'ENOTDIR');
}
