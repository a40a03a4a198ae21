import type {Action, ActionKind, Situation} from '../../actions/action.ts';
import {byExitStatus} from '../../actions/run/by-exit-status.ts';

/** With `done`, the action is judged by the exit statuses of its steps, and ends with that message. One with `conduct` is judged by its parts. */
type ActionParts = Pick<Action, 'available' | 'plan'> &
  Partial<Pick<Action, 'preflight' | 'identity' | 'lockName'>> &
  (Pick<Action, 'verify'> | {done(now: Situation): string} | Required<Pick<Action, 'conduct'>>);

/** Builds an action that is not in the registry. Its steps follow from the configuration and the state of the hosts, not from a request. */
export function bootstrapAction(what: Omit<ActionKind, 'of'>, parts: ActionParts, title = what.title): Action {
  const action: Action = {
    kind: {...what, of: () => action},
    request: {},
    title,
    tier: what.tier,
    writesFiles: true,
    preflight: () => [],
    identity: () => '',
    verify(_before, now, steps) {
      if (!('done' in parts)) return {state: 'pending', waitingFor: 'its parts'};
      const progress = byExitStatus(steps);
      return progress.state === 'done' ? {...progress, message: parts.done(now)} : progress;
    },
    ...parts,
  };
  return action;
}
