import {size} from '../../../text/size.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {distanceWords, type LagBarrier, lossWords} from '../../analysis/lag-barrier.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {Found} from '../../assessment.ts';
import {bringBack} from '../../remedies/bring-back.ts';
import {actionMove, advice, asSentence} from '../../remedies/remedy.ts';
import {nodeFacts} from '../../verdict/node-facts.ts';
import {noPrimary} from '../../writes/words.ts';

/** Reports a failover that only the monitor's limit on lag prevents. The standbys are healthy, so nothing on them needs a repair. */
export function tooFarBehind(evidence: Evidence, {group}: GroupSituation, barrier: LagBarrier): Found {
  const lost = group.nodes.find(({row}) => row?.id === barrier.lost.id);
  const promote = actionMove('finish-election', barrier.successors[0]?.name);
  const back = lost === undefined ? 'bring it back' : bringBack(lost);
  return {
    code: 'R08',
    severity: 'critical',
    node: null,
    title: `${noPrimary}${distanceWords(barrier)}, too far for a failover`,
    evidence: [
      `the monitor's limit is ${size(group.settings.promoteWalLogThreshold)} (promote_wal_log_threshold)`,
      `in a failover, ${lossWords(barrier)}`,
      ...(lost === undefined ? [] : nodeFacts(evidence, lost)),
    ],
    remedy:
      barrier.risk === undefined
        ? advice`Fail over anyway: ${promote}. Or ${back}`
        : advice`${asSentence(back)}, which loses nothing. Or fail over, which can lose acknowledged commits: ${promote}`,
  };
}
