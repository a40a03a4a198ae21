import type {Finding} from '../../../cluster/assessment.ts';
import {current} from '../../../cluster/sample.ts';
import {hasMoved} from '../../../cluster/writes/outage.ts';
import {duration} from '../../../text/duration.ts';
import type {AlertDraft} from '../alert.ts';
import {type AlertInput, newIncident, type RuleResult} from '../alert-input.ts';
import {
  alertableFindings,
  alertedFindingKey,
  asReported,
  causeKey,
  unreported,
  withoutGone,
} from '../alerted-findings.ts';
import type {AlertStage} from '../conditions.ts';
import {type AlertIncident, type AlertMemory, awaitsRecoveryAlert} from '../memory.ts';
import {restartsOf} from '../restarts.ts';
import {
  causeLines,
  effectLine,
  findingTitle,
  formatGap,
  formatOutage,
  goneRouterLines,
  partitionLines,
  primaryLines,
  remainingLabel,
} from '../wording.ts';
import {secondsOf, unreportedOutages, withOutagesReported, withoutSum} from '../write-gap.ts';
import {formatPlannedWork, isBeingWorkedOn} from './planned-rule.ts';

/** How many seconds a condition has to last before pgaf reports it. */
const usual = {outage: 2, failure: 2, stuck: 5, partlyUnseen: 5, unseen: 20};
/** The waiting times in seconds during a planned action. Such an action may briefly stop writes, and may restart what pgaf reads. */
const duringAction = {outage: 45, failure: 8, stuck: 10, partlyUnseen: 45, unseen: 45};
const degradedSeconds = 5;
/** How long a new cause has to last while an outage is reported. Within one outage, the findings change as a failover proceeds. */
const newCauseSeconds = {afterWrites: 5, inSameOutage: 30};
/** After its start, pgaf may need this long to connect to many hosts. Until then it reports only an outage. */
const startingSeconds = 45;
/** An outage still counts as an outage for this many seconds after pgaf can no longer see the cluster. */
const unseenOutageSeconds = 60;
/** How long writes have to work, and how long the cluster has to be well, before a message says so. */
const steady = {writes: 10, well: 60};
const unsteady = {writes: 120, well: 900};
/** Writes flap if one cause stops them this often within this time, or if they keep stopping before the cluster has recovered. */
const flapping = {times: 3, withinMs: 5 * 60_000};
/** The least pause before the first message that only adds findings, before the second, and so on. A node that fails in addition does not wait. */
const updatePauseSeconds = [0, 120, 300, 900];
const mostCauses = 8;
/** A cause that comes back within this time belongs to the same incident. */
const relapseMs = 15 * 60_000;
/** From one VM, a partition looks like the loss of all others. So a watcher assumes a partition only for this long after the cluster was last well. */
const partitionMs = 3 * 60_000;
const dayMs = 24 * 3_600_000;

/** Decides on the messages of an incident: its start, each change for the worse or the better, the reminders and its end. */
export function incidentRule(memory: AlertMemory, moment: AlertInput): RuleResult | undefined {
  const {incident} = memory;
  const {stage, lasted} = moment;
  const isConnecting = lasted('starting', 0) && !lasted('starting', startingSeconds);
  if (isConnecting && stage !== 'outage' && !isRecovering(incident, stage)) return undefined;
  const isPlanned = isBeingWorkedOn(memory, moment);
  const seconds = isPlanned ? duringAction : usual;
  if (stage === 'outage' || stage === 'unseen') {
    if (isMildOutage(incident) && assumesPartition(memory, moment)) return undefined;
    if (isOverdue(memory, moment) && lasted('no-proof', usual.outage)) return worsened(memory, stage, moment);
    const isConfirmed =
      stage === 'outage'
        ? lasted('outage', seconds.outage) || lasted('failure', seconds.failure) || lasted('stuck', seconds.stuck)
        : lasted('partly-unseen', seconds.partlyUnseen);
    if (incident === undefined || !awaitsRecoveryAlert(memory))
      return isConfirmed || lasted('no-proof', seconds.unseen) ? worsened(memory, stage, moment) : undefined;
    const hasChanged =
      incident.stage !== stage && (stage === 'outage' ? isConfirmed : lasted(stage, unseenOutageSeconds));
    // An isolated watcher would only repeat that it cannot see.
    const mayUpdate = memory.partitionedAt === undefined && isUpdateDue(incident, moment);
    return hasChanged && mayUpdate ? worsened(memory, stage, moment) : whileDown(memory, incident, moment, mayUpdate);
  }
  if (incident === undefined || incident.stage === 'over')
    return !isPlanned && lasted('degraded', degradedSeconds) ? worsened(memory, 'degraded', moment) : undefined;
  const patience = incident.isUnsteady ? unsteady : steady;
  if (incident.stage !== 'degraded') {
    const flaps = isFlapping(memory, incident);
    if (!lasted('writes', (flaps ? unsteady : steady).writes))
      return flaps && !isPlanned ? newFault(memory, incident, moment) : undefined;
    const isOnlyOutage = memory.gap.seconds - secondsOf(memory.gap, moment.at) < 1;
    return stage === 'well' && !incident.isUnsteady && isOnlyOutage
      ? ended(memory, incident, moment)
      : better(memory, incident, moment);
  }
  if (isPlanned) return undefined;
  if (lasted('well', patience.well)) return ended(memory, incident, moment);
  const added = addedFindings(memory, incident, moment);
  if (added.length > 0) return worsened(memory, 'degraded', moment, added);
  return stage === 'degraded' && moment.at - incident.toldAt >= dayMs ? reminded(memory, incident, moment) : undefined;
}

function isFlapping({gap}: AlertMemory, {isUnsteady, relapses = 0}: AlertIncident): boolean {
  if (unreportedOutages(gap).some(hasMoved)) return false;
  if (relapses >= (isUnsteady ? 1 : 2)) return true;
  const {records = []} = gap;
  const ofThisPrimary = records.slice(records.findLastIndex(hasMoved) + 1);
  const failures = ofThisPrimary.filter(
    ({asked, from, until}) => !asked && (until ?? from) - from >= usual.outage * 1000,
  );
  const [first, last] = [failures.at(-flapping.times), failures.at(-1)];
  return isUnsteady && first !== undefined && last !== undefined && last.from - first.from <= flapping.withinMs;
}

function isUpdateDue({updates = 0, toldAt}: AlertIncident, {at}: AlertInput): boolean {
  return at - toldAt >= 1000 * (updatePauseSeconds[Math.min(updates, updatePauseSeconds.length - 1)] ?? 0);
}

function isMildOutage(incident: AlertIncident | undefined): boolean {
  return incident?.isMild === true && (incident.stage === 'outage' || incident.stage === 'unseen');
}

function assumesPartition({partitionedAt, unwellSince}: AlertMemory, {at, urgentAfterSeconds}: AlertInput): boolean {
  return partitionedAt !== undefined && urgentAfterSeconds > 0 && at - (unwellSince ?? at) < partitionMs;
}

/** Whether an outage has lasted too long for its last message, which was not urgent. */
function isOverdue({incident, gap}: AlertMemory, {at, urgentAfterSeconds}: AlertInput): boolean {
  if (incident === undefined || !isMildOutage(incident)) return false;
  return Math.max(secondsOf(gap, at), (at - incident.toldAt) / 1000) >= urgentAfterSeconds;
}

/** Whether writes work again, although the last message reported an outage or an unknown state. */
function isRecovering(incident: AlertIncident | undefined, stage: AlertStage): boolean {
  return stage === 'degraded' && (incident?.stage === 'outage' || incident?.stage === 'unseen');
}

/** New findings during an incident. One about a node that is already in trouble is mostly a passing consequence, so it has to last longer. */
function addedFindings(
  {troubles, since: began}: AlertMemory,
  incident: AlertIncident,
  moment: AlertInput,
): readonly Finding[] {
  const [{isPlanned, toldAt}, {assessed, at}] = [incident, moment];
  // If the cluster has been well since the last message, this is a new failure.
  const isNew = (began.degraded ?? toldAt) > toldAt;
  const newMs = isNew ? degradedSeconds * 1000 : 10_000;
  const known = Object.values(troubles).flatMap(({told, node, goneAt = at}) =>
    told === 'incident' && goneAt > toldAt && !isNew ? (node ?? []) : [],
  );
  // A node in maintenance may be stopped, and nobody needs a message about that.
  const consequenceMs = isPlanned ? Number.POSITIVE_INFINITY : 300_000;
  const waitMs = ({node, severity}: Finding) =>
    node === null || !known.includes(node) ? newMs : severity === 'critical' ? 30_000 : consequenceMs;
  const isDue = ({node}: Finding) => (node !== null && !known.includes(node)) || isUpdateDue(incident, moment);
  return unreported(
    troubles,
    assessed.assessment,
    ({since}, finding) => at - since >= waitMs(finding) && isDue(finding),
  );
}

/** Ends the long wait for steady writes if something else fails in it. One message says both. */
function newFault(memory: AlertMemory, incident: AlertIncident, moment: AlertInput): RuleResult | undefined {
  const added = addedFindings(memory, incident, moment).filter(
    finding => (memory.troubles[alertedFindingKey(finding)]?.since ?? 0) >= (memory.since.writes ?? moment.at),
  );
  if (added.length === 0) return undefined;
  const relieved: AlertIncident = {...incident, stage: 'degraded', relievedAt: moment.at};
  const findings = [...new Set([...added, ...alertableFindings(moment.assessed.assessment)])];
  const draft = findingsDraft(memory, relieved, 'worse', moment, findings);
  return withReport(withOutagesReported(memory), relieved, draft, moment);
}

function whileDown(
  memory: AlertMemory,
  incident: AlertIncident,
  moment: AlertInput,
  mayUpdate: boolean,
): RuleResult | undefined {
  // That somebody has to act cannot wait for the first pause.
  const isEarly = incident.isMild === true || (memory.partitionedAt === undefined && (incident.updates ?? 0) < 2);
  if (!incident.isStuck && moment.lasted('stuck', usual.stuck) && (mayUpdate || isEarly))
    return worsened(memory, 'outage', moment);
  // A split brain is reported without waiting for the next reminder, because two primaries lose data every second.
  const split = unreportedSplit(memory, moment);
  if (split.length > 0 && moment.stage === 'outage') return worsened(memory, 'outage', moment, split);
  const causes =
    moment.stage === 'outage' && incident.stage === 'outage' && mayUpdate && !isBeingWorkedOn(memory, moment)
      ? newCauses(memory, incident, moment)
      : [];
  if (causes.length > 0) return worsened(memory, 'outage', moment, causes);
  const minutes = incident.stage === 'unseen' && moment.stage === 'unseen' ? 60 : incident.reminders === 0 ? 5 : 15;
  const isDue = moment.at - incident.toldAt >= minutes * 60_000 && moment.lasted('no-proof', usual.outage);
  return isDue ? reminded(memory, incident, moment) : undefined;
}

function unreportedSplit({troubles}: AlertMemory, {assessed}: AlertInput): readonly Finding[] {
  return unreported(troubles, assessed.assessment, (_, {code}) => code === 'R29');
}

/** The causes of an outage that no alert has named: writes have worked since the last alert, or all that it named is gone. */
function newCauses(
  {troubles, since: began}: AlertMemory,
  {toldAt}: AlertIncident,
  {assessed, at}: AlertInput,
): readonly Finding[] {
  const isAnother = (began.outage ?? toldAt) > toldAt;
  const isExplained = alertableFindings(assessed.assessment).some(
    finding => finding.severity === 'critical' && troubles[alertedFindingKey(finding)]?.told !== undefined,
  );
  if (isExplained && !isAnother) return [];
  const waitMs = 1000 * (isAnother ? newCauseSeconds.afterWrites : newCauseSeconds.inSameOutage);
  return unreported(
    troubles,
    assessed.assessment,
    ({since}, {severity}) => severity === 'critical' && at - since >= waitMs,
  );
}

function reminded(memory: AlertMemory, incident: AlertIncident, moment: AlertInput): RuleResult {
  const draft = findingsDraft(memory, incident, 'reminder', moment, alertableFindings(moment.assessed.assessment));
  return withReport(memory, {...incident, reminders: incident.reminders + 1}, draft, moment);
}

function worsened(
  memory: AlertMemory,
  stage: Exclude<AlertIncident['stage'], 'over'>,
  moment: AlertInput,
  added: readonly Finding[] = [],
): RuleResult {
  const before = memory.incident;
  const isRelapse = before?.relievedAt !== undefined && moment.at - before.relievedAt < relapseMs;
  const isOpen = before !== undefined && before.stage !== 'over';
  const recent = before !== undefined && (isOpen || isRelapse) ? before : undefined;
  const isBack = recent !== undefined && recent.stage !== stage && ['over', 'degraded'].includes(recent.stage);
  const hadNoOutage = recent === undefined || recent.isOnlyDegraded === true;
  const isFirstOutage = hadNoOutage || (isBack ? !isRelapse : recent.isMild === true);
  const findings = [...new Set([...added, ...alertableFindings(moment.assessed.assessment)])];
  const cause = namedCause(memory, stage, findings);
  const hasReturned = isBack && isRelapse && cause !== undefined && recent.causes?.includes(cause) === true;
  const hasRecovered = !isRelapse || (memory.unwellSince ?? moment.at) > (before.relievedAt ?? 0);
  const known = isOpen || hasReturned ? recent : undefined;
  // A watcher that is cut off with the primary sees commits wait, and cannot see the failover on the other side.
  const {snapshot, assessment} = moment.assessed;
  const mayBeCutOff =
    assessment.verdict.level === 'blocked' &&
    assessment.verdict.writable === null &&
    current(snapshot.monitor) === undefined;
  const mayEnd = (mayBeCutOff || !moment.lasted('stuck', 0)) && !isOverdue(memory, moment);
  const isShort = secondsOf(memory.gap, moment.at) < moment.urgentAfterSeconds;
  const isMild = isFirstOutage && ((mayEnd && isShort) || assumesPartition(memory, moment));
  const isUpdate = known !== undefined && !isBack && (stage === 'degraded' || known.isMild === isMild);
  const incident: AlertIncident = {
    ...(known ?? newIncident(memory, moment)),
    causes: [...new Set([...(known?.causes ?? []), ...(cause === undefined ? [] : [cause])])].slice(-mostCauses),
    updates: isUpdate ? (known.updates ?? 0) + 1 : 0,
    ...(isOpen ? {} : {primary: memory.primary}),
    stage,
    reminders: 0,
    isStuck: moment.lasted('stuck', 0),
    isMild,
    isPlanned: false,
    isOnlyDegraded: hadNoOutage && stage === 'degraded',
    ...(isBack ? {isUnsteady: hasReturned, relapses: hasRecovered ? 0 : (recent.relapses ?? 0) + 1} : {}),
  };
  const told = findingsDraft(memory, incident, known === undefined ? 'begin' : 'worse', moment, findings);
  const draft = {
    ...told,
    lines: [...told.lines, ...(hasReturned ? ['The problem comes and goes.'] : [])],
    ...(unreportedSplit(memory, moment).length > 0 && {wakesAgain: true}),
  };
  const planned = memory.planned && {...memory.planned, hasFailed: true};
  return withReport({...memory, planned}, incident, draft, moment);
}

/** Stands for the cause that a message names. Undefined if it names none, or only guesses at a network partition. */
function namedCause(
  {partitionedAt}: AlertMemory,
  stage: AlertIncident['stage'],
  [first]: readonly Finding[],
): string | undefined {
  return first === undefined || (partitionedAt !== undefined && stage !== 'degraded') ? undefined : causeKey(first);
}

function findingsDraft(
  {gap, planned, incident: before, partitionedAt}: AlertMemory,
  {thread, stage, isMild}: AlertIncident,
  kind: AlertDraft['kind'],
  {assessed, at}: AlertInput,
  findings: readonly Finding[],
): AlertDraft {
  const {writable} = assessed.assessment.verdict;
  const {seconds, words} = formatOutage(unreportedOutages(gap), {assessed, at}, null);
  const wasDown = stage === 'outage' && before?.stage === 'outage';
  const still = kind === 'reminder' || (stage !== 'degraded' && before?.stage === stage) ? 'still ' : '';
  const isBack = stage === 'degraded' && isRecovering(before, stage) && writable === true;
  const prefix = isBack ? 'writes work again, but ' : still && 'still degraded: ';
  const first = findings.at(0);
  const titles = {
    outage:
      first?.code === 'R29'
        ? 'split-brain, act now'
        : `writes are ${still}${writable === false ? 'down' : 'in danger'}`,
    unseen: `pgaf ${still}cannot see whether writes work`,
    degraded: first === undefined ? `the cluster is ${still}degraded` : findingTitle(first, prefix),
  };
  const isPartitioned = partitionedAt !== undefined && stage !== 'degraded' && first?.code !== 'R29';
  const title = titles[isPartitioned ? 'unseen' : stage === 'over' ? 'degraded' : stage];
  const lines = isPartitioned
    ? partitionLines
    : [
        effectLine(assessed),
        ...(wasDown || isBack ? words.map(each => `So far ${each}.`) : []),
        ...causeLines(findings, 'Cause', title),
      ];
  const action = planned?.by
    ? `an action of ${planned.by}${formatPlannedWork(planned)}`
    : 'a switchover or a maintenance';
  return {
    thread,
    kind,
    isOpen: true,
    urgency: stage === 'degraded' || isMild === true ? 'normal' : 'urgent',
    title,
    lines: [...lines, ...(planned === undefined ? [] : [`This began during ${action}.`])],
    ...(isPartitioned ? {} : {secondsWithoutWrites: seconds}),
  };
}

function better(memory: AlertMemory, incident: AlertIncident, moment: AlertInput): RuleResult {
  const {assessed, at} = moment;
  const {seconds, words, moved} = formatOutage(
    unreportedOutages(memory.gap),
    moment,
    incident.relievedAt === undefined ? incident.primary : null,
  );
  const relief = seconds > 0 ? `writes work again, after ${words.join()}` : 'pgaf sees that writes work';
  const {cause} = restartsOf(incident, moment);
  const draft: AlertDraft = {
    thread: incident.thread,
    kind: 'better',
    urgency: 'normal',
    isOpen: true,
    title: assessed.assessment.findings.some(({stops}) => stops !== undefined) ? 'the outage is now partial' : relief,
    lines: [
      effectLine(assessed),
      ...moved,
      ...(incident.hindsight ?? (cause === undefined ? [] : [`It began with this: ${cause}.`])),
      ...goneRouterLines(assessed),
      ...causeLines(
        alertableFindings(assessed.assessment).filter(({code, stops}) => code !== 'router-down' || stops !== undefined),
        remainingLabel,
      ),
    ],
    secondsWithoutWrites: seconds,
  };
  return withReport(
    withOutagesReported(memory),
    {...incident, hindsight: undefined, stage: 'degraded', relievedAt: at, updates: 0},
    draft,
    moment,
  );
}

function ended(memory: AlertMemory, incident: AlertIncident, moment: AlertInput): RuleResult {
  const {assessed, at} = moment;
  const {gap} = memory;
  const bound = gap.isLeast ? 'least' : gap.isMost ? 'most' : 'about';
  const lasted = duration(Math.max(gap.seconds, ((memory.since.well ?? at) - incident.beganAt) / 1000));
  const {cause = incident.cause, others} = restartsOf(incident, moment);
  const draft: AlertDraft = {
    thread: incident.thread,
    kind: 'end',
    urgency: 'quiet',
    isOpen: false,
    title: `the incident is over${gap.seconds > 0 ? `, after ${formatGap(gap.seconds, bound)}` : ''}`,
    lines: [
      effectLine(assessed),
      `It lasted ${lasted}, and began with this: ${cause}`,
      ...(gap.seconds > 0 ? [] : ['pgaf saw no time without writes.']),
      ...primaryLines(incident.primary, assessed),
      ...(incident.hindsight ?? others),
      ...causeLines(alertableFindings(assessed.assessment), remainingLabel),
    ],
    secondsWithoutWrites: gap.seconds,
  };
  const after = {...memory, gap: withoutSum(gap)};
  return withReport(after, {...incident, hindsight: undefined, stage: 'over', relievedAt: at}, draft, moment);
}

function withReport(memory: AlertMemory, incident: AlertIncident, draft: AlertDraft, {at}: AlertInput): RuleResult {
  return {
    memory: {
      ...memory,
      incident: {...incident, toldAt: at},
      troubles: asReported(withoutGone(memory), 'incident'),
    },
    draft,
  };
}
