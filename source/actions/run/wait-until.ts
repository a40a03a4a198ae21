import {duration} from '../../text/duration.ts';
import type {Progress, Situation, Step} from '../action.ts';
import type {ActionAdapters} from './action-adapters.ts';
import type {ActionRun, StepRun} from './action-run.ts';
import {waitOpenings} from './early-end.ts';
import {onNewReadings} from './new-readings.ts';

/** What a wait needs of its run. The run calls each of the `waiters` whenever the situation or the time has changed. */
export type WaitContext = {
  adapters: Pick<ActionAdapters, 'situation' | 'now' | 'refresh'>;
  waiters: Set<() => void>;
  signal: AbortSignal;
};

type Until = NonNullable<Step['until']>;

/** The pause before a waiting step asks the hosts for the reason. A starting server logs harmless errors for some seconds. */
const diagnoseEveryMs = 15_000;

/** Waits until a condition is no longer pending. `hosts` are those whose command it judges. */
export function waitUntil(
  until: Until,
  before: Situation,
  {adapters, waiters}: Omit<WaitContext, 'signal'>,
  hosts: readonly string[] = [],
): Promise<Progress> {
  const {promise, resolve} = Promise.withResolvers<Progress>();
  const proven = onNewReadings(adapters.situation().now, adapters.refresh);
  const evaluate = () => {
    const situation = adapters.situation();
    const progress = proven(until(before, situation), situation, hosts);
    if (progress.state === 'pending') return;
    waiters.delete(evaluate);
    resolve(progress);
  };
  waiters.add(evaluate);
  evaluate();
  return promise;
}

/** How long failed checks get to recover. The monitor runs three health checks of a node within this time. */
const recoveryMs = 15_000;

/** Waits briefly for checks that passed a moment ago. On a busy machine, one late reading or health check fails them. The caller checks again. */
export async function waitForRecovery(
  passes: (situation: Situation) => boolean,
  waiting: Omit<WaitContext, 'signal'>,
): Promise<void> {
  const again: Until = (before, now) =>
    passes(now) || now.now - before.now > recoveryMs
      ? {state: 'done', message: 'its checks decide'}
      : {state: 'pending', waitingFor: 'its checks to pass again'};
  await waitUntil(again, waiting.adapters.situation(), waiting);
}

/** Waits for the result of a step. A step with a deadline notes what it waits for, and gives up at that deadline or at a final diagnosis. */
export function waitForStep(
  {host, until, deadlineSeconds, diagnose}: Step & {until: Until},
  start: Situation,
  waiting: WaitContext & {run(): ActionRun},
  setNote: (note: StepRun['note']) => void,
): Promise<Progress> {
  if (deadlineSeconds === undefined) return waitUntil(until, start, waiting, [host]);
  const {now: clock} = waiting.adapters;
  let movedAt = clock();
  let diagnosedAt = movedAt;
  let diagnosis: Awaited<ReturnType<NonNullable<Step['diagnose']>>>;
  let noted = '';

  async function diagnoseAgain(now: Situation): Promise<void> {
    diagnosedAt = Number.POSITIVE_INFINITY;
    diagnosis = await diagnose?.(now);
    diagnosedAt = clock();
  }

  const limited: Until = (before, now) => {
    const progress = until(before, now);
    if (progress.state !== 'pending') return progress;
    if (diagnosis?.isFinal === true) return {state: 'lost', message: diagnosis.words};
    if (clock() - diagnosedAt >= diagnoseEveryMs) void diagnoseAgain(now);
    const text = [`${waitOpenings.state} ${progress.waitingFor}`, diagnosis?.words].filter(Boolean).join('; ');
    if (waiting.run().nodeWork !== undefined) movedAt = clock();
    if (clock() - movedAt > deadlineSeconds * 1000)
      return {state: 'lost', message: `gave up after ${duration(deadlineSeconds)} of ${text}`};
    if (text !== noted) setNote({text});
    noted = text;
    return progress;
  };
  return waitUntil(limited, start, waiting, [host]);
}
