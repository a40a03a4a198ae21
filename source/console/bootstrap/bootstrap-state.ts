import type {Doubt} from '../../bootstrap/plan/plan-text.ts';
import type {Outcome} from '../../cluster/problem.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import type {Collector} from '../../watch/collector.ts';

/** The texts that the user reads before confirming a bootstrap. */
export type BootstrapPage = {
  /** The warnings and failed checks. */
  doubts: readonly Doubt[];
  /** The lines that stand for the passed checks, and for the files and commands. */
  passed: string | undefined;
  work: string | undefined;
  sentences: readonly string[];
  /** The changes that this bootstrap does not make, each with the command that does. */
  later: readonly string[];
  /** The detailed plan: all checks, files and commands. */
  details: readonly string[];
  /** Why the bootstrap cannot start; undefined when it can. */
  refusal: string | undefined;
};

export type BootstrapQuestion = BootstrapPage & {phase: 'plan'; typed: string; armed: boolean};

/** A bootstrap that is running or has ended. Its times are in milliseconds, by this machine's clock. */
export type BootstrapProgress = {
  phase: 'running' | 'ended';
  /** True when the hosts had no part of the cluster before this bootstrap. */
  isFirst?: boolean;
  startedAt: number;
  endedAt: number | undefined;
  /** The progress lines: the steps, their output and their waits. The newest line is last. */
  lines: readonly string[];
  outcome: Outcome<string> | undefined;
};

/** The state of a bootstrap in the console, from the inspection of the hosts to its end. */
export type BootstrapState = {phase: 'looking'; hosts: readonly string[]} | BootstrapQuestion | BootstrapProgress;

/** The functions of the console that a bootstrap uses. */
export type BootstrapSurroundings = Pick<Collector, 'host' | 'snapshot' | 'subscribe' | 'refresh'> & {
  now(): number;
  /** Takes the formation's lock. Calls `onTaken` if another console takes the lock while the monitor is unreachable. */
  lock(onTaken: (by: string) => void): ReturnType<Collector['lock']>;
};

export type OpenedBootstrap = {
  page: BootstrapPage;
  /** Runs the confirmed plan, and resolves with its outcome. */
  run(following: BootstrapFollower): Promise<Outcome<string>>;
};

export type BootstrapFollower = {
  /** Shows a progress line. The line replaces the previous one if both have the same `progress` name. */
  say(line: string, progress?: string): void;
  signal: AbortSignal;
};

/** Inspects the hosts and plans a bootstrap; `signal` aborts the inspection. The code is loaded on first use. */
export type OpenBootstrap = (
  configuration: ClusterConfiguration,
  surroundings: BootstrapSurroundings,
  signal: AbortSignal,
) => Promise<Outcome<OpenedBootstrap>>;

/** Why the console cannot start this bootstrap now; undefined when it can. */
export function refusalOf({refusal}: BootstrapPage, {cluster}: Pick<Snapshot, 'cluster'>): string | undefined {
  return refusal ?? (cluster.readOnly ? 'pgaf is in read-only mode: this is only the plan.' : undefined);
}
