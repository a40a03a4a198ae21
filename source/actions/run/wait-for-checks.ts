import {longestDelaySeconds} from '../../cluster/readings/timing/delays.ts';
import {latest} from '../../cluster/sample.ts';
import type {Action, Situation} from '../action.ts';
import {isNotReadOnly} from '../checks/availability.ts';
import {staysPrimary, transientState} from '../checks/transient-states.ts';
import type {ActionAdapters} from './action-adapters.ts';
import {mayRun, openAction} from './action-run.ts';

type Passes = (situation: Situation) => boolean;

/** Whether an action that was planned now would begin. */
export function wouldBegin(action: Action, forced: boolean): Passes {
  return situation => action.available(situation).available && mayRun(openAction(action, situation, forced));
}

/** What is worth waiting for before a refusal. Undefined if the checks pass, or if their refusal stands. */
export function reasonToWait(passes: Passes, situation: Situation): string | undefined {
  const state = isNotReadOnly(situation).available ? transientState(situation) : undefined;
  return state === undefined || passes(situation) ? undefined : state;
}

/**
 * Waits while checks fail in a momentary state of the cluster, and resolves with the situation that decides. That is the last one before a change of
 * the primary, because the user has asked with the old primary in mind.
 */
export function waitUntilChecksPass(
  passes: Passes,
  {situation, subscribe}: Pick<ActionAdapters, 'situation' | 'subscribe'>,
  waitFor: (what: string) => void,
  isStopped: () => boolean,
): Promise<Situation> {
  const {promise, resolve} = Promise.withResolvers<Situation>();
  let last = situation();
  let said: string | undefined;
  const giveUpAt = last.now + longestDelaySeconds * 1000;
  const evaluate = () => {
    const now = situation();
    const isSame = (primariesIn(last) ?? primariesIn(now)) === primariesIn(now);
    if (isSame) last = now;
    const reason = isSame && now.now < giveUpAt && !isStopped() ? reasonToWait(passes, now) : undefined;
    if (reason === undefined) resolve(last);
    else if (reason !== said) {
      said = reason;
      waitFor(reason);
    }
  };
  const unsubscribe = subscribe(evaluate);
  evaluate();
  return promise.finally(unsubscribe);
}

function primariesIn({snapshot}: Situation): string | undefined {
  return latest(snapshot.monitor)
    ?.value.nodes.filter(staysPrimary)
    .map(({id}) => id)
    .join();
}
