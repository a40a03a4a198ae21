import type {Assessment} from '../cluster/assessment.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import type {IdentityGuard} from '../docker/guarded-command.ts';
import type {Outcome} from '../outcome/outcome.ts';

/**
 * One kind of action in the registry. Keys, footer, help, prompt, palette, command line, completion, audit log and the README's table are derived
 * from this record. `of` creates the action for one request.
 */
export type ActionKind = {
  id: string;
  /** The key that opens the action on the cluster and node screens. It never confirms the action. Kinds that share a key differ in `available`. */
  key?: string;
  /**
   * The syntax, the same after `pgaf` and after `:`. Capitals are placeholders: NODE for a node, NAME for a node or the monitor, and N, PID and
   * MINUTES for a number. `on|off` means one of these words. Parts in brackets are optional.
   */
  usage: string;
  title: string;
  /** The help text, one line long. */
  help: string;
  /** The usual risk tier of this kind. `Action.tier` decides for a concrete action. */
  tier: Tier;
  /** The checks and the plan need the sessions of the target node. pgaf does not read those for other actions. */
  readsSessions?: true;
  of(request: Request): Action;
  /** Completes the request when the action is started by its key, which gives only the selected node. The dialog shows the result. */
  byKey?(situation: Situation, request: Request): Request;
};

/** The arguments with which the user has asked for an action. */
export type Request = {
  /** The target: the name of a node or of the monitor's container. Absent if the action concerns the whole formation. */
  node?: string;
  /** A new setting, as typed. */
  value?: string;
  /** The start time of a session that was chosen from a list. This field cannot be typed. */
  began?: number;
  /** The number of a group of the formation, as typed. */
  group?: string;
  /** A time as the user typed it. `momentOf` parses it. */
  since?: string;
  /** The command line of an action that is not in the registry, without secrets. */
  words?: readonly string[];
  /** Long options of the usage that were given, without their dashes: `allow-failover`. */
  options?: readonly string[];
};

/** One action on its target. Its functions are pure, except `conduct` and the `work` and `diagnose` of its steps. `runAction` runs its plan. */
export type Action = {
  kind: ActionKind;
  request: Request;
  /** The title includes the target: `Maintenance of pg_node2`. */
  title: string;
  /** One of `lockNames`, which the lock on the monitor then has instead of the title. */
  lockName?: string;
  tier: Tier;
  /** Whether the action can be tried now, or the reason why not. */
  available(situation: Situation): Availability;
  /** The safety checks, in any order. A failed check refuses the action. */
  preflight(situation: Situation): readonly Check[];
  plan(situation: Situation): Plan;
  /**
   * Judges the outcome by the state of the cluster. `before` is the situation at the start of the action. An action that leaves no trace in the
   * cluster is judged by its steps (`byExitStatus`).
   */
  verify(before: Situation, now: Situation, steps: readonly StepResult[]): Progress;
  /** A fingerprint of the target. The run is refused if the fingerprint has changed since the confirmation. */
  identity(situation: Situation): string;
  /** The action that undoes this one. */
  undo?(before: Situation): {kind: string; request: Request} | undefined;
  /**
   * Runs an action that consists of other actions, under one lock. Its own checks and plan then only show all parts together. Resolves with the outcome
   * of the whole.
   */
  conduct?(parts: SubActionRunner): Promise<ActionOutcome>;
  /** Frees what its preparation has started, once the action has ended or was not confirmed. */
  release?(): Promise<void>;
  /** The action only reads from the cluster. It takes no lock, and the audit log does not record it. */
  changesNothing?: true;
  /** The action cannot affect writes or another action. It takes no lock, and an outage is not counted as its own. */
  concernsOnlyAlerts?: true;
  /** The action creates files, images or containers. The hosts sync their disks before it ends. */
  writesFiles?: true;
};

/** What an action that consists of other actions gets from the runner. */
export type SubActionRunner = {
  /** Runs a part like any action: with its checks. The audit log has its commands in the entry of the whole. */
  perform(part: Action, forced?: boolean): Promise<ActionOutcome>;
  situation(): Situation;
  /** Says what the action waits for between two parts. */
  waitFor(what: string): void;
  /** Aborts when the user stops the action. */
  signal: AbortSignal;
};

/** `unknown` is not `failed`: the change may still be under way, and the run keeps watching the monitor. */
export type ActionOutcome =
  | {kind: 'done'; message: string}
  | {kind: 'failed'; message: string}
  | {kind: 'refused'; message: string}
  | {kind: 'unknown'; message: string};

type Tier = 'read' | 'reversible' | 'service' | 'destructive';

export type Availability = {available: true} | {available: false; reason: string};

/** The input of an action's functions: one snapshot, its assessment, and the current time. */
export type Situation = {
  snapshot: Snapshot;
  assessment: Assessment;
  /** The current time, in milliseconds of the local clock. */
  now: number;
  /** The command that runs Docker on each host, by host name, such as ['sudo', '-n', 'docker']. */
  docker: ReadonlyMap<string, readonly string[]>;
  /** Who acts, such as `ann@laptop`. */
  operator?: string | undefined;
};

export type Check = {
  id: string;
  result: 'pass' | 'warn' | 'fail';
  /** The condition that was checked. Programs read it in `--json` and the audit log; people read `checkSentence`. */
  title: string;
  /** The facts that decided the result, with their age. */
  evidence: string;
  /** What is wrong, as a sentence, when the check does not pass. */
  fault?: string;
  /** What to do about the fault, or what the fault leads to. Further lines are one command to paste. */
  remedy?: string;
  /** What the user can state in place of the missing proof, and the command that runs with that statement. */
  statement?: {label: string; question: string; lines: readonly string[]; command: readonly string[]};
  /** Not even `--force` overrides this check. */
  absolute?: true;
  /** The action would work, but lose what the fault names. `--force` confirms that, also for the parts of an action. */
  isLoss?: true;
};

export type Plan = {
  /** What the action does and what that means for clients, with one sentence in each line. */
  meaning: readonly string[];
  steps: readonly Step[];
  /** The name that the user must type in production to confirm an action of the tier `service`. */
  confirmation: string;
  /** `y` is not enough, whatever the tier and the environment. */
  needsName?: boolean;
  /** Old and new value of a setting. */
  change?: {what: string; from: string; to: string};
  /** The usual duration of the action, and the time without progress of a node after which its outcome is reported as unknown. */
  usualSeconds: number;
  budgetSeconds: number;
  /** Set for a long plan whose steps have titles and their own deadlines. Its progress names the steps, not their commands. */
  isStepwise?: true;
  /** The cluster does not exist yet, so nobody misses its writes. */
  createsCluster?: true;
  /** A page that shows the plan in full, where its commands alone do not. */
  details?: readonly string[];
  /** What the plan leaves to another command. */
  later?: readonly string[];
};

/** One step of a plan. */
export type Step = CommandStep | WaitStep | FunctionStep;

/** What makes a step part of a procedure that can be interrupted and resumed. */
type ProcedurePart = {
  host: string;
  /** The purpose of the step, if its command does not make it clear. */
  title?: string;
  /** The step begins at the same moment as the one before it. They are shown as one step, which has the title of the first. */
  isWithPrevious?: true;
  /** Whether the result of the step already exists. The step is then skipped. */
  holds?(situation: Situation): boolean;
  /** The step waits while this returns `pending`, because earlier steps may have started a change. */
  ready?(situation: Situation): Progress;
  /** Checks that run right before the step. A failed check stops the procedure there. */
  preflight?(situation: Situation): readonly Check[];
  /** The condition that must hold before the next step begins. `before` is the situation at the start of this step. */
  until?(before: Situation, now: Situation): Progress;
  /** The step only prepares the action, and has its own deadline. The plan's budget begins after it, and the progress shows its title. */
  prepares?: true;
  /** How long a command may run, and how long `until` may wait while no node makes progress. Without it, only the plan's budget counts. */
  deadlineSeconds?: number | undefined;
  /** Asks the hosts why a command has failed, or why `until` still waits. `isFinal` means that waiting does not help. */
  diagnose?(now: Situation): Promise<{words: string; isFinal: boolean} | undefined>;
};

/** One command on one host, run exactly as it is shown. */
export type CommandStep = ProcedurePart & StepCommand & {kind: 'command'; work?: never};

type StepCommand = {
  argv: readonly string[];
  /** A condition that the host itself checks right before it runs the command. Not even `--force` overrides it. */
  proof?(now: Situation): IdentityGuard;
  /** Gets each line that the command prints. */
  read?(line: string): void;
  /** The SQL that the command gives to psql. It runs in the psql that pgaf has open in the node, which needs no free connection. */
  statement?: string;
  /** The standard input of the command. It holds secrets, so it is never shown, logged or recorded. */
  input?: string;
  /** Exit statuses besides 0 that count as success. For example, `pg_autoctl perform` times out while the change continues. */
  tolerates?: readonly number[];
  /** The command takes its host away on purpose. Only `until` says whether it has worked. */
  endsConnection?: true;
  /** The command does no harm if it runs twice. A single command of pg_autoctl or psql need not say so. */
  isRepeatable?: true;
};

/** A step that changes nothing. It only waits for its conditions, and runs its checks. */
export type WaitStep = ProcedurePart &
  Absent<StepCommand> & {
    kind: 'wait';
    work?: never;
    /** Asks the pollers for new readings when the wait begins. */
    refresh?(): void;
  };

/** A step for which one command is not enough, such as a copy between two hosts. */
export type FunctionStep = ProcedurePart &
  Partial<Pick<StepCommand, 'argv' | 'proof'>> &
  Absent<Omit<StepCommand, 'argv' | 'proof'>> & {
    kind: 'function';
    /** Does the step, and may return further steps, which run next. `command` is `argv` behind its proof, for work that has to talk to that command. */
    work(tools: StepTools, command: readonly string[]): Promise<Outcome<readonly Step[] | undefined>>;
  };

/** Keeps a spread from giving a step fields that its kind would ignore. */
type Absent<Fields> = {[Name in keyof Fields]?: never};

/** What the `work` of a step gets from the runner. */
export type StepTools = {
  /** Says what the step is doing now. */
  note(line: string): void;
  transferred(transfer: Transfer): void;
  /** Aborts when the run ends early. The run waits until `work` has cleaned up. */
  signal: AbortSignal;
};

/** The progress of a long copy. The runner adds its rate. */
export type Transfer = {
  what: string;
  bytes: number;
  totalBytes: number | undefined;
  bytesPerSecond?: number | undefined;
};

/** The state of a step, and its exit code once it has ended. */
export type StepResult = {
  /** `skipped`: the step's result already existed. `watching`: the command has ended, but its result has not appeared yet. */
  state: 'waiting' | 'running' | 'watching' | 'succeeded' | 'skipped' | 'failed' | 'unknown';
  exitCode: number | null;
};

export type Progress =
  | {state: 'pending'; waitingFor: string}
  /** `endsWrites`: the action stops writes on purpose, so it does not wait for them to come back. */
  | {state: 'done'; message: string; endsWrites?: true}
  /** The runner believes this only of new readings (`onNewReadings`), and only once it has lasted `provenAfterMs`. */
  | {state: 'unchanged'; message: string; provenAfterMs?: number}
  /** pgaf will never learn the outcome. */
  | {state: 'lost'; message: string};
