import type {Evidence} from '../../analysis/evidence.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {problemOf} from '../../sample.ts';
import {requiredParameters} from '../../setup/compared-parameters.ts';
import type {SetupFlaw} from '../../setup/flaw.ts';
import {flawTitle, monitorFlaws} from '../../setup/flaws.ts';

/** Reports the first flaw in the setup of each node. The next flaw gets the finding once the first one is repaired. */
export function flawFindings(_evidence: Evidence, {group, flaws, blocked}: GroupSituation): readonly RuleFinding[] {
  const hasStopped = blocked !== undefined || group.primary?.proof.writable !== true;
  return [...Map.groupBy(flaws, ({name}) => name)].flatMap(([name, own]): readonly RuleFinding[] => {
    const [flaw] = own;
    const node = group.nodes.find(each => each.name === name);
    if (flaw === undefined || node === undefined) return [];
    const isDown =
      node.row?.assignedState !== 'maintenance' &&
      (problemOf(node.host?.postgres)?.kind === 'postgres-down' || node.container?.state === 'restarting');
    const isCutOff = node.postgres?.receiverStatus !== 'streaming';
    const isAcute = flaw.kind === 'paused' || (flaw.kind === 'start' && isDown) || (flaw.kind === 'login' && isCutOff);
    const isPausedByIt =
      node.postgres?.replayPaused === true && own.some(({parameter = ''}) => requiredParameters.includes(parameter));
    return [
      {
        ...findingOf(flaw, own, isDown),
        ...(isAcute && {kind: 'acute-flaw', severity: hasStopped ? 'critical' : 'warning'}),
        ...(isPausedByIt && {kind: 'low-parameter'}),
      },
    ];
  });
}

export function monitorFlawFindings(evidence: Evidence): readonly RuleFinding[] {
  const flaws = monitorFlaws(evidence);
  return flaws.slice(0, 1).map(flaw => ({...findingOf(flaw, flaws, false), node: null}));
}

function findingOf(flaw: SetupFlaw, all: readonly SetupFlaw[], isDown: boolean): RuleFinding {
  const others = all.slice(1, 4).map(({cause}) => `also: ${cause}`);
  return {
    code: flaw.code,
    severity: 'warning',
    node: flaw.name,
    title: flawTitle(flaw, isDown),
    evidence: [...flaw.evidence, ...others],
    remedy: flaw.remedy,
    ...(flaw.locksOut && {kind: flaw.locksOut === 'router' ? 'router-lockout' : 'login-lockout'}),
  };
}
