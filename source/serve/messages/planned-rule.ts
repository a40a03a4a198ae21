import type {Assessed} from '../../cluster/assess.ts';
import {current} from '../../cluster/sample.ts';
import {isReducedOnPurpose, isSteered} from './conditions.ts';
import type {Memory, Planned} from './memory.ts';
import type {Draft} from './message.ts';
import {type Moment, newIncident, type RuleResult} from './moment.ts';
import {asReported, troublesIn, withoutGone} from './troubles.ts';
import {asLine, causeLines, gapWords, primaryLines, verdictLine} from './wording.ts';

/** An action excuses a degraded cluster for this long. A console that hangs could otherwise silence the watch. */
const excusedMs = 30 * 60_000;
/** After its end, an action has this long to leave the cluster well. */
const settleMs = 20_000;
/** The lock ends with a restart of the monitor, although the action continues. */
const withoutMonitorMs = 60_000;
const wellSeconds = 3;

/** Notes when a planned action begins and ends. The lock on the monitor names its operator, on whichever machine that pgaf runs. */
export function followPlanned({planned, primary, gap}: Memory, look: Assessed, at: number): Planned | undefined {
  const by = look.snapshot.lockedBy ?? null;
  if (by === null && !isSteered(look.assessment.verdict))
    return planned && {...planned, endedAt: planned.endedAt ?? at};
  if (planned !== undefined) return {...planned, by: by ?? planned.by, endedAt: undefined};
  return {by, beganAt: at, primary, secondsBefore: gap.seconds, hasFailed: false};
}

/** Whether a planned action explains that the cluster is not well now. */
export function isExcused({planned}: Memory, at: number): boolean {
  return planned !== undefined && !planned.hasFailed && at - planned.beganAt < excusedMs;
}

/** One quiet message after a planned action. If the action has gone wrong, the messages of an incident replace it. */
export function plannedRule(memory: Memory, moment: Moment): RuleResult | undefined {
  const {planned, incident, gap} = memory;
  const {look, at, stage, lasted} = moment;
  if (planned?.endedAt === undefined) return undefined;
  const waited = at - planned.endedAt;
  const isSettled = lasted('well', wellSeconds) && waited >= wellSeconds * 1000;
  if (!isSettled && waited < (current(look.snapshot.monitor) === undefined ? withoutMonitorMs : settleMs))
    return undefined;
  const after = {...memory, planned: undefined};
  if (planned.hasFailed) return {memory: after};
  if (!lasted('writes', 0)) return undefined;
  const open = incident?.stage === 'over' ? undefined : incident;
  const isIntended = stage === 'well' || isReducedOnPurpose(look);
  // Without its excuse, the degraded cluster begins an incident.
  if (!isIntended && open === undefined)
    return {memory: {...memory, planned: {...planned, hasFailed: true, endedAt: at}}};

  const seconds = Math.max(0, gap.seconds - planned.secondsBefore);
  const draft: Draft = {
    ...{thread: `planned-${new Date(look.now).toISOString()}`, kind: 'planned', urgency: 'quiet', isOpen: false},
    title:
      planned.by === null ? 'a switchover or a maintenance was done without pgaf' : `planned action by ${planned.by}`,
    lines: [
      verdictLine(look),
      ...primaryLines(planned.primary, look),
      ...(seconds > 0 ? [asLine(gapWords(gap, seconds))] : []),
      ...causeLines(troublesIn(look.assessment), 'Note'),
    ],
    secondsWithoutWrites: seconds,
  };
  if (!isIntended) return {memory: after, draft};
  const troubles = asReported(withoutGone(memory.troubles), 'incident');
  if (open?.isPlanned === false) return {memory: {...after, troubles}, draft};
  // What the action leaves behind, such as a node in maintenance, is a silent incident: pgaf sends a message only if it gets worse.
  const left = stage === 'well' ? undefined : (open ?? {...newIncident(memory, moment), isPlanned: true});
  return {memory: {...after, troubles, incident: left, gap: {...gap, seconds: 0, isMost: false}}, draft};
}
