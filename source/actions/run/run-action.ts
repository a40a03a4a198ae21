import {clusterClock} from '../../cluster/cluster-clock.ts';
import type {Outcome} from '../../cluster/problem.ts';
import type {Proof} from '../../docker/proven-command.ts';
import type {KeptLock} from '../../monitor/kept-lock.ts';
import {duration} from '../../text/duration.ts';
import {sentence} from '../../text/words.ts';
import type {Progress, Situation, Step} from '../action.ts';
import {checkWithRemedy} from '../checks/check.ts';
import {monitorOf} from '../checks/cluster-facts.ts';
import {restsOnSetup, withoutSetup} from '../setup/setup-guards.ts';
import {type ActionOutcome, type ActionRun, checksOf, forbidding, refusalReason, type StepRun} from './action-run.ts';
import {lostMessage, watchHosts} from './lost-host.ts';
import {outageWords, watchDeadlock} from './outage-words.ts';
import {refusalIn} from './refusal.ts';
import {clockOf, followStates, measureWrites, writesAreBack} from './state-changes.ts';
import {
  endMessage,
  isRefused,
  isStoppedByProof,
  progressMessage,
  stoppedEarly,
  unknownMessage,
  waitingStep,
} from './why-ended.ts';

/** What an action needs from the outside while it runs. */
export type ActionAdapters = {
  /** Runs one step to its end, but only if `proof` holds on the step's host. Calls `onLine` with each line of output. */
  execute(
    step: Step,
    onLine: (line: string) => void,
    proof: Proof | undefined,
  ): Promise<Outcome<{exitCode: number | null}>>;
  /** Keeps other consoles from acting on the same formation at the same time. */
  lock(): Promise<KeptLock>;
  /** Records in the audit log that a run begins, has ended or was refused. If that fails a run does not begin, unless it is forced. */
  record(run: ActionRun): Outcome<void>;
  situation(): Situation;
  /** Reads the configuration files of the servers again. Resolves when the situation contains them. */
  readSetup?(): Promise<unknown>;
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

/** How long the monitor may take to react to a command. Also how long the command may take to end, and writes to return, after the end state. */
const settleMs = 3000;
/** If no new reading of the monitor arrives within this time after a command, the run stops waiting for one. */
const silenceMs = 30_000;
/** How long a step waits for its failed checks to recover. The monitor runs three health checks of a node within this time. */
const recoveryMs = 15_000;
const maximumOutputLines = 500;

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
    change({phase: 'ended', outcome, endedAt, waitingFor: undefined});
    return run;
  };

  const refuse = (reason: string) => {
    end({kind: 'refused', message: `${reason}; nothing was changed`});
    // A failure to write the audit log is ignored here, because nothing was changed.
    adapters.record(run);
    return run;
  };

  const readsAgain = restsOnSetup(run.checks) && !run.forced && adapters.readSetup !== undefined;
  const final = readsAgain ? withoutSetup(run.checks) : run.checks;
  const refusal = refusedAtStart({...run, checks: final}, action.identity(before) === identityConfirmed);
  if (refusal !== undefined) return refuse(refusal);
  const moves = followStates(before);
  change({phase: 'running', transitions: moves([], before)});
  const lock = await adapters.lock();
  if (lock.kind === 'taken' && !run.forced) return refuse(`another console is acting on this formation: ${lock.by}`);
  const release = () => (lock.kind === 'taken' ? undefined : lock.release());
  if (readsAgain) {
    change({waitingFor: 'the files of the servers to be read again'});
    await adapters.readSetup?.();
    const now = adapters.situation();
    change({checks: checksOf(action, opened.plan, now), waitingFor: undefined});
    const late = refusedAtStart(run, action.identity(now) === identityConfirmed);
    if (late !== undefined) {
      release();
      return refuse(late);
    }
  }
  if (signals.stop?.aborted === true || signals.leave?.aborted === true) {
    release();
    return refuse('stopped before the first step');
  }
  const recorded = adapters.record(run);
  if (!recorded.ok && !run.forced) {
    release();
    return refuse(`the audit log cannot be written: ${recorded.problem.message}`);
  }

  const writes = measureWrites(before);
  const lostHosts = watchHosts(before);
  const deadlock = watchDeadlock(before);
  const finished = Promise.withResolvers<Progress>();
  const waiters = new Set<() => void>();
  let stepsEndedAt: number | undefined;
  let doneAt: number | undefined;
  const evaluate = () => {
    // Another run may have begun since this one ended.
    if (run.phase === 'ended') return;
    const situation = adapters.situation();
    const last = run.steps.at(-1);
    // Do not accept an end state that was already true before the first step ran.
    const begun = last === undefined || last.state !== 'waiting';
    const progress: Progress = begun
      ? action.verify(before, situation, run.steps)
      : {state: 'pending', waitingFor: waitingStep(run)};
    change({
      transitions: [...run.transitions, ...moves(run.transitions, situation)],
      // Signalling a session never blocks writes. An outage that the signal ends must not be attributed to this action.
      withoutWritesSeconds: run.action.kind.readsSessions === true ? null : writes(situation),
      lacksWrites: situation.assessment.verdict.writable !== true,
      waitingFor: progress.state === 'pending' ? progress.waitingFor : undefined,
    });
    for (const each of [...waiters]) each();
    const settled =
      stepsEndedAt !== undefined &&
      (adapters.now() - stepsEndedAt >= settleMs || (progress.state !== 'done' && isRefused(run)));
    if (progress.state === 'done') doneAt ??= situation.now;
    // Before the run counts as done, give the command a moment to end and writes a moment to come back.
    const waited = doneAt !== undefined && situation.now - doneAt >= settleMs;
    const over = (each: Progress & {state: 'done'}) =>
      stepsEndedAt !== undefined && (each.endsWrites === true || writesAreBack(before, situation));
    if (progress.state === 'done' && (waited || over(progress))) finished.resolve(progress);
    // A command that only begins an election may end long before the monitor is read again.
    const isOld =
      stepsEndedAt !== undefined &&
      ((monitorOf(situation) !== undefined && !isHeard(stepsEndedAt, situation)) ||
        !isListed(stepsEndedAt, progress, situation));
    if (settled && ((progress.state === 'unchanged' && !isOld) || stoppedEarly(run)))
      finished.resolve({state: 'unchanged', message: endMessage(run, progress)});
    const hosts = lostHosts(run, situation);
    const stuck = deadlock(situation);
    if (progress.state === 'lost' || ((hosts.length > 0 || stuck !== undefined) && progress.state !== 'done'))
      finished.resolve({
        state: 'lost',
        message: stuck ?? outageWords(before, situation) ?? lostMessage(run, hosts, situation),
      });
    const overdue = clockOf(situation) - clockOf(before) > run.plan.budgetSeconds * 1000;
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
  // Output that arrives after the end is ignored: the run has its outcome.
  const update = (index: number, more: Partial<StepRun>) => {
    if (run.phase === 'ended') return;
    change({steps: run.steps.map((step, each) => (each === index ? {...step, ...more} : step))});
  };
  void runSteps(() => run, update, adapters, waiters).then(() => {
    stepsEndedAt = adapters.now();
    evaluate();
  });
  const progress = await finished.promise;
  unsubscribe();
  release();

  // ssh may need longer to give up its connection than the run waits for the machine.
  if (progress.state === 'lost')
    change({steps: run.steps.map(step => (step.state === 'running' ? {...step, state: 'unknown'} : step))});
  const ended = end(endOf(run, progress, outageWords(before, adapters.situation())));
  const noted = adapters.record(ended);
  return noted.ok
    ? ended
    : end({...outcomeOf(ended), message: `${outcomeOf(ended).message}; the audit log could not be written`});
}

function refusedAtStart(run: ActionRun, sameTarget: boolean): string | undefined {
  return sameTarget ? refusalReason(run) : 'the target has changed since it was confirmed';
}

/** Runs the steps in order, and waits after each one for its `until` condition. Stops at the first step that does not succeed. */
async function runSteps(
  current: () => ActionRun,
  update: (index: number, more: Partial<StepRun>) => void,
  adapters: ActionAdapters,
  waiters: Set<() => void>,
): Promise<void> {
  for (const [index, step] of current().plan.steps.entries()) {
    const {ready} = step;
    if (ready !== undefined) await untilSettled((_before, now) => ready(now), adapters.situation(), adapters, waiters);
    const hasChanged = current().steps.some(({state}) => state === 'succeeded');
    if (hasChanged && !current().forced) await readSetupFor(step, adapters, waiters);
    if (current().stopping || current().phase === 'ended') return;
    const before = adapters.situation();
    if (step.holds?.(before) === true) {
      update(index, {state: 'skipped'});
      continue;
    }
    const add = (line: string) =>
      update(index, {output: [...(current().steps[index]?.output ?? []), line].slice(-maximumOutputLines)});
    const failed = forbidding(step.preflight?.(before) ?? [], current().forced);
    if (failed !== undefined) {
      update(index, {state: 'failed'});
      add(`not started: ${checkWithRemedy(failed)}`);
      return;
    }
    update(index, {state: 'running'});
    const outcome = await adapters.execute(step, add, step.proof?.(before));
    if (!outcome.ok) {
      // The command may have reached the monitor before the connection was lost, so only the monitor's states can show the outcome.
      update(index, {state: 'unknown'});
      add(outcome.problem.message);
      if (step.until === undefined) return;
    } else {
      const {exitCode} = outcome.value;
      const tolerated = exitCode !== null && step.tolerates?.includes(exitCode) === true;
      // pg_autoctl exits with the same status when it times out and when the monitor refuses the command.
      const refusal = refusalIn(current().steps[index]?.output ?? []);
      const refused = refusal?.meaning !== undefined && refusal.mayGoOn !== true;
      const succeeded = exitCode === 0 || (tolerated && !refused);
      update(index, {state: succeeded ? (step.until === undefined ? 'succeeded' : 'watching') : 'failed', exitCode});
      if (!succeeded) return;
    }
    if (step.until === undefined) continue;
    const progress = await untilSettled(step.until, before, adapters, waiters);
    update(index, {state: progress.state === 'done' ? 'succeeded' : 'failed'});
    if (progress.state !== 'done') {
      add(progressMessage(progress));
      return;
    }
  }
}

/** Reads the servers' files again, because earlier steps have restarted servers. If a late health check fails a check by then, waits for recovery. */
async function readSetupFor({preflight}: Step, adapters: ActionAdapters, waiters: Set<() => void>): Promise<void> {
  if (preflight === undefined || adapters.readSetup === undefined) return;
  const passes = (situation: Situation) => forbidding(withoutSetup(preflight(situation)), false) === undefined;
  if (!restsOnSetup(preflight(adapters.situation())) || !passes(adapters.situation())) return;
  await adapters.readSetup();
  const again = (before: Situation, now: Situation): Progress =>
    passes(now) || now.now - before.now > recoveryMs
      ? {state: 'done', message: 'its checks decide'}
      : {state: 'pending', waitingFor: 'its checks to pass again'};
  await untilSettled(again, adapters.situation(), adapters, waiters);
}

/** Waits until a step's condition is no longer pending. "Unchanged" counts only once the monitor was read again some seconds later. */
function untilSettled(
  until: NonNullable<Step['until']>,
  before: Situation,
  adapters: ActionAdapters,
  waiters: Set<() => void>,
): Promise<Progress> {
  const {promise, resolve} = Promise.withResolvers<Progress>();
  const since = adapters.situation().now;
  const evaluate = () => {
    const situation = adapters.situation();
    const progress = until(before, situation);
    const isCertain = isHeard(since, situation) && isListed(since, progress, situation);
    if (progress.state === 'pending' || (progress.state === 'unchanged' && !isCertain)) return;
    waiters.delete(evaluate);
    resolve(progress);
  };
  waiters.add(evaluate);
  evaluate();
  return promise;
}

/** Whether a reading of the monitor began late enough after a command to show its effect. Also true once no reading is expected any more. */
function isHeard(since: number, {snapshot: {monitor}, now}: Situation): boolean {
  if (now - since >= silenceMs) return true;
  if (monitor === undefined) return false;
  const tookMs = 'value' in monitor ? (monitor.tookMs ?? 0) : 0;
  return monitor.at - tookMs - since >= settleMs;
}

/** Whether the list of containers behind a progress was read after a command. Also true once no list is expected any more. */
function isListed(since: number, progress: Progress, {now}: Situation): boolean {
  return progress.state !== 'unchanged' || (progress.listedAt ?? now) >= since || now - since >= silenceMs;
}

/** The outcome of a run. `outage` is set if nobody can write any more. The last message must state that, whatever the command printed. */
function endOf(run: ActionRun, progress: Progress, outage: string | undefined): ActionOutcome {
  const also = outage === undefined ? '' : `. ${sentence(outage)}`;
  switch (progress.state) {
    case 'done':
      return {kind: 'done', message: progress.message};
    case 'unchanged':
      return {kind: isStoppedByProof(run) ? 'refused' : 'failed', message: `${progress.message}${also}`};
    case 'lost':
      return {kind: 'unknown', message: progress.message};
    case 'pending': {
      const left = `it may still succeed, but pgaf stopped watching it; it was waiting for ${progress.waitingFor}`;
      return {kind: 'unknown', message: `${left}${also}`};
    }
  }
}

function outcomeOf(run: ActionRun): ActionOutcome {
  return run.outcome ?? {kind: 'unknown', message: 'not known'};
}
