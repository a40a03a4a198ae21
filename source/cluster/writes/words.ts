import {duration} from '../../text/duration.ts';
import type {Verdict} from '../assessment.ts';

/** States in words whether the application can write, for the first line of the status. */
export function writesWords({writable}: Pick<Verdict, 'writable'>): string {
  return writable === null ? 'writes ?' : writable ? 'can write' : 'NO WRITES';
}

/** Says when the application is expected to write again. Undefined while it can write, or if the time is not known. */
export function returnWords({writable, level, resumesInSeconds: seconds}: Verdict): string | undefined {
  if (writable === true) return undefined;
  if (seconds !== undefined) return `back in ~${duration(Math.max(1, seconds))}`;
  return writable === false && (level === 'down' || level === 'blocked') ? 'until repaired' : undefined;
}

/** The summary of a verdict as a line that can stand alone. It always states whether the application can write. */
export function wholeSummary(verdict: Verdict): string {
  const {writable, summary, isCreated} = verdict;
  const isStated = isCreated === false || (writable === true && /^(?:\S+|.* groups) accepts? writes/.test(summary));
  if (isStated) return summary;
  return `${[writesWords(verdict), returnWords(verdict) ?? []].flat().join(', ')}: ${summary}`;
}
