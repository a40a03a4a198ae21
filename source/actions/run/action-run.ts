import {isProduction} from '../../cluster/environment.ts';
import {typableNames} from '../../cluster/fixes/typable-names.ts';
import type {ReplicationState} from '../../cluster/replication-state.ts';
import {formatDowntime, type TimeBound} from '../../cluster/writes/outage.ts';
import type {Action, ActionOutcome, Check, Plan, Request, Situation, Step, StepResult, Transfer} from '../action.ts';
import {checkWithFix, failsOnlyForLosses, withoutLosses} from '../checks/check.ts';
import {clearContainers, firstHostAnswers} from '../checks/step-host.ts';

/** The immutable state of one action, from dialog to outcome. Times are ms; `startedAt`, `endedAt` and transitions use the cluster's clock. */
export type ActionRun = {
  action: Action;
  phase: 'confirm' | 'running' | 'ended';
  checks: readonly Check[];
  /** Whether the user asked to override failed checks. The audit log records this. */
  forced: boolean;
  /** The run is a part of an action whose losses the user has confirmed. */
  acceptsLosses?: boolean;
  plan: Plan;
  /** The action that undoes this run. It is determined before the start, because the old value is known only then. */
  undo: {kind: string; request: Request} | undefined;
  /** What the user has typed into the confirmation dialog so far. */
  typed: string;
  /** When the dialog was opened, by this machine's clock, like the times of key presses. */
  openedAt: number;
  /** True once the dialog has been visible long enough to read. Keys are ignored before that. */
  armed: boolean;
  startedAt: number | undefined;
  endedAt: number | undefined;
  /** The steps, each with its output so far and how it ended. */
  steps: readonly StepRun[];
  /** The user has asked the run to stop before its next step. */
  stopping: boolean;
  /** The state changes of all nodes since the start of the run, oldest first. */
  transitions: readonly StateTransition[];
  waitingFor: string | undefined;
  /** The copy, rewind or recovery of a node that the run waits for, while that advances. */
  nodeWork?: StepRun['note'];
  /** The seconds of the outages during the run, each from its last commit. null if writes never stopped. */
  withoutWritesSeconds: number | null;
  withoutWritesBound?: TimeBound;
  /** Writes were still impossible at the last poll, so the time without writes is not final. */
  lacksWrites: boolean;
  outcome: ActionOutcome | undefined;
};

export type StepRun = Pick<Step, 'host' | 'title' | 'prepares' | 'isWithPrevious'> &
  StepResult & {
    /** Empty for a step without a command. */
    argv: readonly string[];
    output: readonly string[];
    /** What the step is doing or waits for now, and the copy that this line is about. */
    note?: {text: string; transfer?: Transfer | undefined} | undefined;
    /** Why the step has failed, if its output does not say so. */
    failure?: string;
    /** What the hosts add to a failure. */
    cause?: string;
  };

/** A step before its turn. */
export function waitingRun(step: Step): StepRun {
  const {host, title, prepares, isWithPrevious} = step;
  return {
    host,
    argv: step.argv ?? [],
    ...(title === undefined ? {} : {title}),
    ...(prepares && {prepares}),
    ...(isWithPrevious && {isWithPrevious}),
    state: 'waiting',
    exitCode: null,
    output: [],
  };
}

/** The steps that run a command. */
export function withCommands<Each extends Pick<Step, 'argv'>>(
  steps: readonly Each[],
): readonly (Each & Pick<StepRun, 'argv'>)[] {
  return steps.filter((step): step is Each & Pick<StepRun, 'argv'> => (step.argv?.length ?? 0) > 0);
}

/** A step of several commands has the first of these states that one of them has. */
const leadingStates: readonly StepRun['state'][] = ['running', 'watching', 'failed', 'unknown', 'succeeded', 'skipped'];

/** The steps as their progress is shown: commands that begin together are one step, with the output of those that decide its state. */
export function joinedSteps(steps: readonly StepRun[]): readonly StepRun[] {
  return steps.flatMap((step, index) => {
    if (step.isWithPrevious === true) return [];
    const all = steps.slice(index, endOfStep(steps, index));
    if (all.length === 1) return step;
    const state = leadingStates.find(each => all.some(command => command.state === each)) ?? 'waiting';
    const deciding = all.filter(command => command.state === state);
    const {note} = deciding.find(command => command.note !== undefined) ?? {};
    return {...step, state, note, output: deciding.flatMap(({output}) => output)};
  });
}

/** The index after the last command that begins together with the one at `index`. */
export function endOfStep(steps: readonly Pick<Step, 'isWithPrevious'>[], index: number): number {
  return steps[index + 1]?.isWithPrevious === true ? endOfStep(steps, index + 1) : index + 1;
}

export type StateTransition = {
  at: number;
  node: string;
  reportedState: ReplicationState;
  assignedState: ReplicationState;
};

/** Creates the first state of a run, with its checks and its plan. No step is started. */
export function openAction(action: Action, situation: Situation, forced = false): ActionRun {
  const plan = action.plan(situation);
  return {
    action,
    phase: 'confirm',
    checks: checksOf(action, plan, situation),
    forced,
    plan,
    undo: action.undo?.(situation),
    typed: '',
    openedAt: situation.now,
    armed: false,
    startedAt: undefined,
    endedAt: undefined,
    steps: plan.steps.map(step => ({
      ...waitingRun(step),
      state: step.holds?.(situation) === true ? 'skipped' : 'waiting',
    })),
    stopping: false,
    transitions: [],
    waitingFor: undefined,
    withoutWritesSeconds: null,
    lacksWrites: false,
    outcome: undefined,
  };
}

/** All checks that must pass before a plan starts. */
export function checksOf(action: Action, plan: Plan, situation: Situation): readonly Check[] {
  const typable = typableNames(situation.assessment.nodes, situation.snapshot.hosts);
  const checks = [
    ...clearContainers(situation, action.request, plan.steps),
    ...action.preflight(situation),
    ...firstHostAnswers(situation, plan.steps),
  ];
  return checks.map(check => (check.remedy === undefined ? check : {...check, remedy: typable(check.remedy)}));
}

/** Whether a time without writes may be due to this run. Signalling a session never blocks writes, and may end an outage. */
export function concernsWrites({action, plan}: Pick<ActionRun, 'action' | 'plan'>): boolean {
  return !(action.kind.readsSessions || action.changesNothing || action.concernsOnlyAlerts || plan.createsCluster);
}

/** The time without writes of a run, such as `2.0 s` or `at most 75 s`. */
export function formatWithoutWrites({
  withoutWritesSeconds: seconds,
  withoutWritesBound: bound = 'about',
}: ActionRun): string {
  return bound === 'about' ? `${(seconds ?? 0).toFixed(1)} s` : formatDowntime(seconds ?? 0, bound);
}

/** Ends a run as refused before it has started. */
export function refusedRun(run: ActionRun, message: string): ActionRun {
  return {...run, phase: 'ended', outcome: {kind: 'refused', message}, endedAt: run.openedAt};
}

/** Whether a run has steps to run, and no failed check forbids it. */
export function mayRun(run: Pick<ActionRun, 'checks' | 'forced' | 'acceptsLosses' | 'plan'>): boolean {
  return refusalReason(run) === undefined;
}

/** The reason why a run may not begin. Undefined if the run may begin. */
export function refusalReason({
  checks,
  forced,
  acceptsLosses,
  plan,
}: Pick<ActionRun, 'checks' | 'forced' | 'acceptsLosses' | 'plan'>): string | undefined {
  const failed = blockingCheck(acceptsLosses === true ? withoutLosses(checks) : checks, forced);
  if (failed !== undefined) return checkWithFix(failed);
  return plan.steps.length === 0 ? 'there is nothing that pgaf could run for this' : undefined;
}

/** The first failed check that refuses the run. With `forced`, only an `absolute` check does. */
export function blockingCheck(checks: readonly Check[], forced: boolean): Check | undefined {
  return checks.find(check => check.result === 'fail' && (!forced || check.absolute === true));
}

/** Whether a run passes the failed checks of its steps. One that was forced only to confirm a loss still stops for them. */
export function overridesSteps({forced, checks}: Pick<ActionRun, 'checks' | 'forced'>): boolean {
  return forced && !failsOnlyForLosses(checks);
}

/** The first check of a step that stops the run before that step. */
export function blockingStepCheck(run: ActionRun, checks: readonly Check[]): Check | undefined {
  return blockingCheck(run.forced || run.acceptsLosses === true ? withoutLosses(checks) : checks, overridesSteps(run));
}

/** The text that the user must type to confirm. Overriding a failed check always takes the target's name, not just `y`. */
export function confirmationOf(
  {action, plan, checks}: Pick<ActionRun, 'action' | 'plan' | 'checks'>,
  cluster: {name: string; environment: string | undefined},
): string {
  const overridden = checks.some(check => check.result === 'fail');
  if (action.tier === 'destructive') return `${cluster.name}/${plan.confirmation}`;
  if (overridden || plan.needsName || (action.tier === 'service' && isProduction(cluster.environment)))
    return plan.confirmation;
  return 'y';
}
