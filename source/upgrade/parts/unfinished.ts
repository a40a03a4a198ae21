import type {ActionOutcome} from '../../actions/action.ts';
import {resumes} from '../../actions/run/why-ended.ts';
import type {Site} from './site.ts';

/** Leaves out the usual advice of a failed action. It does not hold in an upgrade, whose containers must not be started one by one. */
export function withoutAdvice(message: string): string {
  return message
    .replaceAll(/\. (?:Nobody can write now: |Look at the nodes in the table ).*/g, '')
    .replaceAll(`; ${resumes}`, '')
    .replace('; nothing was changed', '');
}

/** Says what to type after a part has stopped halfway. It offers no way back, which would lose commits, while the application writes. */
export function unlessDone({work}: Site, outcome: ActionOutcome): ActionOutcome {
  if (outcome.kind === 'done') return outcome;
  const state = work.situation().assessment.verdict.writable === true ? 'writes work' : 'writes may be stopped';
  return {
    kind: 'failed',
    message: `${withoutAdvice(outcome.message)}\nThe upgrade has not ended, and ${state}. Type \`pgaf upgrade\` to continue, also if a VM is lost.`,
  };
}
