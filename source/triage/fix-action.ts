import type {Action, ActionKind, Situation} from '../actions/action.ts';
import {checkSentence} from '../actions/checks/check.ts';
import {actionKind} from '../actions/registry.ts';
import {withTarget} from '../actions/target.ts';
import type {Finding} from '../cluster/assessment.ts';
import type {ActionFixStep, FixStep} from '../cluster/fixes/fix.ts';
import {changeForms} from '../cluster/fixes/fix.ts';
import {commandAction} from './fix-command.ts';

/** The action that the key `!` starts, with the finding that names it, or the reason why the key starts nothing. */
export type FixOffer =
  | {action: Action; finding: Finding; move: FixStep; command?: never}
  /** `command` has the words of a command that looks at the hosts before it has an action. */
  | {action?: never; finding: Finding; move: FixStep; command: readonly string[]; reason: string}
  | {action?: never; finding?: never; move?: never; command?: never; reason: string};

/**
 * Finds the first action or host command in the findings that can be started now, worst finding first, such as `:container start pg_node2`.
 * A conditional move is left out, unless it is the only command of the first finding: nobody should have to copy that from the screen.
 */
export function fixOffer(
  situation: Situation,
  kinds: readonly ActionKind[],
  findings: readonly Finding[] = situation.assessment.findings,
): FixOffer {
  let refusal: string | undefined;
  for (const finding of findings) {
    for (const move of finding.moves ?? []) {
      if (move.kind === 'action' && move.action in changeForms) {
        const command = commandOf(move);
        return {finding, move, command, reason: `this needs your decision: type pgaf ${command.join(' ')}`};
      }
      const action = isOffered(move, finding === findings[0] ? finding : undefined)
        ? actionOf(move, finding, situation, kinds)
        : undefined;
      if (action === undefined) continue;
      const available = action.available(situation);
      if (available.available) return {action, finding, move};
      refusal ??= `${action.title} is not possible: ${available.reason}`;
    }
  }
  if (refusal !== undefined) return {reason: refusal};
  const isOne = findings.length === 1;
  if (findings.some(({moves = []}) => moves.some(({use}) => use === 'case'))) {
    const says = isOne ? 'the finding says' : 'the findings say';
    return {reason: `pgaf cannot choose for you: ${says} what to type in which case`};
  }
  return {reason: isOne ? 'this finding names no action of pgaf; it says what to do' : 'no finding names an action'};
}

/** Why the checks of an offered action would refuse it now. No screen promises such a fix. */
export function refusalOf({action}: FixOffer, situation: Situation): string | undefined {
  const failed = action?.preflight(situation).find(({result}) => result === 'fail');
  return failed && checkSentence(failed);
}

/** That a VM is off is a statement which only the user can make. */
function commandOf({action, node, options = [], at}: ActionFixStep): readonly string[] {
  const flags = options.filter(option => option !== 'vm-is-off').map(option => `--${option}`);
  return [action, node ?? [], flags, at === undefined ? [] : ['--at', at]].flat();
}

/** The command of an offer that only continues what somebody has begun. `pgaf repair` may run it. */
export function continuationOf({finding, move, command}: FixOffer): ActionFixStep | undefined {
  const isContinued = finding?.code === 'unfinished-work' && command !== undefined;
  return isContinued && move?.kind === 'action' && move.use === 'now' ? move : undefined;
}

function isOffered(move: FixStep, first: Finding | undefined): boolean {
  const [next, ...later] = first?.moves?.filter(({use}) => use !== 'look') ?? [];
  return move.use === 'now' || (move === next && move.kind === 'command' && later.every(({kind}) => kind === 'action'));
}

function actionOf(
  move: FixStep,
  finding: Finding,
  situation: Situation,
  kinds: readonly ActionKind[],
): Action | undefined {
  return move.kind === 'command' ? commandAction(move, finding) : typedAction(move, situation, kinds);
}

function typedAction(
  {action, node, value, options}: ActionFixStep,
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
