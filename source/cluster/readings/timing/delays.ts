import type {Problem} from '../../../outcome/outcome.ts';
import {current, latest, problemOf, type Sample} from '../../sample.ts';

/** An answer that came late, and came. `at` is when it arrived, by the local clock. */
export type LateAnswer = {source: string; at: number; seconds: number};

/** An answer that takes longer than this is late. */
export const lateSeconds = 5;
/** A longer silence is an outage. */
export const longestDelaySeconds = 30;
const rememberedMs = 300_000;

/** Whether a problem only says that no answer came in time. Every other problem is an answer. */
export function isTimeout({kind, isUnanswered}: Problem): boolean {
  return kind === 'timeout' || kind === 'not-connected' || kind === 'router-hangs' || isUnanswered === true;
}

/**
 * For how many seconds a source has owed an answer at `now`. `isSteady`: it answers every second, so an old answer counts as silence. The result is
 * infinite for a source that has never answered, or has answered with an error: neither is late.
 */
export function silentSeconds(sample: Sample<unknown> | undefined, now: number, isSteady: boolean): number {
  if (sample === undefined) return 0;
  if ('value' in sample) return isSteady ? (now - sample.at) / 1000 : 0;
  if (sample.last === undefined || !isTimeout(sample.error)) return Number.POSITIVE_INFINITY;
  const sinceAnswer = (now - sample.last.at) / 1000;
  return isSteady ? sinceAnswer : Math.min(sinceAnswer, (now - (sample.since ?? sample.at)) / 1000 + lateSeconds);
}

/** The delay that a new sample ends, if there was one. */
export function delayOf(
  source: string,
  before: Sample<unknown> | undefined,
  after: Sample<unknown> | undefined,
  isSteady: boolean,
): LateAnswer | undefined {
  if (after === undefined || current(after) === undefined) return undefined;
  const seconds = silentSeconds(before, after.at, isSteady);
  return seconds >= lateSeconds ? {source, at: after.at, seconds} : undefined;
}

/**
 * Adds a delay to those of a host. Delays that overlap are one. `pause` is the last time in which pgaf heard nothing from any host: its own machine was
 * busy, asleep or offline then, so that time does not count against a host.
 */
export function withDelay(
  delays: readonly LateAnswer[],
  delay: LateAnswer,
  pause: LateAnswer | undefined,
): readonly LateAnswer[] {
  const began = delay.at - delay.seconds * 1000;
  const seconds = delay.seconds - (pause !== undefined && pause.at > began ? pause.seconds : 0);
  if (seconds < lateSeconds || seconds > longestDelaySeconds) return delays;
  const longest = delays.find(each => each.at > began && each.seconds > seconds) ?? {...delay, seconds};
  return [...delays.filter(({at}) => at <= began && delay.at - at < rememberedMs), {...longest, at: delay.at}];
}

/** Whether a server has run for longer than a delay lasted. Otherwise it was restarted, and was not late. */
export function hasOutlasted(
  sample: Sample<{serverTime: number; startedAt: number}> | undefined,
  delay: LateAnswer,
): boolean {
  const [problem, reading] = [problemOf(sample), latest(sample)?.value];
  if (reading === undefined || (problem !== undefined && !isTimeout(problem))) return false;
  return (reading.serverTime - reading.startedAt) / 1000 > delay.seconds + 2 * lateSeconds;
}
