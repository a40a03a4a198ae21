import type {Action, ActionKind} from '../../actions/action.ts';

/** Builds an action that is not in the registry. Its steps follow from the configuration and the state of the hosts, not from a request. */
export function bootstrapAction(
  what: Omit<ActionKind, 'of'>,
  parts: Omit<Action, 'kind' | 'request' | 'title' | 'tier'>,
  title = what.title,
): Action {
  const action: Action = {
    kind: {...what, of: () => action},
    request: {},
    title,
    tier: what.tier,
    writesFiles: true,
    ...parts,
  };
  return action;
}
