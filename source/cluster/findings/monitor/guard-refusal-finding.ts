import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {silentAfterSeconds} from '../../analysis/failover/countdown.ts';
import {inMaintenance} from '../../analysis/failover/election.ts';
import {formatOnlyCopy, type GuardRefusal} from '../../analysis/failover/guard-refusal.ts';
import {type GroupNode, isReporting} from '../../analysis/group.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, asSentence, type Fix, fixAction} from '../../fixes/fix.ts';
import {fixToRestoreAll} from '../../fixes/restore-node.ts';
import {nodeFacts} from '../../verdict/node-facts.ts';
import {noPrimary} from '../../writes/writes-text.ts';

/** Reports a failover that the election guard keeps refusing. The standbys are healthy, so nothing on them needs a repair. */
export function refusedPromotion(evidence: Evidence, {group}: GroupSituation, refusal: GuardRefusal): RuleFinding {
  const awaited = group.nodes.find(({row}) => row?.id === refusal.awaited.id);
  const late = refusal.standbys.filter(({reportAgeSeconds}) => reportAgeSeconds > silentAfterSeconds);
  const back = advice`${awaited === undefined ? 'Bring it back' : wayBack(evidence, awaited)}, which loses nothing`;
  const [next] = refusal.successors;
  return {
    code: 'R08',
    severity: 'critical',
    node: null,
    title: `${noPrimary}${formatOnlyCopy(refusal)}`,
    evidence: [
      `the election guard allows ${refusal.words}`,
      ...(awaited === undefined ? [] : nodeFacts(evidence, awaited)),
      ...(late.length === 0
        ? []
        : [`the guard rolls back the reports of ${fewNames(late.map(({name}) => name))}, so they only look old`]),
    ],
    remedy:
      next === undefined
        ? back
        : advice`${back}. Or fail over, which loses the commits that only ${refusal.awaited.name} has: ${fixAction('finish-election', next.name)}`,
  };
}

function wayBack(evidence: Evidence, node: GroupNode): Fix {
  if (!inMaintenance(node))
    return isReporting(node) ? `Wait until ${node.name} takes part` : asSentence(fixToRestoreAll(evidence, [node]));
  const end = fixAction('maintenance-off', node.name);
  return isReporting(node)
    ? advice`End its maintenance with ${end}`
    : advice`${asSentence(fixToRestoreAll(evidence, [node]))}, and end its maintenance`;
}
