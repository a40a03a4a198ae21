import type {Problem} from '../outcome/outcome.ts';

/**
 * One observation: its value or its error, its time in milliseconds of the local clock, and its source. A failed sample keeps the last good value, which
 * is always shown as old. The value was true at some moment within `tookMs` before `at`. `since` is the time of the first of several failures.
 */
export type Sample<T> =
  | {value: T; at: number; source: string; tookMs?: number}
  | {error: Problem; at: number; source: string; last?: {value: T; at: number}; since?: number};

/** The value of a sample if the last attempt succeeded. Undefined if that attempt failed, or if there was none yet. */
export function current<T>(sample: Sample<T> | undefined): T | undefined {
  return sample !== undefined && 'value' in sample ? sample.value : undefined;
}

/** The last good value of a sample with its time, even if later attempts have failed. */
export function latest<T>(sample: Sample<T> | undefined): {value: T; at: number} | undefined {
  if (sample === undefined) return undefined;
  return 'value' in sample ? {value: sample.value, at: sample.at} : sample.last;
}

/** The earliest time at which the value of a sample may have been true. */
export function askedAt(sample: Sample<unknown>): number {
  return sample.at - ('value' in sample ? (sample.tookMs ?? 0) : 0);
}

export function problemOf<T>(sample: Sample<T> | undefined): Problem | undefined {
  return sample !== undefined && 'error' in sample ? sample.error : undefined;
}

/** Creates the sample for a failed attempt. It keeps the last good value of `before`. */
export function failed<T>(before: Sample<T> | undefined, error: Problem, at: number, source: string): Sample<T> {
  const last = latest(before);
  return {
    error,
    at,
    source,
    ...(last !== undefined && {last}),
    ...(before !== undefined && 'error' in before && {since: before.since ?? before.at}),
  };
}
