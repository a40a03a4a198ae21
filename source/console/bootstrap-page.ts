import type {Found} from '../bootstrap/apply/run.ts';
import {type HostCheck, passed} from '../bootstrap/checks/host-check.ts';
import {isOwn} from '../bootstrap/files/compose-project.ts';
import {type DesiredCluster, hostsOf} from '../bootstrap/files/desired-cluster.ts';
import {checkLines, nothingToDo, planLines} from '../bootstrap/plan/plan-text.ts';
import type {HostSurvey} from '../bootstrap/survey/facts.ts';
import {fewNames} from '../cluster/few-names.ts';
import {inOrder, laterSentences, planSentences} from './bootstrap-sentences.ts';
import type {BootstrapPage} from './bootstrap-state.ts';

/** What `pgaf bootstrap` has found and would do, for a person who has to decide. */
export function bootstrapPage({cluster, surveys, checks, plan}: Found): BootstrapPage {
  const hosts = inOrder(hostsOf(cluster));
  const refusal = refusalIn(cluster, surveys, checks) ?? (plan.steps.length === 0 ? nothingToDo(plan) : undefined);
  const rows = 1 + titlesOf(checks).length;
  const all = checkLines(checks, hosts);
  return {
    matrix: {full: all.slice(0, rows), short: shortMatrix(checks, hosts)},
    wrong: all.slice(rows),
    sentences: planSentences(plan),
    later: laterSentences(plan),
    details: [...all, '', ...planLines(plan), ...(refusal === undefined ? [] : ['', refusal])],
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
  const failed = checks.filter(({result}) => result === 'fail').length;
  if (failed === 0) return undefined;
  return `Refused: ${failed === 1 ? 'one check' : `${failed} checks`} failed. Nothing was changed.`;
}

/** Checks that passed on every host share one row. */
function shortMatrix(checks: readonly HostCheck[], hosts: readonly string[]): readonly string[] {
  const isWrong = (title: string) => checks.some(check => check.title === title && check.result !== 'pass');
  const wrong = titlesOf(checks).filter(isWrong);
  const others = titlesOf(checks).length - wrong.length;
  const title = `${others} ${wrong.length === 0 ? '' : 'other '}checks passed`;
  const rows = [
    ...checks.filter(check => wrong.includes(check.title)),
    ...(others === 0 ? [] : hosts.map(host => passed(host, 'others', title, ''))),
  ];
  return checkLines(rows, hosts).slice(0, 1 + titlesOf(rows).length);
}

function titlesOf(checks: readonly HostCheck[]): readonly string[] {
  return [...new Set(checks.map(({title}) => title))];
}
