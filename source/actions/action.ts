import type {Assessment} from '../cluster/assessment.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {Proof} from '../docker/proven-command.ts';

/**
 * One kind of action, a record in the registry: keys, footer, help, prompt, palette, command line, completion, audit and the README's
 * table come out of it. `of` makes it concrete.
 */
export type ActionKind = {
  id: string;
  /** The key that starts it on the cluster and node screens, never the one that confirms. Kinds that share a key differ in `available`. */
  key?: string;
  /**
   * How it is typed, after `pgaf` and after `:` alike. Capitals stand for something: NODE a node, NAME a node or the monitor, N, PID and MINUTES a number;
   * `on|off` for one of these words; in brackets what may be left out.
   */
  usage: string;
  title: string;
  /** One line. */
  help: string;
  /** The tier that it usually has; `Action.tier` is the one that counts. */
  tier: Tier;
  /** Its checks and its plan need the sessions of its node, which are not read otherwise. */
  readsSessions?: true;
  of(request: Request): Action;
  /** What its key requests beyond the selected node; the dialog shows it. */
  byKey?(situation: Situation, request: Request): Request;
};

/** What a person asked for. */
export type Request = {
  /** The target: name of a node, or of the monitor's container. Absent for what concerns the whole formation. */
  node?: string;
  /** A new setting, as typed. */
  value?: string;
  /** Of a session that was chosen from a list: when it began. Nobody types it. */
  began?: number;
  /** The number of a group of the formation, as typed. */
  group?: string;
  /** A time, as typed: see `momentOf`. */
  since?: string;
  /** Long options of the usage that were given, without their dashes: `allow-failover`. */
  options?: readonly string[];
};

/** One action on its target. All functions are pure; running a plan is `runAction`. */
export type Action = {
  kind: ActionKind;
  request: Request;
  /** With its target: `Maintenance of pg_node2`. */
  title: string;
  tier: Tier;
  /** Whether it can be tried at all now; the reason when it cannot. */
  available(situation: Situation): Availability;
  /** Guards, in any order. A failed one refuses the action. */
  preflight(situation: Situation): readonly Check[];
  plan(situation: Situation): Plan;
  /**
   * Judges the outcome by what the cluster shows: `before` is the situation at the moment of the start. Where the cluster shows nothing of
   * it, by the steps (`byExitStatus`).
   */
  verify(before: Situation, now: Situation, steps: readonly StepResult[]): Progress;
  /** What proves that the target is still the one that was confirmed; a change refuses the run. */
  identity(situation: Situation): string;
  /** The action that undoes it. */
  undo?(before: Situation): {kind: string; request: Request} | undefined;
};

type Tier = 'read' | 'reversible' | 'service' | 'destructive';

export type Availability = {available: true} | {available: false; reason: string};

/** What an action's functions see: one snapshot, what it means, and the moment. */
export type Situation = {
  snapshot: Snapshot;
  assessment: Assessment;
  /** Milliseconds of this machine's clock. */
  now: number;
  /** `docker` prefix by host name, such as ['sudo', '-n', 'docker']. */
  docker: ReadonlyMap<string, readonly string[]>;
};

export type Check = {
  id: string;
  result: 'pass' | 'warn' | 'fail';
  /** The condition that was checked. Programs read it in `--json` and the audit log; people read `checkSentence`. */
  title: string;
  /** The facts behind it, with their age. */
  evidence: string;
  /** What is wrong, as a sentence, when the check does not pass. */
  fault?: string;
  /** What to do about it, or what follows from it. */
  remedy?: string;
  /** Not even `--force` overrides this check. */
  absolute?: true;
};

export type Plan = {
  /** What the action does and what that means for clients, a sentence a line. */
  meaning: readonly string[];
  steps: readonly Step[];
  /** The name that a service action asks to be typed in production. */
  confirmation: string;
  /** Old and new value of a setting. */
  change?: {what: string; from: string; to: string};
  /** Seconds it usually takes, and seconds after which its outcome is called unknown. */
  usualSeconds: number;
  budgetSeconds: number;
};

/** One command on one host, run exactly as it is shown. The other fields make it part of a procedure that can be interrupted and resumed. */
export type Step = {
  host: string;
  argv: readonly string[];
  /** What it is for, where the command does not say. */
  title?: string;
  /** The SQL that the command gives to psql. It runs in the psql that pgaf has open in the node, which needs no free connection. */
  statement?: string;
  /** The standard input of the command. It holds secrets, so it is never shown, logged or recorded. */
  input?: string;
  /** The step is skipped when this is true: its result is there already. */
  holds?(situation: Situation): boolean;
  /** The step waits while this is pending, because the steps before it may have started a change. */
  ready?(situation: Situation): Progress;
  /** Guards at the moment before it runs; a failed one stops the procedure there. */
  preflight?(situation: Situation): readonly Check[];
  /** What has to be seen after the command before the next step begins; `before` is the situation when this step began. */
  until?(before: Situation, now: Situation): Progress;
  /** What the host itself checks right before it runs the command. Nothing overrides it. */
  proof?(now: Situation): Proof;
  /** Exit statuses besides 0 that are no failure: `pg_autoctl perform` times out while the change continues. */
  tolerates?: readonly number[];
};

/** How a step ended, or that it has not. */
export type StepResult = {
  /** `skipped`: its result was there already. `watching`: the command has ended, but its result is not there yet. */
  state: 'waiting' | 'running' | 'watching' | 'succeeded' | 'skipped' | 'failed' | 'unknown';
  exitCode: number | null;
};

export type Progress =
  | {state: 'pending'; waitingFor: string}
  /** `endsWrites`: the action stops writes on purpose, so it does not wait for them to come back. */
  | {state: 'done'; message: string; endsWrites?: true}
  | {state: 'unchanged'; message: string}
  /** Nothing will ever show the outcome. */
  | {state: 'lost'; message: string};
