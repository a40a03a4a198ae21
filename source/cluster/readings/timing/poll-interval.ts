import {current, latest, type Sample} from '../../sample.ts';
import type {PostgresReading} from '../../servers/postgres-reading.ts';

/** Adds to a sample the usual time between two answers of psql. A busy server then counts as late only if it is slower than usual. */
export function withPollInterval(
  before: Sample<PostgresReading> | undefined,
  after: Sample<PostgresReading>,
): Sample<PostgresReading> {
  const now = current(after);
  if (now === undefined) return after;
  const usual = latest(before)?.value.answersEverySeconds;
  // The gap after a failed attempt is an outage, and does not count as a usual interval.
  const gap = current(before) === undefined || before === undefined ? undefined : (after.at - before.at) / 1000;
  if (gap === undefined || gap < 0) return usual === undefined ? after : withUsual(after, now, usual);
  return withUsual(after, now, Math.max(gap, (usual ?? gap) * 0.8));
}

function withUsual(sample: Sample<PostgresReading>, value: PostgresReading, seconds: number): Sample<PostgresReading> {
  return 'value' in sample ? {...sample, value: {...value, answersEverySeconds: seconds}} : sample;
}

/** The shortest time after which an answer counts as late. Answers usually come once a second. */
const soonestSeconds = 2.5;
const unknownRhythmSeconds = 3.5;
const latestSeconds = 10;

/** The age in seconds at which the last answer of psql no longer counts as current. */
export function lateAfterSeconds(sample: Sample<PostgresReading> | undefined): number {
  const usual = latest(sample)?.value.answersEverySeconds;
  if (usual === undefined) return unknownRhythmSeconds;
  return Math.min(latestSeconds, Math.max(soonestSeconds, usual * 1.5 + 0.9));
}
