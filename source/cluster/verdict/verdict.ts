import {duration} from '../../text/duration.ts';
import {fewNames} from '../../text/words.ts';
import type {Evidence} from '../analysis/evidence.ts';
import {formatChange, formatChangeTime} from '../analysis/failover/change.ts';
import {formatFailover, formatResume, secondsOfWaiting} from '../analysis/failover/countdown.ts';
import type {GroupNode} from '../analysis/group.ts';
import {type BlindSpots, blindSpotsOf} from '../analysis/hosts/blind-spots.ts';
import {isUnread, staleReportSeconds} from '../analysis/replication/writable.ts';
import {type BlockedCommits, formatWaiting, type GroupSituation} from '../analysis/situation.ts';
import type {Finding, Level, Verdict} from '../assessment.ts';
import {type CommitActivity, commitsOf, formatCommits} from '../writes/commits.ts';
import {cannotCommit, secondsUntilWrites} from '../writes/write-forecast.ts';
import {noPrimary} from '../writes/writes-text.ts';
import {forApplication} from './application-verdict.ts';
import {formatCause, formatFatalLoss, formatMachineLoss} from './fatal-loss.ts';
import {verdictOfEmptyMonitor, verdictWithoutMonitor} from './nodes-verdict.ts';

/** The levels of a verdict, the worst first. */
export const worseFirst: readonly Level[] = ['down', 'blocked', 'unknown', 'changing', 'degraded', 'healthy'];

/** Decides whether the application can write, how many more nodes can fail, and what is happening. The worst group decides for the formation. */
export function verdictOf(
  evidence: Evidence,
  situations: readonly GroupSituation[],
  findings: readonly Finding[],
): Verdict {
  const split = situations.find(situation => situation.group.open.length > 1);
  if (split !== undefined) return splitVerdict(split);
  if (evidence.monitor?.current !== true)
    return forApplication(verdictWithoutMonitor(evidence, situations[0]), findings);
  if (evidence.monitor.reading.nodes.length === 0) return verdictOfEmptyMonitor(evidence, situations[0]);
  const populated = situations.filter(situation => situation.group.nodes.length > 0);
  const [first, ...others] = populated;
  if (first === undefined) return verdictWithoutMonitor(evidence, undefined);
  return others.length === 0
    ? withCommits(
        groupVerdict(first, findings, blindSpotsOf(evidence.nodes, evidence.snapshot.hosts)),
        commitsOf(evidence, first.group),
      )
    : formationVerdict(populated, findings);
}

function withCommits(verdict: Verdict, commits: CommitActivity): Verdict {
  const words = verdict.writable === true ? formatCommits(commits) : undefined;
  return words === undefined ? verdict : {...verdict, commits: words};
}

/** The verdict for a formation of several groups: the worst group's verdict, with the number of other groups that are not healthy. */
function formationVerdict(situations: readonly GroupSituation[], findings: readonly Finding[]): Verdict {
  const findingsOf = Map.groupBy(findings, finding => finding.group);
  const ofAll = findingsOf.get(undefined)?.filter(({stops}) => stops !== undefined) ?? [];
  const judged = situations.map(situation => {
    const {nodes, number} = situation.group;
    const hosts = nodes.flatMap(node => node.host ?? []);
    const verdict = groupVerdict(situation, [...ofAll, ...(findingsOf.get(number) ?? [])], blindSpotsOf(nodes, hosts));
    return {number, verdict};
  });
  const worst = judged.reduce((one, other) => (rank(other.verdict) < rank(one.verdict) ? other : one));
  const verdicts = judged.map(each => each.verdict);
  const unwell = verdicts.filter(verdict => verdict.level !== 'healthy').length;
  const [fatalMachine] = verdicts.flatMap(verdict => verdict.fatalMachine ?? []);
  const common = findingsOf.get(undefined)?.find(finding => finding.severity !== 'info');
  return {
    ...worst.verdict,
    writable: verdicts.some(verdict => verdict.writable === false)
      ? false
      : verdicts.every(verdict => verdict.writable === true) || null,
    toleratesFailures: toleratedByAll(verdicts.map(verdict => verdict.toleratesFailures)),
    ...(fatalMachine !== undefined && {fatalMachine}),
    groups: {total: judged.length, unwell, worst: worst.number},
    ...(unwell === 0
      ? describeHealthy(judged.length, common, fatalMachine)
      : {summary: `group ${worst.number}: ${worst.verdict.summary}${formatOthers(unwell - 1)}`}),
  };
}

/** The fewest failures that any group tolerates. If one group tolerates none, the result is 0 even when other groups are unknown. */
function toleratedByAll(groups: readonly (number | null)[]): number | null {
  if (groups.includes(0)) return 0;
  return groups.reduce((least, group) => (least === null || group === null ? null : Math.min(least, group)));
}

function rank({level}: Verdict): number {
  return worseFirst.indexOf(level);
}

function describeHealthy(
  groups: number,
  common: Finding | undefined,
  fatalMachine: string | undefined,
): Partial<Verdict> {
  const all = groups === 2 ? 'both groups' : `all ${groups} groups`;
  const writable = `${all} accept writes; `;
  return common === undefined
    ? {
        phrases: {writable},
        summary: `${writable}${formatMachineLoss(fatalMachine) ?? 'each survives the loss of any one VM'}`,
      }
    : {level: 'degraded', phrases: {writable}, summary: `${writable}${common.title}`};
}

function formatOthers(others: number): string {
  if (others === 0) return '';
  return others === 1 ? '; 1 more group is not healthy' : `; ${others} more groups are not healthy`;
}

function groupVerdict(situation: GroupSituation, findings: readonly Finding[], blindSpots: BlindSpots): Verdict {
  const {group, change, countdown, blocked, tolerates, fatalMachine} = situation;
  const judgement = judge(situation, findings, blindSpots);
  const proof = provenNow(group.primary) ?? (group.nodes.some(node => provenNow(node) === null) ? null : false);
  // A node that was dropped by force keeps running and may accept writes, even if pgaf cannot see it.
  const elsewhere =
    group.unfenced.length > 0 ||
    (blocked?.unless.length ?? 0) > 0 ||
    group.strangers.some(node => node.proof.writable === null);
  const proven = blocked === undefined && group.nodes.some(node => provenNow(node) === true);
  const isOut =
    (judgement.level === 'changing' || judgement.level === 'down') &&
    group.nodes.every(node => provenNow(node) === false || cannotCommit(node, group));
  const writable = proven || (elsewhere ? null : blocked === undefined && !isOut ? proof : false);
  const resumesInSeconds = writable === true || judgement.level === 'down' ? undefined : secondsUntilWrites(situation);
  const hasStopped = writable === false || (writable === null && countdown?.kind === 'failover');
  const noWritesSeconds = hasStopped ? situation.stoppedSeconds : situation.noWritesSeconds;
  const verdict: Verdict = {
    level: judgement.level,
    writable,
    summary: judgement.summary,
    ...(judgement.phrases && {phrases: judgement.phrases}),
    primary: group.primary?.name ?? null,
    sinceSeconds: judgement.sinceSeconds,
    toleratesFailures: fatalMachine === undefined ? tolerates : 0,
    ...(fatalMachine !== undefined && {fatalMachine}),
    source: 'the monitor',
    ...(change === undefined ? {} : {change}),
    ...(countdown === undefined ? {} : {countdown}),
    ...(noWritesSeconds === undefined ? {} : {noWritesSeconds}),
    ...(resumesInSeconds === undefined ? {} : {resumesInSeconds}),
  };
  return forApplication(verdict, findings);
}

/** Whether a node provably accepts writes now. The monitor's row alone is no proof while pgaf still waits for the node's own answer. */
function provenNow(node: GroupNode | undefined): boolean | null {
  return node === undefined || (node.pending && node.proof.writable === true) ? null : node.proof.writable;
}

type Judgement = Pick<Verdict, 'level' | 'summary' | 'phrases' | 'sinceSeconds'>;

function judge(situation: GroupSituation, findings: readonly Finding[], blindSpots: BlindSpots): Judgement {
  const {group, change, election, silence, blocked} = situation;
  if (blocked !== undefined) return describeBlocked(situation, blocked);
  const writes = group.nodes.some(node => node.proof.writable === true);
  const stuck = election !== undefined && !writes && isStuck(situation);
  const [unfenced] = group.unfenced;
  if (unfenced !== undefined && !writes && (stuck || change === undefined || change.overdue)) {
    return {level: 'unknown', summary: formatUnfenced(unfenced), sinceSeconds: unfenced.stateAge};
  }
  if (stuck) return describeDown(situation, findings);
  // In the first seconds of a primary's silence, the monitor's row still shows it as writable. So only the node's own answer counts.
  const proven = group.primary?.proof.writable === true && group.primary.proof.source === 'node';
  if (silence !== undefined && !proven) return silenceVerdict(situation);
  if (silence?.countdown !== undefined && group.primary?.row?.health === 'bad') return silenceVerdict(situation);
  // The change of a standby does not end the outage of a primary that hangs.
  const hangs = group.primary?.silent === 'postgres' && group.primary.proof.writable === false;
  if (change !== undefined && !change.overdue && !(hangs && concernsStandby(situation))) {
    return {level: 'changing', ...describeChanging(situation), sinceSeconds: change.sinceSeconds};
  }
  if (group.primary?.proof.writable === true) return describeRunning(situation, findings, blindSpots);
  return withoutProof(situation, findings);
}

function describeBlocked(situation: GroupSituation, blocked: BlockedCommits): Judgement {
  const {group, silence} = situation;
  const name = group.primary?.name ?? 'the primary';
  const [unless] = blocked.unless;
  if (unless !== undefined) {
    const summary = `commits on ${name} may wait: only ${unless.name} could acknowledge them, and it is not registered with the monitor`;
    return {level: 'unknown', summary, sinceSeconds: shortestSilence(situation)};
  }
  const [unfenced] = group.unfenced;
  const left = secondsOfWaiting(group);
  const resumes = left === undefined ? '' : `; ${formatResume(left)}`;
  const ahead = silence?.countdown !== undefined ? `; ${formatFailover(silence.countdown.secondsLeft)}` : resumes;
  const beside = unfenced === undefined ? ahead : `; ${formatUnfenced(unfenced)}`;
  return {
    level: 'blocked',
    summary: `${formatWaiting(blocked, name)}: no synchronous standby${beside}`,
    phrases: {resumes},
    sinceSeconds: shortestSilence(situation),
  };
}

/** Says that a replaced or unregistered node accepts writes, or may, from applications that are still connected to it. */
function formatUnfenced({name, row, proof}: GroupNode): string {
  const what = row === undefined ? 'is not registered with the monitor' : 'is no longer the primary';
  return `${name} ${what}, but ${proof.source === 'node' ? 'accepts writes' : 'may still accept writes'}`;
}

/** Seconds since the last quorum standby stopped reporting. null if a standby still reports, as when only replication is cut. */
function shortestSilence({group}: GroupSituation): number | null {
  const ages = group.nodes
    .filter(node => node !== group.primary && node.row?.replicationQuorum === true)
    .map(node => node.reportAge ?? 0);
  const shortest = Math.min(...ages);
  return Number.isFinite(shortest) && shortest > 10 ? shortest : null;
}

/** A change that is stuck for this long counts as an outage. A normal switchover is over sooner. */
const patienceSeconds = 5;

function isStuck({election, change}: GroupSituation): boolean {
  if (change === undefined || election === undefined) return false;
  // An election that waits for a silent node (R05) or a node in maintenance (R06) is stuck at once, because these do not return without help.
  if (change.overdue || election.stuck === 'R05' || election.stuck === 'R06') return true;
  return election.stuck !== undefined && (change.sinceSeconds ?? patienceSeconds) >= patienceSeconds;
}

function describeDown(situation: GroupSituation, findings: readonly Finding[]): Judgement {
  const {noWritesSeconds, election, change} = situation;
  const since = noWritesSeconds === undefined ? '' : `no writes for ${duration(noWritesSeconds)}: `;
  const missing = election?.missing.map(node => node.name).join(', ');
  const cause = downCause(findings)?.title;
  const reason =
    missing !== undefined && missing !== ''
      ? `the election waits for ${missing}`
      : ((since === '' ? cause : cause?.replace(noPrimary, '')) ?? change?.step ?? 'no writable primary');
  return {
    level: 'down',
    summary: `${since}${reason}`,
    phrases: {noWrites: since},
    sinceSeconds: noWritesSeconds ?? null,
  };
}

/** The finding that explains why nobody can write. An old primary whose commits wait is a consequence, and not the cause. */
function downCause(findings: readonly Finding[]): Finding | undefined {
  const critical = findings.filter(finding => finding.severity === 'critical');
  return critical.find(finding => finding.code !== 'not-fenced') ?? critical[0];
}

function silenceVerdict(situation: GroupSituation): Judgement {
  const {silence, group, noWritesSeconds} = situation;
  const name = group.primary?.name ?? 'the primary';
  const seconds = silence?.seconds ?? 0;
  if (silence?.countdown !== undefined) {
    const writes = formatChangeTime('no writes for ', noWritesSeconds ?? null);
    // Add when writes resume. Otherwise the reader would take the time until the failover for the end of the outage.
    const resumes = `, ${formatResume(secondsUntilWrites(situation) ?? 0)}`;
    return {
      level: 'changing',
      summary: `${silence.countdown.text}${resumes}${writes}`,
      phrases: {resumes, noWrites: writes},
      sinceSeconds: seconds,
    };
  }
  const {primary} = group;
  const proven =
    primary?.proof.writable === false || primary?.row?.health === 'bad' || (primary?.gone ?? null) !== null;
  return {
    level: proven ? 'down' : 'unknown',
    summary: `${name} silent for ${duration(seconds)}, no failover: ${silence?.hindrance ?? 'the reason is not known'}`,
    sinceSeconds: noWritesSeconds ?? seconds,
  };
}

function concernsStandby({group, change}: GroupSituation): boolean {
  return change?.from === null && change.to !== null && change.to !== group.primary?.name;
}

function describeChanging(situation: GroupSituation): Pick<Verdict, 'summary' | 'phrases'> {
  const {group, change, noWritesSeconds, countdown} = situation;
  if (change === undefined) return {summary: ''};
  const silent = formatChangeTime('no writes for ', noWritesSeconds ?? null);
  if (countdown?.kind === 'demote-timeout' && change.to !== null) {
    const resumes = `, ${countdown.text}`;
    return {summary: `${change.kind} to ${change.to}${resumes}${silent}`, phrases: {resumes, noWrites: silent}};
  }
  if (situation.election?.replaying !== undefined)
    return {summary: `${change.kind}: ${change.step}${silent}`, phrases: {noWrites: silent}};
  // Say first that the primary accepts writes if the change concerns another node. An election states its own time without writes.
  const {primary} = group;
  const isAside = silent === '' && concernsStandby(situation);
  const writes = isAside && primary?.proof.writable === true ? `${primary.name} accepts writes; ` : '';
  return {summary: `${writes}${formatChange(change)}${silent}`, phrases: {writable: writes, noWrites: silent}};
}

function describeRunning(
  situation: GroupSituation,
  findings: readonly Finding[],
  {unheard, unreadable, unreachable}: BlindSpots,
): Judgement {
  const {group, tolerates, fatalMachine} = situation;
  const name = group.primary?.name ?? 'the primary';
  const accepts = `${name} accepts writes`;
  const phrases = {writable: `${accepts}; `};
  const settledFor = Math.min(...group.nodes.map(node => node.stateAge ?? Number.POSITIVE_INFINITY));
  const sinceSeconds = Number.isFinite(settledFor) ? settledFor : null;
  const worst = findings.find(finding => finding.severity !== 'info');
  const loss = formatFatalLoss(situation);
  const isFlawless = worst === undefined && loss === undefined;
  if (unheard.length > 0 && (isFlawless || provenNow(group.primary) !== true)) {
    // Hosts that pgaf is still connecting to make the verdict unknown, not degraded.
    const writes = provenNow(group.primary) === true ? phrases.writable : '';
    return {level: 'unknown', summary: `${writes}no answer yet from ${fewNames(unheard)}`, phrases, sinceSeconds: null};
  }
  if (isFlawless && unreadable === undefined) {
    // Only the primary knows whether its standbys stream.
    if (tolerates === null)
      return {level: 'unknown', summary: `${phrases.writable}its last answer is too old`, phrases, sinceSeconds: null};
    return {
      level: 'healthy',
      phrases,
      summary: `${phrases.writable}${formatMachineLoss(fatalMachine) ?? 'the cluster survives the loss of any one VM'}`,
      sinceSeconds,
    };
  }
  const reason = worst?.title ?? unreadable;
  // When the monitor refuses reports, healthy standbys look silent. The summary must not blame them.
  if (worst?.code === 'no-reports' || (worst?.code === 'connections' && worst.node === null))
    return {level: 'degraded', summary: worst.title, sinceSeconds: null};
  const isDecided = worst?.code === 'R54' || worst?.code === 'R60';
  const summary = [
    isDecided ? reason : (formatCause(situation, unreachable) ?? reason),
    loss ?? formatMachineLoss(fatalMachine),
  ]
    .filter(part => part !== undefined)
    .join(': ');
  return {
    level: 'degraded',
    ...(summary === '' ? {summary: accepts, phrases: {writable: accepts}} : {summary}),
    sinceSeconds,
  };
}

function withoutProof(situation: GroupSituation, findings: readonly Finding[]): Judgement {
  const {group, noWritesSeconds} = situation;
  const {primary} = group;
  if (primary?.silent === 'postgres') {
    const level = primary.proof.writable === null ? 'unknown' : 'down';
    const summary =
      level === 'unknown' && isUnread(primary)
        ? `pgaf could not read ${primary.name} in time`
        : `PostgreSQL of ${primary.name} does not answer`;
    return {level, summary, sinceSeconds: primary.lastAnswerAge};
  }
  if (primary !== undefined && primary.proof.writable === null) {
    return {level: 'unknown', summary: `${primary.name}: ${primary.proof.reason}`, sinceSeconds: primary.stateAge};
  }
  if (primary !== undefined && isRestarting(primary)) {
    const disk = findings.find(
      ({code, node, severity}) => code === 'R32' && node === primary.name && severity === 'critical',
    );
    const cause = disk?.title ?? `PostgreSQL of ${primary.name} has stopped`;
    const summary = `${cause}; pg_autoctl starts it again, or the monitor fails over`;
    return {level: 'changing', summary, sinceSeconds: primary.lastAnswerAge};
  }
  if (primary !== undefined && isNewStandby(primary)) {
    const summary = `${primary.name} has just started as a standby; the monitor has not shown why yet`;
    return {level: 'changing', summary, sinceSeconds: null};
  }
  if (primary !== undefined) {
    const since = noWritesSeconds === undefined ? '' : `no writes for ${duration(noWritesSeconds)}: `;
    return {
      level: 'down',
      summary: `${since}${primary.name} is the primary, but: ${primary.proof.reason}`,
      phrases: {noWrites: since},
      sinceSeconds: noWritesSeconds ?? null,
    };
  }
  return describeDown(situation, findings);
}

/** How long pg_autoctl may be restarting a PostgreSQL that has exited. It reports the failure after three attempts in 20 s. */
const restartSeconds = 25;

function isRestarting({problem, containerCurrent, lastAnswerAge, reportAge}: GroupNode): boolean {
  const hasKeeper = containerCurrent && reportAge !== null && reportAge <= staleReportSeconds;
  return problem?.kind === 'postgres-down' && hasKeeper && lastAnswerAge !== null && lastAnswerAge < restartSeconds;
}

/** Whether a node has restarted as a standby since the report that the monitor shows. In a switchover, its answer can overtake the monitor's news. */
function isNewStandby({postgres, postgresAge, reportAge}: GroupNode): boolean {
  if (postgres?.inRecovery !== true || reportAge === null) return false;
  return (postgres.serverTime - postgres.startedAt) / 1000 + (postgresAge ?? 0) < reportAge;
}

function splitVerdict(situation: GroupSituation): Verdict {
  const names = situation.group.open.map(node => node.name).join(' and ');
  return {
    level: 'down',
    writable: null,
    summary: `SPLIT-BRAIN: ${names} accept writes. Stop the one that is not the primary`,
    primary: situation.group.primary?.name ?? null,
    sinceSeconds: null,
    toleratesFailures: 0,
    source: 'the nodes themselves',
  };
}
