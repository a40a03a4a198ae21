import type {InterruptibleComputation} from '../../scheduling/steps.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {RuleFinding} from '../assessment.ts';
import {withConsumer} from '../causes/top-consumer.ts';
import {alertFindings} from './alert-findings.ts';
import {applicationFindings} from './application/application-findings.ts';
import {policyFindings} from './application/policy-findings.ts';
import {slowdownFindings} from './application/slowdown-findings.ts';
import {backupFindings} from './backup-findings.ts';
import {damageFindings} from './damage-findings.ts';
import {absenceFindings} from './hosts/absence-findings.ts';
import {diskFindings} from './hosts/disk-findings.ts';
import {hostFindings} from './hosts/host-findings.ts';
import {machineFindings} from './hosts/machine-findings.ts';
import {closedPortFindings, networkFindings} from './hosts/network-findings.ts';
import {readOnlyDiskFindings} from './hosts/read-only-disk-findings.ts';
import {routeFindings} from './hosts/route-findings.ts';
import {slowHostFindings} from './hosts/slow-host-findings.ts';
import {unreachableFindings} from './hosts/unreachable-findings.ts';
import {latentRiskFindings} from './latent-risk-findings.ts';
import {electionFindings} from './monitor/election-findings.ts';
import {guardFindings} from './monitor/guard-findings.ts';
import {monitorFindings} from './monitor/monitor-findings.ts';
import {noReportFindings} from './monitor/no-report-findings.ts';
import {placementFindings} from './monitor/placement-findings.ts';
import {identityFindings, wrongClusterFindings} from './nodes/identity-findings.ts';
import {nodeFindings} from './nodes/node-findings.ts';
import {ownerFindings} from './nodes/owner-findings.ts';
import {progressFindings} from './nodes/progress-findings.ts';
import {reasonFindings} from './nodes/reason-findings.ts';
import {serverFindings} from './nodes/server-findings.ts';
import {recentTroubleFindings} from './recent-trouble-findings.ts';
import {commitLossFindings} from './replication/commit-loss-findings.ts';
import {leftBehindFindings} from './replication/left-behind-findings.ts';
import {replicationFindings} from './replication/replication-findings.ts';
import {slotFindings} from './replication/slot-findings.ts';
import {openRouterFindings} from './routers/open-router-findings.ts';
import {poolSetupFindings} from './routers/pool-findings.ts';
import {routerClientFindings} from './routers/router-client-findings.ts';
import {routerFindings} from './routers/router-findings.ts';
import {settingsFindings} from './settings-findings.ts';
import {flawFindings, monitorFlawFindings} from './setup/flaw-findings.ts';
import {libraryFindings} from './setup/library-findings.ts';
import {setupFindings} from './setup/setup-findings.ts';
import {upgradeFindings} from './upgrade-findings.ts';
import {watcherFindings} from './watcher-findings.ts';
import {workFindings} from './work-findings.ts';

type Rule = (evidence: Evidence, situations: readonly GroupSituation[]) => readonly RuleFinding[];

/** A rule reports what it sees, and knows no other finding. `rootCauses` decides which of them are shown, so this order means nothing. */
const rules: readonly Rule[] = [
  ofGroups(applicationFindings),
  ofGroups(commitLossFindings),
  ofGroups(electionFindings),
  ofGroups(flawFindings),
  ofGroups(leftBehindFindings),
  ofGroups(libraryFindings),
  ofGroups(networkFindings),
  ofGroups(nodeFindings),
  ofGroups(recentTroubleFindings),
  ofGroups(placementFindings),
  ofGroups(policyFindings),
  ofGroups(replicationFindings),
  ofGroups(settingsFindings),
  ofGroups(slowdownFindings),
  ofNodes(absenceFindings),
  ofNodes(damageFindings),
  ofNodes(diskFindings),
  ofNodes(hostFindings),
  ofNodes(identityFindings),
  ofNodes(slowHostFindings),
  ofNodes(machineFindings),
  ofNodes(ownerFindings),
  ofNodes(progressFindings),
  ofNodes(unreachableFindings),
  ofNodes(readOnlyDiskFindings),
  ofNodes(reasonFindings),
  ofNodes(routeFindings),
  ofNodes(serverFindings),
  ofNodes(setupFindings),
  ofNodes(slotFindings),
  ofNodes(latentRiskFindings),
  ofNodes(wrongClusterFindings),
  alertFindings,
  backupFindings,
  closedPortFindings,
  guardFindings,
  monitorFindings,
  monitorFlawFindings,
  noReportFindings,
  openRouterFindings,
  poolSetupFindings,
  routerClientFindings,
  routerFindings,
  upgradeFindings,
  watcherFindings,
  workFindings,
];

/** Runs all rules, and returns what they see. */
export function* observations(
  evidence: Evidence,
  situations: readonly GroupSituation[],
): InterruptibleComputation<readonly RuleFinding[]> {
  const hostsOf = new Map<string | null, readonly string[]>(
    evidence.nodes.map(({name, host}) => [name, host === undefined ? [] : [host.name]]),
  );
  const found: RuleFinding[] = [];
  for (const rule of rules) {
    found.push(
      ...rule(evidence, situations).map(each => withConsumer(evidence, {hosts: hostsOf.get(each.node) ?? [], ...each})),
    );
    yield;
  }
  return found;
}

function ofGroups(rule: (evidence: Evidence, situation: GroupSituation) => readonly RuleFinding[]): Rule {
  return (evidence, situations) =>
    situations.flatMap(situation => {
      const found = rule(evidence, situation);
      return situations.length > 1 ? found.map(finding => ofGroup(finding, situation.group.number)) : found;
    });
}

function ofNodes(rule: Rule): Rule {
  return (evidence, situations) => withGroups(rule(evidence, situations), situations);
}

/** Assigns a finding to a group. If the finding names no node, its title gets the number of the group. */
function ofGroup(finding: RuleFinding, group: number): RuleFinding {
  return {...finding, group, title: finding.node === null ? `group ${group}: ${finding.title}` : finding.title};
}

/** Assigns each finding that names a node to the group of that node, if the formation has several groups. */
function withGroups(findings: readonly RuleFinding[], situations: readonly GroupSituation[]): readonly RuleFinding[] {
  if (situations.length < 2 || findings.length === 0) return findings;
  const groupOf = new Map(situations.flatMap(({group}) => group.nodes.map(node => [node.name, group.number])));
  return findings.map(finding => {
    const group = finding.node === null ? undefined : groupOf.get(finding.node);
    return group === undefined ? finding : {...finding, group};
  });
}
