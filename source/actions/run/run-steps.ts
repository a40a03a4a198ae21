import {guardedCommand, guardRefusalIn} from '../../docker/guarded-command.ts';
import {bad, errorText, good, problemLine} from '../../outcome/outcome.ts';
import type {CommandStep, FunctionStep, Situation, Step, StepTools, Transfer} from '../action.ts';
import {checkWithFix} from '../checks/check.ts';
import {dependsOnSetup, withoutSetup} from '../setup/setup-guards.ts';
import type {ActionAdapters} from './action-adapters.ts';
import {type ActionRun, blockingStepCheck, endOfStep, overridesSteps, type StepRun, waitingRun} from './action-run.ts';
import {progressMessage} from './early-end.ts';
import {refusalIn} from './refusal.ts';
import {followTransfer} from './transfer.ts';
import {reasonToWait, waitUntilChecksPass} from './wait-for-checks.ts';
import {type WaitContext, waitForRecovery, waitForStep, waitUntil} from './wait-until.ts';

/** The run whose steps are carried out. `signal` aborts when it has ended. */
type StepContext = WaitContext & {
  run(): ActionRun;
  change(more: Partial<ActionRun>): void;
  adapters: ActionAdapters;
};

const maximumOutputLines = 500;

/**
 * Runs the steps in order, and waits after each one for its `until` condition. Stops at the first step that does not succeed. `cleanedUp` resolves when
 * no `work` of a step runs any more.
 */
export function runSteps(running: StepContext): {ended: Promise<void>; cleanedUp(): Promise<unknown>} {
  const {run, change, adapters, signal} = running;
  let working = Promise.resolve(true);

  const update = (index: number, more: Partial<StepRun>) =>
    change({steps: run().steps.map((step, each) => (each === index ? {...step, ...more} : step))});
  const print = (index: number, line: string) =>
    update(index, {output: [...(run().steps[index]?.output ?? []), line].slice(-maximumOutputLines)});

  /** Returns whether the next step may begin. */
  async function runStep(step: Step, index: number): Promise<boolean> {
    const {ready, until} = step;
    if (ready !== undefined) await waitUntil((_before, now) => ready(now), adapters.situation(), running);
    const hasChanged = run().steps.some(({state}) => state === 'succeeded');
    if (hasChanged && !overridesSteps(run())) await settleChecksOf(step, running);
    const isStopped = () => run().stopping || signal.aborted;
    const passes = (now: Situation) =>
      step.holds?.(now) === true || blockingStepCheck(run(), step.preflight?.(now) ?? []) === undefined;
    if (reasonToWait(passes, adapters.situation()) !== undefined)
      await waitUntilChecksPass(passes, adapters, () => undefined, isStopped);
    if (isStopped()) return false;
    const before = adapters.situation();
    if (step.holds?.(before) === true) {
      update(index, {state: 'skipped'});
      return true;
    }
    const failed = blockingStepCheck(run(), step.preflight?.(before) ?? []);
    if (failed !== undefined) {
      update(index, {state: 'failed'});
      print(index, `not started: ${checkWithFix(failed)}`);
      return false;
    }
    update(index, {state: 'running'});
    if (!(await perform(step, index, before))) return false;
    if (until === undefined) return true;
    const progress = await waitForStep({...step, until}, before, running, note => update(index, {note}));
    update(index, {state: progress.state === 'done' ? 'succeeded' : 'failed', note: undefined});
    if (progress.state !== 'done') print(index, progressMessage(progress));
    return progress.state === 'done';
  }

  async function perform(step: Step, index: number, before: Situation): Promise<boolean> {
    switch (step.kind) {
      case 'command':
        return runCommand(step, index, before);
      case 'function':
        working = doWork(step, index, before);
        return working;
      case 'wait':
        step.refresh?.();
        update(index, {state: stateAfter(step)});
        return true;
    }
  }

  async function runCommand(step: CommandStep, index: number, before: Situation): Promise<boolean> {
    const onLine = (line: string) => {
      step.read?.(line);
      print(index, line);
    };
    const outcome = await adapters.execute(step, onLine, step.proof?.(before));
    if (step.endsConnection) {
      update(index, {state: 'watching'});
      return true;
    }
    if (!outcome.ok) {
      // The command may have reached the monitor before the connection was lost, so only the monitor's states can show the outcome.
      update(index, {state: 'unknown'});
      print(index, outcome.problem.message);
      return step.until !== undefined;
    }
    const {exitCode} = outcome.value;
    const tolerated = exitCode !== null && step.tolerates?.includes(exitCode) === true;
    // pg_autoctl exits with the same status when it times out and when the monitor refuses the command.
    const refusal = refusalIn(run().steps[index]?.output ?? []);
    const refused = refusal?.meaning !== undefined && refusal.mayGoOn !== true;
    if (exitCode === 0 || (tolerated && (!refused || step.prepares === true))) {
      update(index, {state: stateAfter(step), exitCode});
      return true;
    }
    const cause = step.diagnose === undefined ? undefined : await step.diagnose(adapters.situation());
    update(index, {state: 'failed', exitCode, ...(cause && {cause: cause.words})});
    return false;
  }

  async function doWork(step: FunctionStep, index: number, before: Situation): Promise<boolean> {
    const noteOf = followTransfer(adapters.now);
    let copy: Transfer | undefined;
    // Also called while nothing arrives, so that a copy that stalls shows a falling rate.
    const showCopy = () => {
      const note = copy && noteOf(copy);
      if (note !== undefined) update(index, {note});
      if (copy?.bytes === copy?.totalBytes) copy = undefined;
    };
    const tools: StepTools = {
      note(text) {
        copy = undefined;
        update(index, {note: {text}});
      },
      transferred(transfer) {
        copy = transfer;
        showCopy();
      },
      signal,
    };
    running.waiters.add(showCopy);
    const proof = step.proof?.(before);
    const {argv = []} = step;
    const command = proof === undefined ? good(argv) : guardedCommand(argv, proof);
    const outcome = command.ok
      ? await step.work(tools, command.value).catch(error => bad('internal', `an error in pgaf: ${errorText(error)}`))
      : command;
    running.waiters.delete(showCopy);
    if (!outcome.ok) {
      const {problem} = outcome;
      const printed = problem.detail?.split('\n') ?? [];
      const refusals = printed.flatMap(line => (proof && guardRefusalIn(line, proof)) ?? []);
      const [failure = problemLine(problem)] = refusals;
      update(index, {state: 'failed', failure, output: refusals.length > 0 ? refusals : printed});
      return false;
    }
    // The further steps are added first. Otherwise the run would look complete for a moment.
    const further = outcome.value ?? [];
    const {plan, steps} = run();
    change({
      plan: {...plan, steps: plan.steps.toSpliced(index + 1, 0, ...further)},
      steps: steps.toSpliced(index + 1, 0, ...further.map(waitingRun)),
    });
    update(index, {state: stateAfter(step), exitCode: argv.length === 0 ? null : 0, note: undefined});
    return true;
  }

  async function runAll(): Promise<void> {
    for (let index = 0; index < run().plan.steps.length;) {
      const {steps} = run().plan;
      const commands = steps.slice(index, endOfStep(steps, index));
      const succeeded = await Promise.all(commands.map((step, offset) => runStep(step, index + offset)));
      if (succeeded.includes(false)) return;
      index += commands.length;
    }
  }

  return {ended: runAll(), cleanedUp: () => working};
}

function stateAfter({until}: Step): StepRun['state'] {
  return until === undefined ? 'succeeded' : 'watching';
}

/**
 * Reads the servers' files again, because earlier steps have restarted servers. If a late health check fails a check by then, waits for recovery. So
 * does a step that follows a checkpoint, which may have made a report late.
 */
async function settleChecksOf({preflight, prepares}: Step, running: StepContext): Promise<void> {
  const {adapters, run} = running;
  if (preflight === undefined) return;
  const passes = (situation: Situation) => blockingStepCheck(run(), withoutSetup(preflight(situation))) === undefined;
  const readsSetup =
    adapters.readSetup !== undefined && dependsOnSetup(preflight(adapters.situation())) && passes(adapters.situation());
  if (!readsSetup && prepares !== true) return;
  if (readsSetup) await adapters.readSetup?.();
  await waitForRecovery(passes, running);
}
