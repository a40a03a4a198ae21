import {noLock} from '../../monitor/hold-lock.ts';
import {errorText, good} from '../../outcome/outcome.ts';
import type {Action, ActionOutcome, Situation} from '../action.ts';
import type {ActionAdapters, RunSignals} from './action-adapters.ts';
import {type ActionRun, concernsWrites, mayRun, openAction, type StepRun} from './action-run.ts';
import {durableOutcome} from './durable-outcome.ts';
import {unrecorded} from './early-end.ts';
import {withLoweredDurability} from './lowered-durability.ts';
import {clockOf, measureWrites} from './state-changes.ts';
import {waitUntilChecksPass} from './wait-for-checks.ts';

type RunOne = (
  opened: ActionRun,
  identity: string,
  adapters: ActionAdapters,
  signals: RunSignals,
) => Promise<ActionRun>;

/** Runs the parts of an action whose lock the caller holds. To the user and in the audit log they are one run. It shows the steps of its current part. */
export async function runSubActions(
  whole: ActionRun,
  conduct: NonNullable<Action['conduct']>,
  runOne: RunOne,
  adapters: ActionAdapters,
  signals: RunSignals,
): Promise<ActionRun> {
  const {situation} = adapters;
  const signal = AbortSignal.any([signals.stop, signals.leave].filter(each => each !== undefined));
  const steps: StepRun[] = [];
  const before = situation();
  // Writes may also be stopped between two parts.
  const writes = measureWrites(before);
  let shown: ActionRun = {...whole, steps: []};
  const show = (run: ActionRun) => {
    shown = {...run, startedAt: whole.startedAt, ...(concernsWrites(whole) && writes(situation()))};
    adapters.onChange(shown);
  };
  let isRecorded = false;
  const ofPart: ActionAdapters = {
    ...adapters,
    // The first part that changes something needs the entry, and decides whether it may run without one.
    record(part) {
      if (part.phase === 'ended') steps.push(...part.steps);
      if (isRecorded || part.phase === 'ended') return good(undefined);
      const written = adapters.record(whole);
      isRecorded = written.ok;
      return written;
    },
    lock: () => Promise.resolve(noLock),
    sync: undefined,
    isPart: true,
    onChange: run =>
      show(run.phase === 'ended' ? {...run, phase: 'running', outcome: undefined, endedAt: undefined} : run),
  };

  async function perform(part: Action, forced = false): Promise<ActionOutcome> {
    const open = (now: Situation): ActionRun => ({...openAction(part, now, forced), acceptsLosses: whole.forced});
    await waitUntilChecksPass(
      now => mayRun(open(now)),
      adapters,
      waitFor,
      () => signal.aborted,
    );
    const run = await runOne(open(situation()), part.identity(situation()), ofPart, signals);
    return run.outcome ?? {kind: 'unknown', message: 'not known'};
  }

  show(shown);
  const unsubscribe = adapters.subscribe(() => writes(situation()));
  const waitFor = (waitingFor: string) => show({...shown, waitingFor});
  const conducted = await conduct({
    perform,
    situation,
    waitFor,
    signal,
  }).catch((error): ActionOutcome => ({kind: 'failed', message: `an error in pgaf: ${errorText(error)}`}));
  unsubscribe();
  const told = withLoweredDurability(conducted, before, situation());
  const outcome = await durableOutcome(whole.action, told, adapters, signals, waitFor);
  show({
    ...shown,
    action: whole.action,
    phase: 'ended',
    outcome,
    endedAt: clockOf(situation()),
    waitingFor: undefined,
  });
  const wasIdle = outcome.kind === 'done' && steps.length === 0;
  if (wasIdle || whole.action.changesNothing === true) return shown;
  const noted = adapters.record({...shown, checks: whole.checks, forced: whole.forced, steps});
  if (!noted.ok && outcome.kind !== 'refused') show({...shown, outcome: unrecorded(outcome)});
  return shown;
}
