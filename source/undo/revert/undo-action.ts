import type {Action, ActionKind, Check, Situation, StepTools} from '../../actions/action.ts';
import {mayChange} from '../../actions/checks/availability.ts';
import {check} from '../../actions/checks/check.ts';
import {diskSpaceCheck} from '../../actions/checks/disk-space.ts';
import {byExitStatus} from '../../actions/run/by-exit-status.ts';
import {primaryStep, type StartCommand} from '../../backup/primary-step.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';

/** One way to bring data back. */
export type UndoRequest = {
  title: string;
  /** For the audit log. */
  value: string;
  /** The database in which psql starts. */
  database: string;
  stepTitle: string;
  meaning: readonly string[];
  /** How much it writes on each node, at most. */
  bytes: number;
  /** What the temporary tables on the primary take besides. */
  temporaryBytes?: number;
  /** It overwrites or deletes so much that `y` does not confirm it. */
  needsName?: boolean;
  /** Why it cannot run, and what to do. */
  obstacle: {fault: string; remedy: string} | undefined;
  work(tools: StepTools, start: StartCommand): Promise<Outcome<{isComplete: boolean; message: string}>>;
};

/** The action is done only if its work has compared the result, and found no difference. */
export function undoAction(order: UndoRequest): Action {
  let result = {isComplete: false, message: ''};
  const kind: ActionKind = {
    id: 'undo',
    usage: 'undo',
    title: 'Undo',
    help: 'restore what a DROP or a DELETE destroyed',
    tier: 'reversible',
    of: () => action,
  };
  const action: Action = {
    kind,
    request: {value: order.value},
    title: order.title,
    tier: 'reversible',
    available: mayChange,
    preflight: situation => checksOf(situation, order),
    plan: situation => ({
      meaning: order.meaning,
      steps: [
        primaryStep(situation, {title: order.stepTitle, database: order.database}, async (tools, start) => {
          const ended = await order.work(tools, start);
          if (!ended.ok) return ended;
          result = ended.value;
          return good(undefined);
        }),
      ],
      confirmation: situation.snapshot.cluster.name,
      needsName: order.needsName === true,
      usualSeconds: 10,
      budgetSeconds: Number.POSITIVE_INFINITY,
      isStepwise: true,
    }),
    verify(_before, _now, steps) {
      const progress = byExitStatus(steps);
      return progress.state === 'done'
        ? {state: result.isComplete ? 'done' : 'unchanged', message: result.message}
        : progress;
    },
    identity: () => '',
  };
  return action;
}

function checksOf(situation: Situation, {obstacle, bytes, temporaryBytes = 0}: UndoRequest): readonly Check[] {
  // The accident itself may be why the application cannot write.
  const primary = situation.assessment.nodes.find(({writable}) => writable !== false);
  const {summary} = situation.assessment.verdict;
  return [
    check('writable', primary !== undefined, 'the primary accepts writes', summary, {
      fault: `nobody can write: ${summary}`,
    }),
    {
      ...check(
        'name-free',
        obstacle === undefined,
        'nothing blocks the undo',
        obstacle?.fault ?? '',
        obstacle ?? {fault: ''},
      ),
      absolute: true,
    },
    diskSpaceCheck(situation, 'the undo', bytes, temporaryBytes),
  ];
}
