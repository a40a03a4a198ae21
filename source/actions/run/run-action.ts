import {clusterClock} from '../../cluster/cluster-clock.ts';
import {sendsNothing} from '../../cluster/readings/containers/router-reading.ts';
import {endLocksStatement} from '../../monitor/formation-lock.ts';
import {noLock} from '../../monitor/hold-lock.ts';
import {good} from '../../outcome/outcome.ts';
import {duration} from '../../text/duration.ts';
import {sentence} from '../../text/words.ts';
import type {ActionOutcome, Check, Progress, Situation} from '../action.ts';
import {changedTarget, hasGaps} from '../checks/identity.ts';
import {dependsOnSetup, withoutSetup} from '../setup/setup-guards.ts';
import type {ActionAdapters, RunSignals} from './action-adapters.ts';
import {type ActionRun, checksOf, concernsWrites, overridesSteps, refusalReason, type StepRun} from './action-run.ts';
import {durableOutcome} from './durable-outcome.ts';
import {
  endMessage,
  isRefused,
  isStoppedByGuard,
  nothingChanged,
  stoppedEarly,
  unknownMessage,
  unrecorded,
  waitingStep,
} from './early-end.ts';
import {lostMessage, watchHosts} from './lost-host.ts';
import {withLoweredDurability} from './lowered-durability.ts';
import {onNewReadings, type ProgressFilter, settleMs} from './new-readings.ts';
import {nodeProgressOf} from './node-progress.ts';
import {formatOutage, watchDeadlock} from './outage-text.ts';
import {runSteps} from './run-steps.ts';
import {runSubActions} from './run-sub-actions.ts';
import {clockOf, followStates, measureWrites, writesAreBack} from './state-changes.ts';
import {reasonToWait, waitUntilChecksPass} from './wait-for-checks.ts';
import {waitForRecovery} from './wait-until.ts';

/**
 * Runs a confirmed action, follows it on the monitor until its end state, and resolves with the ended run. Before the first step, the checks run
 * again and the target's identity is compared with the confirmed one. A run that exceeds its time budget or loses its connection becomes `unknown`
 * and keeps watching: it still ends as done if the monitor shows the end state. A run that needs a lost machine ends as `unknown`.
 */
export async function runAction(
  opened: ActionRun,
  identityConfirmed: string,
  adapters: ActionAdapters,
  signals: RunSignals = {},
): Promise<ActionRun> {
  const {action} = opened;
  const isStopped = () => signals.stop?.aborted === true || signals.leave?.aborted === true;
  const confirmed = {forced: overridesSteps(opened), acceptsLosses: opened.forced || opened.acceptsLosses === true};
  const refusalAt = (now: Situation, only = (checks: readonly Check[]) => checks) =>
    action.identity(now) === identityConfirmed
      ? refusalReason({...opened, ...confirmed, checks: only(checksOf(action, opened.plan, now))})
      : changedTarget(now);
  const passes = (now: Situation) => isStopped() || refusalAt(now, withoutSetup) === undefined;
  const isDecided = (now: Situation) => passes(now) || (action.identity(now) !== identityConfirmed && !hasGaps(now));
  if (reasonToWait(isDecided, adapters.situation()) !== undefined) {
    const waiting: ActionRun = {...opened, phase: 'running', startedAt: clockOf(adapters.situation())};
    await waitUntilChecksPass(
      isDecided,
      adapters,
      waitingFor => adapters.onChange({...waiting, waitingFor}),
      isStopped,
    );
  }
  const before = adapters.situation();
  // Whether a step can be skipped is decided when it is its turn: the steps before it may change that.
  const steps = opened.steps.map((step): StepRun => ({...step, state: 'waiting'}));
  let run: ActionRun = {...opened, steps, checks: checksOf(action, opened.plan, before), startedAt: clockOf(before)};
  const change = (more: Partial<ActionRun>) => {
    run = {...run, ...more};
    adapters.onChange(run);
  };
  const end = (outcome: ActionOutcome) => {
    const endedAt = clusterClock(adapters.situation().snapshot, adapters.now());
    change({phase: 'ended', outcome, endedAt, waitingFor: undefined, nodeWork: undefined});
    return run;
  };

  const record = (of: ActionRun) => (action.changesNothing === true ? good(undefined) : adapters.record(of));
  const refuse = (reason: string) => {
    end({kind: 'refused', message: `${reason}; ${nothingChanged}`});
    // A failure to write the audit log is ignored here, because nothing was changed.
    record(run);
    return run;
  };

  const readsAgain = dependsOnSetup(run.checks) && !confirmed.forced && adapters.readSetup !== undefined;
  const refusal = refusalAt(before, readsAgain ? withoutSetup : undefined);
  if (refusal !== undefined) return refuse(refusal);
  const moves = followStates(before);
  change({phase: 'running', transitions: moves([], before)});
  const lock = action.changesNothing === true || action.concernsOnlyAlerts === true ? noLock : await adapters.lock();
  if (lock.kind === 'taken' && !confirmed.forced)
    return refuse(`another console is acting on this formation: ${lock.by}${run.forced ? `. ${endingTheLock}` : ''}`);
  const release = () => (lock.kind === 'taken' ? undefined : lock.release());
  const waiters = new Set<() => void>();
  const callWaiters = () => {
    for (const each of [...waiters]) each();
  };
  if (readsAgain) {
    change({waitingFor: 'the files of the servers to be read again'});
    await adapters.readSetup?.();
    if (!passes(adapters.situation())) {
      change({waitingFor: 'its checks to pass again'});
      await waitForRecovery(passes, {adapters, waiters}).finally(adapters.subscribe(callWaiters));
    }
    const now = adapters.situation();
    change({checks: checksOf(action, opened.plan, now), waitingFor: undefined});
    const late = refusalAt(now);
    if (late !== undefined) {
      release();
      return refuse(late);
    }
  }
  if (isStopped()) {
    release();
    return refuse('stopped before the first step');
  }
  if (action.conduct !== undefined)
    return runSubActions(run, action.conduct, runAction, adapters, signals).finally(release);
  const recorded = record(run);
  if (!recorded.ok && !run.forced) {
    release();
    return refuse(`the audit log cannot be written: ${recorded.problem.message}`);
  }

  const writes = measureWrites(before);
  const lostHosts = watchHosts(before);
  const deadlock = watchDeadlock(before);
  const finished = Promise.withResolvers<Progress>();
  let stepsEndedAt: number | undefined;
  let proven: ProgressFilter | undefined;
  let doneAt: number | undefined;
  let budgetFrom = clockOf(adapters.situation());
  const evaluate = () => {
    // Another run may have begun since this one ended.
    if (run.phase === 'ended') return;
    const situation = adapters.situation();
    const last = run.steps.at(-1);
    // Do not accept an end state that was already true before the first step ran.
    const begun =
      last === undefined ||
      (last.state !== 'waiting' && !(run.plan.isStepwise && run.steps.some(({state}) => state === 'running')));
    const seen: Progress = begun
      ? action.verify(before, situation, run.steps)
      : {state: 'pending', waitingFor: waitingStep(run)};
    const commanded = run.steps.flatMap(({state, host}) => (state === 'skipped' ? [] : host));
    const progress = stoppedEarly(run) ? seen : (proven?.(seen, situation, commanded) ?? seen);
    change({
      transitions: [...run.transitions, ...moves(run.transitions, situation)],
      ...(concernsWrites(run) && writes(situation)),
      lacksWrites: situation.assessment.verdict.writable !== true,
      waitingFor: progress.state === 'pending' ? progress.waitingFor : undefined,
      nodeWork: progress.state === 'pending' ? nodeProgressOf(run, before, situation) : undefined,
    });
    callWaiters();
    const settled =
      stepsEndedAt !== undefined &&
      (adapters.now() - stepsEndedAt >= settleMs ||
        (progress.state !== 'done' && (isRefused(run) || run.plan.isStepwise === true)));
    if (progress.state === 'done') doneAt ??= situation.now;
    // Before the run counts as done, give the command a moment to end and writes a moment to come back.
    const waited = doneAt !== undefined && situation.now - doneAt >= settleMs;
    const over = (each: Progress & {state: 'done'}) =>
      stepsEndedAt !== undefined && (each.endsWrites === true || writesAreBack(before, situation));
    if (progress.state === 'done' && progress.endsWrites !== true && hasCutOffRouters(before, situation)) {
      if (situation.now - (doneAt ?? 0) >= routersMs)
        finished.resolve({
          state: 'unchanged',
          message: `the routers have lost the primary, although ${progress.message}`,
        });
    } else if (progress.state === 'done' && (waited || over(progress))) finished.resolve(progress);
    if (settled && (progress.state === 'unchanged' || stoppedEarly(run)))
      finished.resolve({state: 'unchanged', message: endMessage(run, progress)});
    // A copy notices the loss of its own hosts, and needs no others. The later steps of a long plan may be what ends a deadlock.
    const isCopying = run.steps.some(
      ({state}, index) => state === 'running' && run.plan.steps[index]?.kind === 'function',
    );
    if (isPreparing(run) || run.nodeWork !== undefined) budgetFrom = clockOf(situation);
    const overdue = clockOf(situation) - budgetFrom > run.plan.budgetSeconds * 1000;
    const hosts =
      isCopying || run.plan.steps.some(step => step.endsConnection) ? [] : lostHosts(run, situation, overdue);
    const stuck = run.plan.isStepwise === true ? undefined : deadlock(situation);
    if (progress.state === 'lost' || ((hosts.length > 0 || stuck !== undefined) && progress.state !== 'done'))
      finished.resolve({
        state: 'lost',
        message: stuck ?? formatOutage(before, situation) ?? lostMessage(run, hosts, situation),
      });
    const lost = run.steps.some(step => step.state === 'unknown');
    if ((overdue || lost) && run.outcome === undefined) {
      const why = overdue
        ? `taking longer than the expected ${duration(run.plan.budgetSeconds)}`
        : 'the connection was lost';
      change({outcome: {kind: 'unknown', message: unknownMessage(why, progress)}});
    }
  };
  const unsubscribe = adapters.subscribe(evaluate);
  signals.stop?.addEventListener('abort', () => change({stopping: true}), {once: true});
  signals.leave?.addEventListener(
    'abort',
    () => finished.resolve({state: 'pending', waitingFor: run.waitingFor ?? 'the command to end'}),
    {
      once: true,
    },
  );
  const ending = new AbortController();
  // Output that arrives after the end is ignored: the run has its outcome.
  const running = runSteps({
    run: () => run,
    change: more => (run.phase === 'ended' ? undefined : change(more)),
    adapters,
    waiters,
    signal: ending.signal,
  });
  void running.ended.then(() => {
    stepsEndedAt = adapters.now();
    proven = onNewReadings(stepsEndedAt, adapters.refresh);
    evaluate();
  });
  const progress = await finished.promise;
  unsubscribe();
  ending.abort();
  await running.cleanedUp();
  release();

  // ssh may need longer to give up its connection than the run waits for the machine, or for its budget.
  if (progress.state === 'lost' || (progress.state === 'pending' && run.outcome?.kind === 'unknown'))
    change({steps: run.steps.map(step => (step.state === 'running' ? {...step, state: 'unknown'} : step))});
  const own = endOf(run, progress, formatOutage(before, adapters.situation()));
  const outcome = adapters.isPart ? own : withLoweredDurability(own, before, adapters.situation());
  const ended = end(await durableOutcome(action, outcome, adapters, signals, waitingFor => change({waitingFor})));
  const noted = record(ended);
  return noted.ok ? ended : end(unrecorded(outcomeOf(ended)));
}

const endingTheLock = `--force only confirms the loss here. If that console is gone, end its lock: pgaf psql monitor --write -- -c '${endLocksStatement}'`;

function isPreparing({steps}: ActionRun): boolean {
  return steps.some(({state, prepares}) => state === 'running' && prepares === true);
}

/** How long the routers get to find the primary after an action. */
const routersMs = 10_000;

/** Whether the routers sent writes to a node before an action, and now find none although one accepts writes. */
function hasCutOffRouters(before: Situation, {assessment: {routers = [], nodes}}: Situation): boolean {
  const hadWorked = before.assessment.routers?.some(({writes}) => writes !== null) === true;
  return hadWorked && sendsNothing(routers) && nodes.some(({writable}) => writable === true);
}

/** The outcome of a run. `outage` is set if nobody can write any more. The last message must state that, whatever the command printed. */
function endOf(run: ActionRun, progress: Progress, outage: string | undefined): ActionOutcome {
  const also = outage === undefined ? '' : `. ${sentence(outage)}`;
  switch (progress.state) {
    case 'done':
      return {kind: 'done', message: progress.message};
    case 'unchanged':
      return {kind: isStoppedByGuard(run) ? 'refused' : 'failed', message: `${progress.message}${also}`};
    case 'lost':
      return {kind: 'unknown', message: progress.message};
    case 'pending': {
      const failure = run.steps.find(step => step.failure !== undefined)?.failure;
      if (failure !== undefined) return {kind: 'failed', message: `${failure}${also}`};
      const left = `it may still succeed, but pgaf stopped watching it; it was waiting for ${progress.waitingFor}`;
      return {kind: 'unknown', message: `${left}${also}`};
    }
  }
}

function outcomeOf(run: ActionRun): ActionOutcome {
  return run.outcome ?? {kind: 'unknown', message: 'not known'};
}
