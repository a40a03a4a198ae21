import type {AuditEntry} from '../../../audit/audit-entries.ts';
import type {AssessedSnapshot} from '../../../cluster/assess.ts';
import {effectOf} from '../../../cluster/planned-work.ts';
import {current} from '../../../cluster/sample.ts';
import type {AlertDraft} from '../alert.ts';
import {type AlertInput, newIncident, type RuleResult} from '../alert-input.ts';
import {alertableFindings, asReported, withoutGone} from '../alerted-findings.ts';
import {isReducedOnPurpose, isSteered} from '../conditions.ts';
import {type AlertMemory, awaitsRecoveryAlert, type PlannedActionMemory} from '../memory.ts';
import {outcomeMs, runsOf} from '../recorded-actions.ts';
import {asLine, causeLines, effectLine, formatOutage, remainingLabel} from '../wording.ts';
import {unreportedOutages, withOutagesReported, withoutSum} from '../write-gap.ts';

/** A planned action suppresses messages about a degraded cluster for at most this long. A hung console could otherwise silence them for ever. */
const excusedMs = 30 * 60_000;
/** After a planned action has ended, the cluster gets this much time to become healthy again. */
const settleMs = 20_000;
/** How long to wait after a planned action while the monitor is silent. Restarting the monitor releases the lock, although the action continues. */
const withoutMonitorMs = 60_000;
const wellSeconds = 3;
const mostWorks = 4;
const unfinishedText = 'it still runs, or its pgaf has ended before it could record the result';

/** Records when a planned action begins and ends. The lock on the monitor names the operator, whichever machine runs the action. */
export function followPlanned(
  {planned, primary}: AlertMemory,
  assessed: AssessedSnapshot,
  at: number,
): PlannedActionMemory | undefined {
  const by = assessed.snapshot.lockedBy ?? null;
  const {verdict} = assessed.assessment;
  // A node that follows late belongs to a switchover that has had its message.
  const isTold = planned === undefined && primary !== null && verdict.change?.to === primary;
  if (by === null && (isTold || !isSteered(verdict))) return planned && {...planned, endedAt: planned.endedAt ?? at};
  const {lockedFor: work} = assessed.snapshot;
  const isNew = work !== undefined && work !== planned?.works?.at(-1);
  // Work on the whole cluster starts afresh, because the cluster may be down for it whatever happened before.
  if (planned === undefined || (isNew && effectOf(work) !== undefined))
    return {by, works: work === undefined ? [] : [work], beganAt: at, primary, hasFailed: false};
  const works = isNew ? [...(planned.works ?? []), work].slice(-mostWorks) : planned.works;
  return {...planned, by: by ?? planned.by, works, endedAt: undefined};
}

/** The quiet message about planned work. */
export function plannedDraft(
  planned: PlannedActionMemory | undefined,
  {assessed}: AlertInput,
  lines: readonly string[],
): AlertDraft {
  const title = planned?.by
    ? `planned action by ${planned.by}${formatPlannedWork(planned)}`
    : 'a switchover or maintenance; pgaf has not seen by whom';
  return {
    thread: `planned-${new Date(assessed.now).toISOString()}`,
    kind: 'planned',
    urgency: 'quiet',
    isOpen: false,
    title,
    lines,
  };
}

/** The names of the work, to follow the name of its operator. */
export function formatPlannedWork({works = []}: PlannedActionMemory): string {
  return works.length === 0 ? '' : `: ${works.join(', then ')}`;
}

/** Whether a planned action explains that the cluster is not well now. */
export function isExplainedByPlannedAction({planned}: AlertMemory, at: number): boolean {
  return planned !== undefined && !planned.hasFailed && at - planned.beganAt < excusedMs;
}

/** A recovery has no monitor on which it could hold the lock. After this many seconds it counts as interrupted. */
const recoverySeconds = 600;

/** Whether a planned action or a recovery explains it. */
export function isBeingWorkedOn(memory: AlertMemory, {at, lasted}: AlertInput): boolean {
  return isExplainedByPlannedAction(memory, at) || (lasted('recovery', 0) && !lasted('recovery', recoverySeconds));
}

/** Sends one message after a planned action, with its outcome from the audit log. If the action has caused an incident, only a failure is news. */
export function plannedRule(memory: AlertMemory, moment: AlertInput): RuleResult | undefined {
  const {planned, incident, gap} = memory;
  const {assessed, at, stage, lasted} = moment;
  if (planned?.endedAt === undefined) return undefined;
  const waited = at - planned.endedAt;
  const runs = moment.actions === 'reading' ? undefined : runsOf(planned, moment.actions);
  const last = runs?.at(-1);
  if ((runs === undefined || last?.ended === false) && waited < outcomeMs) return undefined;
  const failures = (runs ?? []).filter(({line}) => line.outcome !== 'done');
  const isSettled = lasted('well', wellSeconds) && waited >= wellSeconds * 1000;
  if (!isSettled && waited < (current(assessed.snapshot.monitor) === undefined ? withoutMonitorMs : settleMs))
    return undefined;
  // A later action may have made up for a failure.
  const isMadeUp = last?.line.outcome === 'done' && stage === 'well';
  if (failures.length > 0 && !isMadeUp) return afterFailure(memory, planned, failures, moment);
  if (planned.hasFailed) return {memory: {...memory, planned: undefined}};
  if (!lasted('writes', 0)) return undefined;
  const open = incident?.stage === 'over' ? undefined : incident;
  const isIntended = stage === 'well' || isReducedOnPurpose(assessed);
  // Mark the planned action as failed, so that the degraded cluster starts an incident.
  if (!isIntended && open === undefined)
    return {memory: {...memory, planned: {...planned, hasFailed: true, endedAt: at}}};

  const after = {...(awaitsRecoveryAlert(memory) ? memory : withOutagesReported(memory)), planned: undefined};
  const {seconds, words, moved} = formatOutage(
    awaitsRecoveryAlert(memory) ? [] : unreportedOutages(gap),
    moment,
    planned.primary,
  );
  const lines = [
    effectLine(assessed),
    ...moved,
    ...words.map(asLine),
    ...failures.map(each => `Before that, ${formatFailure(each)}.`),
    ...(planned.by !== null && stage !== 'well' && !runs?.length ? ['pgaf has no record of its outcome.'] : []),
    ...causeLines(alertableFindings(assessed.assessment), 'Note'),
  ];
  const draft = {...plannedDraft(planned, moment, lines), secondsWithoutWrites: seconds};
  if (!isIntended) return {memory: after, draft};
  const troubles = asReported(withoutGone(memory), 'incident');
  if (open?.isPlanned === false) return {memory: {...after, troubles}, draft};
  // What the action leaves behind, such as a node in maintenance, is a silent incident: pgaf sends a message only if it gets worse.
  const left = stage === 'well' ? undefined : (open ?? {...newIncident(memory, moment), isPlanned: true});
  return {memory: {...after, troubles, incident: left, gap: withoutSum(gap)}, draft};
}

function formatFailure({line}: AuditEntry): string {
  return `${line.title} ${line.outcome === 'failed' ? 'has failed' : 'has no known outcome'}`;
}

/** What a failed action leaves behind is an incident like any other, even if it looks intended, as a stopped container does. */
function afterFailure(
  memory: AlertMemory,
  {by, primary}: PlannedActionMemory,
  failures: readonly AuditEntry[],
  moment: AlertInput,
): RuleResult {
  const {assessed, stage} = moment;
  const isTold = awaitsRecoveryAlert(memory) || stage === 'outage' || stage === 'unseen';
  const {seconds, words, moved} = formatOutage(isTold ? [] : unreportedOutages(memory.gap), moment, primary);
  const title = failures.map(formatFailure).join('; ');
  const lines = [
    effectLine(assessed),
    ...failures.map(({line}) => `The action of ${by}: ${line.message?.split('\n', 1)[0] ?? unfinishedText}`),
    ...moved,
    ...words.map(asLine),
    ...causeLines(alertableFindings(assessed.assessment), remainingLabel),
  ];
  const after = {...(isTold ? memory : withOutagesReported(memory)), planned: undefined};
  const draft = {
    ...plannedDraft(undefined, moment, lines),
    urgency: 'normal',
    title,
    secondsWithoutWrites: seconds,
  } as const;
  const {incident: known} = memory;
  if (stage !== 'degraded' || (known !== undefined && known.stage !== 'over' && !known.isPlanned))
    return {memory: after, draft};
  const incident = {...newIncident(memory, moment), cause: title, isOnlyDegraded: true};
  return {
    memory: {...after, incident, troubles: asReported(withoutGone(memory), 'incident')},
    draft: {...draft, thread: incident.thread, kind: 'begin', isOpen: true},
  };
}
