import type {Evidence} from '../../analysis/evidence.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {Found} from '../../assessment.ts';
import {problemOf} from '../../sample.ts';
import {requiredParameters} from '../../setup/compared-parameters.ts';
import type {Flaw} from '../../setup/flaw.ts';
import {flawTitle, monitorFlaws} from '../../setup/flaws.ts';

/** Reports the setup flaws that keep a node down or disconnected now. They are the cause of the node's other findings. */
export function acuteFlawFindings(_evidence: Evidence, situation: GroupSituation): readonly Found[] {
  const {group, blocked} = situation;
  const hasStopped = blocked !== undefined || group.primary?.proof.writable !== true;
  return findingsOf(situation, true).map(found => ({...found, severity: hasStopped ? 'critical' : 'warning'}));
}

/** Whether a too low parameter explains a paused replay. PostgreSQL has then paused itself, and would stop if somebody resumed the replay. */
export function isExplainedPause({code, node}: Found, situations: readonly GroupSituation[]): boolean {
  const explains = ({name, parameter = ''}: Flaw) => name === node && requiredParameters.includes(parameter);
  return code === 'replay-paused' && situations.some(({flaws}) => flaws.some(explains));
}

/** Faults of the setup that will do harm only at the next restart or failover. */
export function latentFlawFindings(_evidence: Evidence, situation: GroupSituation): readonly Found[] {
  return findingsOf(situation, false);
}

export function monitorFlawFindings(evidence: Evidence): readonly Found[] {
  const flaws = monitorFlaws(evidence);
  return flaws.slice(0, 1).map(flaw => ({...findingOf(flaw, flaws, false), node: null}));
}

/** One finding for each node, about its first flaw. The next flaw gets the finding once the first one is repaired. */
function findingsOf({group, flaws}: GroupSituation, acute: boolean): readonly Found[] {
  return [...Map.groupBy(flaws, ({name}) => name)].flatMap(([name, own]) => {
    const [flaw] = own;
    const node = group.nodes.find(each => each.name === name);
    if (flaw === undefined || node === undefined) return [];
    const isDown =
      node.row?.assignedState !== 'maintenance' &&
      (problemOf(node.host?.postgres)?.kind === 'postgres-down' || node.container?.state === 'restarting');
    const isCutOff = node.postgres?.receiverStatus !== 'streaming';
    const isAcute = flaw.kind === 'paused' || (flaw.kind === 'start' && isDown) || (flaw.kind === 'login' && isCutOff);
    return isAcute === acute ? [findingOf(flaw, own, isDown)] : [];
  });
}

function findingOf(flaw: Flaw, all: readonly Flaw[], isDown: boolean): Found {
  const others = all.slice(1, 4).map(({cause}) => `also: ${cause}`);
  return {
    code: flaw.code,
    severity: 'warning',
    node: flaw.name,
    title: flawTitle(flaw, isDown),
    evidence: [...flaw.evidence, ...others],
    remedy: flaw.remedy,
  };
}
