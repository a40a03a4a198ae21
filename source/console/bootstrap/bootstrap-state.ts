import type {Outcome} from '../../cluster/problem.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import type {Collector} from '../../watch/collector.ts';

/** What a person reads before a bootstrap starts. */
export type BootstrapPage = {
  /** The checks, a column for each host; in `short` those that passed everywhere share a row. */
  matrix: {full: readonly string[]; short: readonly string[]};
  /** What is wrong, each followed by what to do about it. */
  wrong: readonly string[];
  /** What it would do, in its order. */
  sentences: readonly string[];
  /** What needs another command, which is named. */
  later: readonly string[];
  /** Checks, files and commands, whole. */
  details: readonly string[];
  /** Why it cannot be started; undefined: it can. */
  refusal: string | undefined;
};

export type BootstrapQuestion = BootstrapPage & {phase: 'plan'; typed: string; armed: boolean};

/** Times are in ms of this machine's clock. */
export type BootstrapProgress = {
  phase: 'running' | 'ended';
  /** The hosts had nothing of the cluster when it began. */
  isFirst?: boolean;
  startedAt: number;
  endedAt: number | undefined;
  /** Steps, what they print and what they wait for; newest last. */
  lines: readonly string[];
  outcome: Outcome<string> | undefined;
};

/** A bootstrap in the console, from the first look at the hosts to its end. */
export type BootstrapState = {phase: 'looking'; hosts: readonly string[]} | BootstrapQuestion | BootstrapProgress;

/** What a bootstrap needs of the console around it. */
export type BootstrapSurroundings = Pick<Collector, 'host' | 'snapshot' | 'subscribe' | 'refresh'> & {
  now(): number;
  /** `tell`: somebody else has the lock since the monitor was away. */
  lock(tell: (by: string) => void): ReturnType<Collector['lock']>;
};

export type OpenedBootstrap = {
  page: BootstrapPage;
  /** Carries out what was confirmed; resolves with how it ended. */
  run(following: BootstrapFollower): Promise<Outcome<string>>;
};

export type BootstrapFollower = {
  /** `progress`: the line replaces the one before it of the same name. */
  say(line: string, progress?: string): void;
  signal: AbortSignal;
};

/** Looks at the hosts until the signal comes; loaded when somebody asks. */
export type OpenBootstrap = (
  configuration: ClusterConfiguration,
  surroundings: BootstrapSurroundings,
  signal: AbortSignal,
) => Promise<Outcome<OpenedBootstrap>>;

/** Why a bootstrap cannot be started from here now; undefined: it can. */
export function refusalOf({refusal}: BootstrapPage, {cluster}: Pick<Snapshot, 'cluster'>): string | undefined {
  return refusal ?? (cluster.readOnly ? 'pgaf is in read-only mode: this is only the plan.' : undefined);
}
