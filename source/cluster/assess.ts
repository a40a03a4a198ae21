import {type InterruptibleComputation, resultOf} from '../scheduling/steps.ts';
import {plainText} from '../text/safe-line.ts';
import {gatherEvidence, type NodeEvidence} from './analysis/evidence.ts';
import {assessMachine} from './analysis/hosts/machines.ts';
import {positionOf, replicationLag, replicationRow, timelineOf} from './analysis/replication/lag.ts';
import {writeProof} from './analysis/replication/writable.ts';
import {assessRouter} from './analysis/routers.ts';
import {type GroupSituation, situationsOf} from './analysis/situation.ts';
import type {Assessment, Finding, NodeAssessment, Verdict, WeighedFinding} from './assessment.ts';
import {observations} from './findings/findings.ts';
import {rootCauses} from './findings/root-causes.ts';
import {unexplainedFindings} from './findings/unexplained-findings.ts';
import {withoutDamagedSource, withoutDamagedSuccessor} from './fixes/damage-fixes.ts';
import {finishFix} from './fixes/finished-fix.ts';
import {afterBasics, withoutDivergedNode, withoutGoneMachine} from './fixes/restore-node.ts';
import {typableFix} from './fixes/typable-names.ts';
import {withTypedDocker} from './fixes/typed-docker.ts';
import {loadOf} from './load/node-load.ts';
import {withSilentHosts} from './readings/timing/silent-part.ts';
import {problemOf} from './sample.ts';
import type {Snapshot} from './snapshot.ts';
import {harmFirst, weighed} from './verdict/application-verdict.ts';
import {withFailedStart} from './verdict/cannot-start.ts';
import {agreeingWith, assessMonitor, conditionOf} from './verdict/condition.ts';
import {duringUpgrade} from './verdict/during-upgrade.ts';
import {orNothingCreated} from './verdict/nothing-created.ts';
import {remarkOf} from './verdict/remark.ts';
import {verdictOf} from './verdict/verdict.ts';
import {whileUnfinished} from './verdict/while-unfinished.ts';

/** A snapshot, and its assessment at the time `now`. */
export type AssessedSnapshot = {snapshot: Snapshot; assessment: Assessment; now: number};

/**
 * Assesses a snapshot at `now`, in milliseconds of the local clock. Returns the verdict, one row for each node, and the findings, worst first. The
 * function is pure and never throws. Ages count from the time of each sample, and never compare the clocks of two machines.
 */
export function assess(snapshot: Snapshot, now: number): Assessment {
  return resultOf(assessInSteps(snapshot, now));
}

/** Does the work of `assess` in steps, so that a key press need not wait for the assessment of hundreds of nodes. */
export function* assessInSteps(snapshot: Snapshot, now: number): InterruptibleComputation<Assessment> {
  const evidence = gatherEvidence(withMonitorBehindItsHost(withSilentHosts(snapshot, now)), now);
  yield;
  const situations = situationsOf(evidence);
  yield;
  const situationOf = new Map(situations.flatMap(each => each.group.nodes.map(node => [node.name, each])));
  const nodes = byGroup(evidence.nodes, situations).map(node => assessNode(situationOf.get(node.name), node, now));
  yield;
  const found = rootCauses(weighed(evidence, situations, yield* observations(evidence, situations)));
  yield;
  const corrections = [
    withoutDivergedNode(evidence, situations),
    withoutDamagedSuccessor(situations),
    withoutDamagedSource(situations),
    afterBasics(evidence),
    withoutGoneMachine(evidence),
    typableFix(nodes, snapshot.hosts),
    withTypedDocker(snapshot.hosts),
  ];
  const findings = found.map(each =>
    written({...each, remedy: corrections.reduce((fix, correct) => correct(fix), each.remedy)}),
  );
  yield;
  const verdict = plainVerdict(withFailedStart(verdictOf(evidence, situations, findings), situations, found));
  const unexplained = unexplainedFindings(evidence, verdict, findings).map(written);
  const routers = evidence.snapshot.hosts.flatMap(host => assessRouter(host, evidence) ?? []);
  const machines = evidence.snapshot.hosts.flatMap(host => assessMachine(host, evidence));
  const assessment: Assessment = {
    verdict,
    nodes: agreeingWith(verdict, findings, nodes),
    monitor: assessMonitor(evidence),
    ...(routers.length > 0 && {routers}),
    ...(machines.length > 0 && {machines}),
    findings: [...unexplained, ...harmFirst(verdict, findings)],
  };
  return (
    duringUpgrade(snapshot, assessment) ??
    whileUnfinished(snapshot, assessment, found) ??
    orNothingCreated(snapshot, assessment, now)
  );
}

/** Sorts the nodes by group if the formation has several groups. Otherwise the nodes keep the order of the configuration. */
function byGroup(nodes: readonly NodeEvidence[], situations: readonly GroupSituation[]): readonly NodeEvidence[] {
  const last = Number.POSITIVE_INFINITY;
  return situations.length < 2
    ? nodes
    : nodes.toSorted((one, other) => (one.row?.group ?? last) - (other.row?.group ?? last) || 0);
}

/** If the monitor was never read and its host is unreachable, gives the monitor the host's error. Otherwise it would seem to be connecting. */
function withMonitorBehindItsHost(snapshot: Snapshot): Snapshot {
  const link = snapshot.hosts.find(host => host.monitor !== undefined)?.link;
  const error = problemOf(link);
  if (snapshot.monitor !== undefined || link === undefined || error === undefined) return snapshot;
  return {...snapshot, monitor: {error, at: link.at, source: link.source}};
}

function assessNode(situation: GroupSituation | undefined, evidence: NodeEvidence, now: number): NodeAssessment {
  const primary = situation?.group.primary?.name === evidence.name ? undefined : situation?.group.primary;
  const node = situation?.group.nodes.find(({name}) => name === evidence.name) ?? {
    ...evidence,
    proof: writeProof(evidence),
  };
  const lag = replicationLag(node, primary);
  const remark = situation === undefined ? undefined : remarkOf(node, situation);
  const {row, postgres} = node;
  const load = loadOf(node.host, now);
  return {
    name: node.name,
    id: row?.id ?? null,
    group: row?.group ?? null,
    primary: situation?.group.primary?.name ?? null,
    host: node.host?.name ?? null,
    address: row?.host ?? node.host?.address ?? null,
    port: row?.port ?? node.host?.node?.port ?? null,
    container: node.containerName,
    identified: node.identified,
    reportedState: row?.reportedState ?? null,
    assignedState: row?.assignedState ?? null,
    statesCurrent: node.rowCurrent,
    health: node.rowCurrent ? (row?.health ?? 'unknown') : 'unknown',
    condition: conditionOf(node, situation),
    writable: node.proof.writable,
    ...(remark === undefined ? {} : {remark}),
    timeline: timelineOf(node),
    lsn: positionOf(node, situation?.group.nodes ?? []),
    lagBytes: lag.bytes,
    lagSeconds: lag.seconds,
    lagSource: lag.source,
    lag: lag.steps,
    syncState: replicationRow(node, primary)?.syncState ?? null,
    candidatePriority: row?.candidatePriority ?? null,
    replicationQuorum: row?.replicationQuorum ?? null,
    reportAgeSeconds: node.reportAge,
    clients: (node.answersNow ? postgres?.activity?.connections : undefined) ?? null,
    work: (node.answersNow ? postgres?.work?.rates : undefined) ?? null,
    ...(load && {load}),
    ...(node.progress && {progress: node.progress}),
    ...(node.damage && {damage: node.damage}),
    ...(node.copyError !== undefined && {copyError: plainText(node.copyError)}),
    containerState: node.container?.state ?? null,
    containerStartedAt: node.container?.startedAt ?? null,
    containerRestarts: node.container?.restarts ?? null,
    error: node.problem ?? null,
  };
}

/** Turns a finding into its final text. Findings quote messages and names from servers, so control characters are replaced. */
function written({
  title,
  evidence,
  remedy,
  kind: _kind,
  hosts: _hosts,
  isGuess: _isGuess,
  resource: _resource,
  ...found
}: WeighedFinding): Finding {
  return {...found, title: plainText(title), evidence: evidence.map(plainText), ...finishFix(remedy)};
}

function plainVerdict(verdict: Verdict): Verdict {
  const {change, countdown} = verdict;
  return {
    ...verdict,
    summary: plainText(verdict.summary),
    ...(change === undefined ? {} : {change: {...change, step: plainText(change.step)}}),
    ...(countdown === undefined ? {} : {countdown: {...countdown, text: plainText(countdown.text)}}),
  };
}
