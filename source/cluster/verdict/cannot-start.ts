import type {GroupNode} from '../analysis/group.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {RuleFinding, Verdict} from '../assessment.ts';
import {cannotStart} from '../findings/cause-table.ts';

/** A change does not end without help while it needs a node that cannot start. The verdict then names that reason, and no time. */
export function withFailedStart(
  verdict: Verdict,
  situations: readonly GroupSituation[],
  findings: readonly RuleFinding[],
): Verdict {
  if (verdict.level !== 'changing' && verdict.level !== 'down') return verdict;
  const isAside = verdict.writable === true;
  const down = situations
    .flatMap(isAside ? joiningNodes : neededNodes)
    .filter(({problem}) => problem?.kind === 'postgres-down' || problem?.kind === 'container-not-running');
  const reasons = findings.filter(({kind, code}) => cannotStart.some(each => each === (kind ?? code)));
  const [reason] = reasons;
  if (reason === undefined || !reasons.some(({node}) => down.some(({name}) => name === node))) return verdict;
  const {countdown: _countdown, resumesInSeconds: _resumes, phrases: _phrases, ...rest} = verdict;
  return {...rest, level: isAside ? 'degraded' : 'down', summary: reason.title};
}

function joiningNodes({group, change}: GroupSituation): readonly GroupNode[] {
  return group.nodes.filter(({name}) => change?.kind === 'join' && name === change.to);
}

function neededNodes({group, election, silence, change}: GroupSituation): readonly GroupNode[] {
  if (group.open.length > 0) return [];
  if (election?.candidate !== undefined) return [election.candidate];
  if (election === undefined && silence === undefined) return [];
  const old = change?.from ?? silence?.node.name;
  return group.nodes.filter(({name, row}) => name !== old && row?.replicationQuorum === true);
}
