import type {Situation} from '../../actions/action.ts';
import type {ActionRun} from '../../actions/run/action-run.ts';
import type {HostInspection} from '../../bootstrap/apply/inspect-hosts.ts';
import {hostsOf} from '../../bootstrap/files/desired-cluster.ts';
import {inOrder} from '../../bootstrap/plan/plan-sentences.ts';
import {
  bootstrapPlanLines,
  checkMatrix,
  passedOnHosts,
  shortPlanLines,
  unknownPlan,
  workLine,
  wrongLines,
} from '../../bootstrap/plan/plan-text.ts';
import {wrapAfter} from '../../terminal/width.ts';
import {detailedPlanLines, planLines} from '../act/action-text.ts';

/** A plan with the actions that run before and after it. */
type PlanSummary = Pick<HostInspection, 'cluster' | 'checks' | 'plan'> & {
  forgetting: ActionRun | undefined;
  changes: readonly ActionRun[];
  closing: readonly string[];
};

/** What a bootstrap prints before its question: what will happen, the warnings, and then the proof. The caller prints failed checks at the end. */
export function bootstrapLines(
  {cluster, checks, plan, forgetting, changes, closing}: PlanSummary,
  situation: Situation,
  hasDetails: boolean,
  columns: number | undefined,
): readonly string[] {
  const hosts = inOrder(hostsOf(cluster));
  const linesOf = (run: ActionRun) => (hasDetails ? detailedPlanLines : planLines)(run, situation);
  const before = forgetting === undefined ? [] : linesOf(forgetting);
  // Harmless changes share one paragraph, so that the plan of a new cluster fits into 24 rows.
  const isBrief = (run: ActionRun) => !hasDetails && run.action.tier === 'reversible' && run.checks.length === 0;
  const after = [
    ...changes.filter(run => !isBrief(run)).map(linesOf),
    [...changes.filter(isBrief).flatMap(run => run.plan.meaning), ...closing],
  ];
  const warnings = wrongLines(checks.filter(({result}) => result === 'warn'));
  const unknown = unknownPlan(checks);
  if (unknown !== undefined) return withGaps([hasDetails ? checkMatrix(checks, hosts) : [], [unknown], warnings]);
  if (hasDetails)
    return withGaps([[...checkMatrix(checks, hosts), ...warnings], before, bootstrapPlanLines(plan), ...after]);
  const [passed, work] = [passedOnHosts(checks), workLine(plan)];
  const proof = [
    ...(passed === undefined ? [] : [`✔ ${passed} on the hosts`]),
    ...(work === undefined ? [] : [`$ ${work}`]),
    '--details shows every check, file and command.',
  ];
  return withGaps([
    before,
    shortPlanLines(plan, hosts).flatMap(line => wrapStep(line, columns)),
    ...after,
    [...warnings, ...proof],
  ]);
}

function withGaps(parts: readonly (readonly string[])[]): readonly string[] {
  return parts.filter(part => part.length > 0).flatMap((part, index) => (index === 0 ? part : ['', ...part]));
}

/** Breaks a numbered step between its words. Other lines stay whole, because they have commands to copy. */
function wrapStep(line: string, columns: number | undefined): readonly string[] {
  const [number] = /^ *\d+\. /.exec(line) ?? [];
  if (number === undefined || columns === undefined) return [line];
  return wrapAfter(number, line.slice(number.length), columns);
}
