import type {Action, ActionOutcome, Check, Request} from '../../actions/action.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {importKind} from '../../import/import-action.ts';
import {good, type Outcome, problemLine} from '../../outcome/outcome.ts';
import type {ChangeProgram} from '../console/prepare-change.ts';
import {type EditRequest, prepareEdit} from '../console/prepare-edit.ts';

/** An import that first adds its database or its extensions to the configuration, and applies that. It can be rehearsed only afterwards. */
export async function importAfterEdit(
  edit: EditRequest,
  request: Request,
  preparing: PreparationContext,
  program: ChangeProgram,
  proposeRest: (later: Partial<PreparationContext>) => Promise<Outcome<Action>>,
): Promise<Outcome<Action>> {
  const prepared = await prepareEdit(edit, preparing, program);
  if (!prepared.ok) return prepared;
  const {action: apply, changed} = prepared.value;
  const action: Action = {
    ...apply,
    kind: {...importKind, of: () => action},
    request,
    plan(situation) {
      const plan = apply.plan(situation);
      const rest = `Then rehearse the import of ${request.value}, and run it only if it loses nothing.`;
      return {...plan, meaning: [...plan.meaning, rest]};
    },
    async conduct(parts): Promise<ActionOutcome> {
      const applied = await (apply.conduct?.(parts) ?? parts.perform(apply));
      if (applied.kind !== 'done') return applied;
      const tools = {note: parts.waitFor, transferred: () => undefined, signal: parts.signal};
      const rest = await proposeRest({...tools, cluster: changed});
      const outcome: ActionOutcome = rest.ok
        ? await importWith(rest.value, parts.perform)
        : {kind: 'refused', message: problemLine(rest.problem)};
      return outcome.kind === 'refused'
        ? {kind: 'failed', message: `the configuration is applied, but nothing is imported: ${outcome.message}`}
        : outcome;
    },
  };
  return good(action);
}

/** The user has confirmed the plan before the rehearsal, so that confirmation accepts none of its losses. */
export async function importWith(
  rest: Action,
  perform: (part: Action) => Promise<ActionOutcome>,
): Promise<ActionOutcome> {
  if (rest.conduct !== undefined) return {kind: 'refused', message: 'the primary still lacks an extension'};
  const unconfirmed = ({isLoss, ...check}: Check): Check =>
    isLoss ? {...check, remedy: 'repeat the import, which now shows every loss before it asks'} : check;
  return perform({...rest, preflight: now => rest.preflight(now).map(unconfirmed)}).finally(rest.release);
}
