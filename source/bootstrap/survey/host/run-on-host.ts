import type {Outcome} from '../../../cluster/problem.ts';
import type {CommandResult} from '../../../ssh/host-connection.ts';

/** Runs a command on the host that is being surveyed. */
export type Run = (argv: readonly string[], milliseconds?: number) => Promise<Outcome<CommandResult>>;
