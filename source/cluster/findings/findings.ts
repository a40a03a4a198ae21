import type {Steps} from '../../scheduling/steps.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {Found, Severity} from '../assessment.ts';
import type {FindingCode} from '../codes/finding-code.ts';
import {alertFindings} from './alert-findings.ts';
import {applicationFindings} from './application/application-findings.ts';
import {backupFindings} from './backup-findings.ts';
import {diskFindings} from './hosts/disk-findings.ts';
import {hostFindings} from './hosts/host-findings.ts';
import {machineFindings} from './hosts/machine-findings.ts';
import {reachFindings} from './hosts/reach-findings.ts';
import {electionFindings} from './monitor/election-findings.ts';
import {monitorFindings} from './monitor/monitor-findings.ts';
import {noReportFindings} from './monitor/no-report-findings.ts';
import {identityFindings, wrongClusterFindings} from './nodes/identity-findings.ts';
import {nodeFindings} from './nodes/node-findings.ts';
import {withReasons} from './nodes/reason-findings.ts';
import {serverFindings} from './nodes/server-findings.ts';
import {pastFindings} from './past-findings.ts';
import {leftBehindFindings} from './replication/left-behind-findings.ts';
import {replicationFindings} from './replication/replication-findings.ts';
import {slotFindings} from './replication/slot-findings.ts';
import {openRouterFindings} from './routers/open-router-findings.ts';
import {poolSetupFindings} from './routers/pool-findings.ts';
import {routerFindings} from './routers/router-findings.ts';
import {settingsFindings} from './settings-findings.ts';
import {acuteFlawFindings, isExplainedPause, latentFlawFindings, monitorFlawFindings} from './setup/flaw-findings.ts';
import {libraryFindings} from './setup/library-findings.ts';
import {setupFindings} from './setup/setup-findings.ts';
import {standingFindings} from './standing-findings.ts';
import {withoutSymptoms} from './symptoms.ts';

const rank: Record<Severity, number> = {critical: 0, warning: 1, info: 2};

type Rule = (evidence: Evidence, situations: readonly GroupSituation[]) => readonly Found[];

/** Findings of equal severity appear in the order of these rules: replication, elections, hosts, nodes. */
const rules: readonly Rule[] = [
  ofGroups(acuteFlawFindings),
  (evidence, all) => ofGroups(replicationFindings)(evidence, all).filter(found => !isExplainedPause(found, all)),
  ofGroups(electionFindings),
  monitorFindings,
  ofNodes(diskFindings),
  ofGroups(applicationFindings),
  ofNodes(machineFindings),
  ofNodes(slotFindings),
  ofNodes(serverFindings),
  ofNodes(reachFindings),
  ofNodes(hostFindings),
  ofNodes(wrongClusterFindings),
  ofNodes(identityFindings),
  ofGroups(nodeFindings),
  routerFindings,
  openRouterFindings,
  poolSetupFindings,
  ofGroups(latentFlawFindings),
  monitorFlawFindings,
  ofGroups(libraryFindings),
  ofGroups(leftBehindFindings),
  ofGroups(pastFindings),
  ofGroups(settingsFindings),
];

/** Findings that blame a node for its silence, or pgaf's own connection to the monitor. They would mislead while the monitor refuses everybody. */
const ofSilentNodes: readonly FindingCode[] = ['R11', 'R27', 'node-silent', 'next-failover-blocks', 'monitor-unseen'];

/** Runs all rules, and returns the findings, worst first. */
export function* findingsOf(evidence: Evidence, situations: readonly GroupSituation[]): Steps<readonly Found[]> {
  const found = [...noReportFindings(evidence)];
  const misleading = found.length === 0 ? [] : ofSilentNodes;
  for (const rule of rules) {
    found.push(...rule(evidence, situations).filter(({code}) => !misleading.includes(code)));
    yield;
  }
  const hasNoIncident = found.every(({severity}) => severity === 'info');
  // If clients already reject a node's certificate, the finding about its expiry date adds nothing.
  const isNew = ({code, node}: Found) =>
    code !== 'certificate-expires' || !found.some(each => each.code === code && each.node === node);
  const standing = [
    ...withGroups(
      [...standingFindings(evidence, hasNoIncident).filter(isNew), ...setupFindings(evidence, hasNoIncident)],
      situations,
    ),
    ...backupFindings(evidence),
    ...alertFindings(evidence),
  ];
  const later = consequences(evidence);
  const place = ({severity, code, stops}: Found) =>
    rank[severity] - (stops === 'some' ? 0.25 : 0) + (later.includes(code) ? 0.5 : 0);
  return withReasons(evidence, situations, withoutSymptoms([...found, ...standing])).toSorted(
    (a, b) => place(a) - place(b),
  );
}

/** The codes of findings that result from another finding. At equal severity they come after their cause, which says what to repair. */
function consequences({snapshot, nodes, nodeOn}: Evidence): readonly FindingCode[] {
  const host = snapshot.hosts.find(each => each.monitor !== undefined);
  const isGone = host !== undefined && (nodeOn(host)?.gone ?? null) !== null;
  const isMachineGone = snapshot.hosts.some(each => (nodeOn(each)?.gone ?? null) !== null);
  const dropped = nodes.filter(({row, identified}) => row === undefined && identified);
  // A dropped node in a restart loop has another finding that says why. A dropped node that has exited has only `not-registered`.
  const hasExited = dropped.some(({container}) => container?.state === 'exited');
  const always: readonly FindingCode[] = [
    ...(['next-failover-blocks', 'lagging'] as const),
    ...(hasExited ? [] : (['not-registered'] as const)),
    ...(dropped.length > 0 ? (['single'] as const) : []),
    ...(isMachineGone ? (['not-fenced'] as const) : []),
  ];
  return isGone ? [...always, 'monitor-unseen', 'R18'] : always;
}

function ofGroups(rule: (evidence: Evidence, situation: GroupSituation) => readonly Found[]): Rule {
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
function ofGroup(finding: Found, group: number): Found {
  return {...finding, group, title: finding.node === null ? `group ${group}: ${finding.title}` : finding.title};
}

/** Assigns each finding that names a node to the group of that node, if the formation has several groups. */
function withGroups(findings: readonly Found[], situations: readonly GroupSituation[]): readonly Found[] {
  if (situations.length < 2 || findings.length === 0) return findings;
  const groupOf = new Map(situations.flatMap(({group}) => group.nodes.map(node => [node.name, group.number])));
  return findings.map(finding => {
    const group = finding.node === null ? undefined : groupOf.get(finding.node);
    return group === undefined ? finding : {...finding, group};
  });
}
