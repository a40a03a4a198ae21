import type {IdentityGuard} from '../../docker/guarded-command.ts';
import type {LockAttempt} from '../../monitor/hold-lock.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import type {CommandStep, Situation} from '../action.ts';
import type {ActionRun} from './action-run.ts';

/** What an action needs from the outside while it runs. */
export type ActionAdapters = {
  /** Runs one step to its end, but only if `proof` holds on the step's host. Calls `onLine` with each line of output. */
  execute(
    step: CommandStep,
    onLine: (line: string) => void,
    proof: IdentityGuard | undefined,
  ): Promise<Outcome<{exitCode: number | null}>>;
  /** Keeps other consoles from acting on the same formation at the same time. */
  lock(): Promise<LockAttempt>;
  /** Records in the audit log that a run begins, has ended or was refused. If that fails a run does not begin, unless it is forced. */
  record(run: ActionRun): Outcome<void>;
  situation(): Situation;
  /** Reads the configuration files of the servers again. Resolves when the situation contains them. */
  readSetup?(): Promise<unknown>;
  /** Asks for new readings of all sources. */
  refresh?(): void;
  /** Syncs the disks of a host. The parts of an action lack it, because writes may be stopped between them. */
  sync?: ((host: string) => Promise<boolean>) | undefined;
  /** The run is a part of another action, whose outcome speaks for the whole. */
  isPart?: true;
  /** Calls the listener at every new snapshot. Returns a function that unsubscribes it. */
  subscribe(listener: () => void): () => void;
  now(): number;
  /** Called with every new state of the run. */
  onChange(run: ActionRun): void;
};

/** The signals with which the user stops a run. */
export type RunSignals = {
  /** Stops watching and begins no further step; the run ends with the outcome known by then. */
  leave?: AbortSignal;
  /** Lets the current step finish, and begins no further step. */
  stop?: AbortSignal;
};
