import {historiesOf} from '../../cluster/analysis/history.ts';
import type {Assessed} from '../../cluster/assess.ts';
import {current} from '../../cluster/sample.ts';
import type {Stage} from './conditions.ts';
import type {Gap} from './memory.ts';

/** Counts the time without writes. The monitor's events supply the start or the end of an outage that pgaf did not see. */
export function followGap(gap: Gap, assessed: Assessed, stage: Stage, at: number): Gap {
  const {since} = gap;
  const {level, writable, noWritesSeconds, sinceSeconds} = assessed.assessment.verdict;
  // With two primaries the verdict is `down`, but writes work.
  if (stage === 'outage' && (writable === false || level !== 'down')) {
    const seconds = noWritesSeconds ?? (level === 'changing' ? 0 : (sinceSeconds ?? 0));
    const began = Math.max(at - Math.round(seconds * 1000), gap.endedAt ?? Number.NEGATIVE_INFINITY);
    return {...gap, since: since ?? began, isUnseen: false};
  }
  if (since === undefined) return gap;
  if (stage === 'unseen') return {...gap, isUnseen: true};
  const last = lastOutageOf(assessed);
  const reported = last === undefined ? undefined : at - last.secondsAgo * 1000;
  const isReported = gap.isUnseen && reported !== undefined && reported > since;
  const endedAt = isReported ? Math.min(at, reported) : at;
  return {
    seconds: gap.seconds + (endedAt - since) / 1000,
    ...{endedAt, isUnseen: false, isMost: gap.isMost || (gap.isUnseen && !isReported)},
  };
}

/** The seconds without writes, including the present outage. */
export function secondsOf({seconds, since}: Gap, at: number): number {
  return seconds + (since === undefined ? 0 : (at - since) / 1000);
}

/** The last change of the primary that the monitor's events show. The monitor notices a failure late, so the outage was at least this long. */
export function lastOutageOf({snapshot, assessment}: Assessed): {secondsAgo: number; seconds: number} | undefined {
  const last = historiesOf(snapshot.events).get(assessment.verdict.groups?.worst ?? 0)?.lastOutage;
  const time = current(snapshot.monitor)?.serverTime;
  if (last === undefined || time === undefined) return undefined;
  return {secondsAgo: (time - last.endedAt) / 1000, seconds: (last.endedAt - last.writesEndedAt) / 1000};
}
