import type {AssessedSnapshot} from '../../cluster/assess.ts';
import type {Finding} from '../../cluster/assessment.ts';
import {clusterNoteOf} from '../../cluster/readings/notes/cluster-note.ts';
import type {Problem} from '../../outcome/outcome.ts';
import {duration} from '../../text/duration.ts';
import type {AlertDraft} from './alert.ts';
import type {AlertDecision, AlertInput, AlertRule, RuleResult} from './alert-input.ts';
import {
  alertableFindings,
  alertedFindingKey,
  asReported,
  trackAlertedFindings,
  unreported,
} from './alerted-findings.ts';
import {conditionsOf, primariesOf, stageOf, upgradeConditions} from './conditions.ts';
import {withoutIdleClients} from './idle-clients.ts';
import {followPartition} from './isolation.ts';
import {type AlertMemory, alarmThread, awaitsRecoveryAlert, warningsThread} from './memory.ts';
import type {RecordedActions} from './recorded-actions.ts';
import {restartLines, restartsSince} from './restarts.ts';
import {withRouterUse} from './router-use.ts';
import {choreRule} from './rules/chore-rule.ts';
import {diskSpaceRule} from './rules/disk-space-rule.ts';
import {incidentRule} from './rules/incident-rule.ts';
import {outageRule} from './rules/outage-rule.ts';
import {followPlanned, isBeingWorkedOn, plannedRule} from './rules/planned-rule.ts';
import {repairRule} from './rules/repair-rule.ts';
import {decideWhileDown, isDownOnPurpose, isRestoring, isUpgrading} from './rules/stop-rule.ts';
import {unwatchedRule} from './rules/unwatched-rule.ts';
import {causeLines, effectLine, findingTitle, formatOutage, verdictLine} from './wording.ts';
import {followGap, unreportedOutages, withOutagesReported, withoutSum} from './write-gap.ts';

const rules: readonly AlertRule[] = [
  unwatchedRule,
  missedRule,
  damageRule,
  incidentRule,
  plannedRule,
  warningRule,
  outageRule,
  repairRule,
  diskSpaceRule,
  choreRule,
  forgetShortGap,
];

/** Decides which messages to send for an assessment. The function is pure. `at` is a time of a monotonic clock, in milliseconds. `own` is the host of a watcher. */
export function decide(
  known: AlertMemory,
  seen: AssessedSnapshot,
  at: number,
  urgentAfterSeconds = 0,
  own?: string,
  actions: RecordedActions = [],
): AlertDecision {
  const {memory: before, assessed} = withRouterUse(known, withoutIdleClients(seen), at);
  // Hosts that wait for their bootstrap have no incident.
  if (assessed.assessment.verdict.isCreated === false && before.primary === null)
    return {memory: hasIncident(before) ? before : {...before, stopped: {}}, drafts: []};
  const stage = stageOf(assessed);
  const isStarting = stage !== 'well' && (Object.keys(before.since).length === 0 || 'starting' in before.since);
  const conditions = [
    ...conditionsOf(assessed, stage),
    ...upgradeConditions(assessed),
    ...(clusterNoteOf(assessed.snapshot).isRecovering ? ['recovery'] : []),
    ...(isStarting ? ['starting'] : []),
  ];
  const since = Object.fromEntries(conditions.map(each => [each, before.since[each] ?? at]));
  const moment: AlertInput = {
    assessed,
    at,
    stage,
    urgentAfterSeconds,
    actions,
    lasted: (condition, seconds) => at - (since[condition] ?? Number.POSITIVE_INFINITY) >= seconds * 1000,
  };
  const followed = {...before, planned: followPlanned(before, assessed, at)};
  // While the cluster is down on purpose, only a proof of writes ends the time without them.
  const isDown =
    isRestoring(followed) || (isDownOnPurpose(followed, assessed, at) && assessed.assessment.verdict.writable !== true);
  let memory: AlertMemory = {
    ...followed,
    since,
    gap: followGap(before.gap, assessed, at, isDown, own !== undefined),
    unwellSince: stage === 'well' ? undefined : (before.unwellSince ?? at),
    partitionedAt: followPartition(before, assessed, own, at),
    // Keep the known findings while pgaf cannot see the cluster, because they may still be true.
    troubles: stage === 'unseen' ? before.troubles : trackAlertedFindings(before.troubles, assessed.assessment, at),
  };
  // Planned work on the whole cluster may stop the watchers too.
  const excused = {...memory, unwatched: undefined};
  if (isUpgrading(memory, moment)) return {memory: excused, drafts: []};
  const whileDown = decideWhileDown(excused, moment);
  if (whileDown !== undefined) return whileDown;
  const drafts: AlertDraft[] = [];
  for (const rule of rules) {
    const step = rule(memory, moment);
    memory = step?.memory ?? memory;
    if (step?.draft !== undefined) drafts.push(step.draft);
  }
  return {memory, drafts};
}

function hasIncident({incident}: AlertMemory): boolean {
  return incident !== undefined && incident.stage !== 'over';
}

/** An outage of fewer seconds gets no alert of its own once it is over. */
const briefSeconds = 3;

/** Reports a new primary or an outage that no other message explains, as after a failover while pgaf did not run. */
function missedRule(memory: AlertMemory, moment: AlertInput): RuleResult | undefined {
  const {assessed, at, lasted} = moment;
  const {planned, gap, unwatched} = memory;
  const primary = primariesOf(assessed);
  if (primary === null || !lasted('writes', 0)) return undefined;
  if (planned !== undefined || awaitsRecoveryAlert(memory)) return {memory: {...memory, primary}};
  if (unwatched !== undefined || gap.watch.open !== undefined) return undefined;
  const outages = unreportedOutages(gap);
  const {seconds, words, moved} = formatOutage(outages, moment, memory.primary);
  const after = withOutagesReported({...memory, primary});
  if (memory.primary === null || (moved.length === 0 && seconds < briefSeconds)) return {memory: after};
  const ago = duration((at - (outages.at(-1)?.until ?? at)) / 1000);
  const draft: AlertDraft = {
    thread: `primary-${new Date(assessed.now).toISOString()}`,
    kind: 'missed',
    urgency: 'normal',
    isOpen: false,
    title:
      moved.length > 0 ? 'the primary has changed while pgaf was not watching' : 'writes were down, and work again',
    lines: [
      verdictLine(assessed),
      ...moved,
      ...words.map(each => `Writes resumed ${ago} ago, after ${each}.`),
      ...restartLines(restartsSince(outages[0]?.from ?? at, moment)),
    ],
    ...(seconds > 0 && {secondsWithoutWrites: seconds}),
  };
  return {memory: after, draft};
}

/** pgaf reports a warning when it has lasted this long, or has appeared this often. */
const warningMs = 30_000;
const warningTimes = 3;

/** Reports new findings in a cluster whose nodes all work. The message names all warnings, because it replaces the previous message. */
function warningRule(memory: AlertMemory, moment: AlertInput): RuleResult | undefined {
  const {assessed, at, stage} = moment;
  const {troubles, hasWarned} = memory;
  if (stage !== 'well' || hasIncident(memory) || isBeingWorkedOn(memory, moment)) return undefined;
  const added = unreported(
    troubles,
    assessed.assessment,
    ({since, times}) => at - since >= warningMs || times >= warningTimes,
  );
  const draft = warningDraft(added, assessed);
  if (draft !== undefined)
    return {memory: {...memory, hasWarned: true, troubles: asReported(troubles, 'warning')}, draft};
  if (!hasWarned || Object.values(troubles).some(({told}) => told === 'warning')) return undefined;
  const [title, lines] = ['the warnings are gone', [verdictLine(assessed)]];
  return {
    memory: {...memory, hasWarned: false},
    draft: {thread: warningsThread, kind: 'cleared', urgency: 'quiet', isOpen: false, title, lines},
  };
}

/** Damage does not pass, and the last sound copy may be next. So it is reported at once, also during an incident or a planned action. */
function damageRule(memory: AlertMemory, {assessed}: AlertInput): RuleResult | undefined {
  const added = unreported(memory.troubles, assessed.assessment, (_, {code}) => code === 'damaged-node');
  const draft = warningDraft(added, assessed);
  if (draft === undefined) return undefined;
  const own = Object.entries(memory.troubles).filter(([key]) =>
    added.some(finding => alertedFindingKey(finding) === key),
  );
  const troubles = {...memory.troubles, ...asReported(Object.fromEntries(own), 'warning')};
  return {memory: {...memory, hasWarned: true, troubles}, draft};
}

function warningDraft(added: readonly Finding[], assessed: AssessedSnapshot): AlertDraft | undefined {
  const [first] = added;
  if (first === undefined) return undefined;
  const title = findingTitle(first);
  const findings = [...new Set([...added, ...alertableFindings(assessed.assessment)])];
  const lines = [effectLine(assessed), ...causeLines(findings, 'Cause', title)];
  return {thread: warningsThread, kind: 'warning', urgency: 'normal', isOpen: true, title, lines};
}

/** An outage that was too short for a message does not count towards the next incident. */
function forgetShortGap(memory: AlertMemory, {stage}: AlertInput): RuleResult | undefined {
  if (
    stage !== 'well' ||
    hasIncident(memory) ||
    memory.planned !== undefined ||
    unreportedOutages(memory.gap).length > 0
  )
    return undefined;
  return {memory: {...memory, gap: withoutSum(memory.gap)}};
}

/** pgaf reports the same problem again after this time. So a nightly job that keeps failing causes a message each night. */
const alarmAgainMs = 20 * 3_600_000;

/** Decides on the message about a problem outside the verdict, such as a failed backup. `undefined` means that the topic has no problem. */
export function decideAlarm(
  memory: AlertMemory,
  topic: string,
  problem: Problem | undefined,
  at: number,
): AlertDecision {
  const {[topic]: open, ...others} = memory.alarms;
  const thread = alarmThread(topic);
  if (problem === undefined) {
    const draft: AlertDraft = {
      thread,
      kind: 'cleared',
      urgency: 'quiet',
      isOpen: false,
      title: `${topic === 'trial' ? 'test restore' : topic} works again`,
      lines: [],
    };
    return {memory: {...memory, alarms: others}, drafts: open === undefined ? [] : [draft]};
  }
  const {message: text, remedy} = problem;
  if (memory.stopped !== undefined) return {memory, drafts: []};
  if (open?.text === text && at - open.toldAt < alarmAgainMs) return {memory, drafts: []};
  const lines = remedy === undefined ? [] : [`What to do: ${remedy}`];
  return {
    memory: {...memory, alarms: {...others, [topic]: {text, toldAt: at}}},
    drafts: [{thread, kind: 'warning', urgency: 'normal', isOpen: true, title: text, lines}],
  };
}
