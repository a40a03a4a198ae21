import type {Action, Situation} from '../actions/action.ts';
import type {Finding} from '../cluster/assessment.ts';

/** How long a symptom may outlast its fix. A slowdown ends only when it has left the samples of the last 20 s. */
const effectSeconds = 45;

/** The same action, but done only when the finding that it repairs is gone, and writes work if they had stopped. */
export function verifiedRepair(action: Action, finding: Finding): Action {
  const isFirstStep = finding.moves?.some(
    move => move.kind === 'action' && move.isFirstStep && move.action === action.kind.id,
  );
  return {
    ...action,
    plan(situation) {
      const plan = action.plan(situation);
      return {...plan, budgetSeconds: plan.budgetSeconds + effectSeconds};
    },
    verify(before, now, steps) {
      const progress = action.verify(before, now, steps);
      if (progress.state === 'done' && isFirstStep === true)
        return {
          ...progress,
          message: `${progress.message}\nThat was one step of the repair. For the next: pgaf repair`,
        };
      const symptom = progress.state === 'done' && !progress.endsWrites ? symptomOf(finding, before, now) : undefined;
      if (progress.state !== 'done' || symptom === undefined) return progress;
      const message = `the fix has run, but the incident continues: ${symptom}`;
      return now.assessment.verdict.level === 'changing'
        ? {state: 'pending', waitingFor: 'the symptom to end'}
        : {state: 'unchanged', message, provenAfterMs: effectSeconds * 1000};
    },
  };
}

function symptomOf({code, node}: Finding, before: Situation, {assessment}: Situation): string | undefined {
  const lasting = assessment.findings.find(
    each => each.code === code && each.node === node && each.severity !== 'info',
  );
  const wasOut = before.assessment.verdict.writable !== true;
  return lasting?.title ?? (wasOut && assessment.verdict.writable !== true ? assessment.verdict.summary : undefined);
}
