import type {Action, ActionKind, Situation} from '../actions/action.ts';
import {actionKind} from '../actions/registry.ts';
import {withTarget} from '../actions/target.ts';
import type {Finding} from '../cluster/assessment.ts';
import type {ActionMove, Move} from '../cluster/remedies/remedy.ts';
import {commandAction} from './remedy-command.ts';

/** The action that the key `!` starts, with the finding that names it, or the reason why the key starts nothing. */
export type Offer = {action: Action; finding: Finding} | {action?: never; finding?: never; reason: string};

/**
 * Finds the first action or host command in the findings that can be started now, worst finding first, such as `:container start pg_node2`.
 * Conditional moves are left out, because the user has to check their condition first.
 */
export function remedyOffer(
  situation: Situation,
  kinds: readonly ActionKind[],
  findings: readonly Finding[] = situation.assessment.findings,
): Offer {
  let refusal: string | undefined;
  for (const finding of findings) {
    for (const move of finding.moves ?? []) {
      const action = move.use === 'now' ? actionOf(move, finding, situation, kinds) : undefined;
      if (action === undefined) continue;
      const available = action.available(situation);
      if (available.available) return {action, finding};
      refusal ??= `${action.title} is not possible: ${available.reason}`;
    }
  }
  if (refusal !== undefined) return {reason: refusal};
  const isOne = findings.length === 1;
  if (findings.some(({moves = []}) => moves.some(({use}) => use === 'case'))) {
    const says = isOne ? 'the finding says' : 'the findings say';
    return {reason: `the key ! cannot choose for you: ${says} what to type in which case`};
  }
  return {reason: isOne ? 'this finding names no action of pgaf; it says what to do' : 'no finding names an action'};
}

function actionOf(
  move: Move,
  finding: Finding,
  situation: Situation,
  kinds: readonly ActionKind[],
): Action | undefined {
  return move.kind === 'command' ? commandAction(move, finding.remedy) : typedAction(move, situation, kinds);
}

function typedAction(
  {action, node, value, options}: ActionMove,
  situation: Situation,
  kinds: readonly ActionKind[],
): Action | undefined {
  const kind = kinds.find(each => each.id === action && each === actionKind(action));
  if (kind === undefined) return undefined;
  const request = withTarget(situation, kind, {
    ...(node === undefined ? {} : {node}),
    ...(value === undefined ? {} : {value: `${value}`}),
    ...(options === undefined ? {} : {options}),
  });
  return request.ok ? kind.of(request.value) : undefined;
}
