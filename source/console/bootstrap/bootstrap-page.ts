import type {Inspection} from '../../bootstrap/apply/run.ts';
import type {HostCheck} from '../../bootstrap/checks/host-check.ts';
import {isOwn} from '../../bootstrap/files/compose-project.ts';
import {type DesiredCluster, hostsOf} from '../../bootstrap/files/desired-cluster.ts';
import {inOrder, laterSentences, planSentences} from '../../bootstrap/plan/plan-sentences.ts';
import {
  bootstrapPlanLines,
  checkLines,
  doubtsOf,
  nothingToDo,
  passedOnHosts,
  refusedLine,
  workLine,
} from '../../bootstrap/plan/plan-text.ts';
import type {HostSurvey} from '../../bootstrap/survey/host/facts.ts';
import {fewNames} from '../../text/words.ts';
import type {BootstrapPage} from './bootstrap-state.ts';

/** Builds the page that the user reads before confirming a bootstrap: the checks and the plan. */
export function bootstrapPage({cluster, surveys, checks, plan}: Inspection): BootstrapPage {
  const hosts = inOrder(hostsOf(cluster));
  const refusal = refusalIn(cluster, surveys, checks) ?? (plan.steps.length === 0 ? nothingToDo(plan) : undefined);
  return {
    doubts: doubtsOf(checks),
    passed: passedOnHosts(checks),
    work: workLine(plan),
    sentences: planSentences(plan, hosts),
    later: laterSentences(plan),
    details: [
      ...checkLines(checks, hosts),
      '',
      ...bootstrapPlanLines(plan),
      ...(refusal === undefined ? [] : ['', refusal]),
    ],
    refusal,
  };
}

function refusalIn(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  checks: readonly HostCheck[],
): string | undefined {
  const foreign = surveys.flatMap(({host, containers}) =>
    [...containers].flatMap(([name, found]) => (isOwn(cluster, found) ? [] : [`${name} on ${host}`])),
  );
  if (foreign.length > 0) return `pgaf did not create ${fewNames(foreign)}: B changes nothing here.`;
  return checks.some(({result}) => result === 'fail') ? refusedLine(checks) : undefined;
}
