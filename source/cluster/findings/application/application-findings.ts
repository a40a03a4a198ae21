import type {Evidence} from '../../analysis/evidence.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {NodeClients} from '../../application/node-clients.ts';
import {inPresentRole, type RoleRunner} from '../../application/since-role-change.ts';
import {standbyRefusalFindings, withRefusalsOf} from '../../application/standby-refusals.ts';
import type {RuleFinding} from '../../assessment.ts';
import {experienceOf} from '../../verdict/experience.ts';
import {commitsOf} from '../../writes/commits.ts';
import {loginAttemptFindings, probeFindings, withoutOwnRefusal} from './attempt-findings.ts';
import {certificateFindings} from './certificate-findings.ts';
import {connectFindings} from './connect-findings.ts';
import {connectionFindings} from './connection-findings.ts';
import {crashFindings} from './crash-findings.ts';
import {errorFindings} from './error-findings.ts';
import {lockFindings} from './lock-findings.ts';
import {loginFindings} from './login-findings.ts';
import {outcomeFindings} from './outcome-findings.ts';
import {readOnlyFindings} from './read-only-findings.ts';
import {sequenceFindings} from './sequence-findings.ts';
import {slowWriteFindings} from './slow-write-findings.ts';
import {pauseFindings, rollbackFindings} from './traffic-findings.ts';
import {wraparoundFindings} from './wraparound-findings.ts';

/** Reports problems that keep the application from writing, now or soon, although every machine runs. */
export function applicationFindings(evidence: Evidence, situation: GroupSituation): readonly RuleFinding[] {
  const {nodes, primary} = situation.group;
  const all = nodes.map(node => inPresentRole(evidence, node, node === primary));
  const serving = all.find(({node}) => node === primary && node.postgres?.inRecovery !== true);
  const standbys = all.filter(each => each !== serving);
  return all.flatMap(served => [
    ...(served === serving
      ? ofPrimary(evidence, situation, served, standbys)
      : [...connectionFindings(served, false), ...errorFindings(evidence, served, situation)]),
    ...crashFindings(served, evidence.now),
  ]);
}

function ofPrimary(
  evidence: Evidence,
  situation: GroupSituation,
  served: RoleRunner,
  standbys: readonly NodeClients[],
): readonly RuleFinding[] {
  const {group} = situation;
  const atLogin = [
    ...connectionFindings(served, true),
    ...certificateFindings(served, evidence.now),
    ...loginFindings(withRefusalsOf(standbys, withoutOwnRefusal(served))),
    ...standbys.flatMap(standby => standbyRefusalFindings(standby, served, evidence.now)),
  ];
  const commits = commitsOf(evidence, group);
  const seen = experienceOf(evidence, group);
  // An attempt or a pause says something about the application only if the primary accepts writes.
  const ofAttempts =
    group.primary?.proof.writable === true
      ? [
          ...loginAttemptFindings(evidence, served),
          ...probeFindings(evidence, served),
          ...connectFindings(evidence, served, commits),
          ...outcomeFindings(served, standbys, seen, evidence),
          ...rollbackFindings(served, commits),
          ...pauseFindings(evidence, served, seen),
        ]
      : [];
  return [
    ...wraparoundFindings(served),
    ...lockFindings(served),
    ...slowWriteFindings(served, situation, commits.backlog, seen),
    ...readOnlyFindings(served),
    ...atLogin,
    ...sequenceFindings(served, group.nodes, evidence.now),
    ...errorFindings(evidence, served, situation, commits),
    ...ofAttempts,
  ];
}
