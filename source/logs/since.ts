import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {momentOf} from '../text/moment.ts';

/** Parses the time in an option such as --since, and returns how many seconds ago that time was. */
export function secondsSince(text: string, now: number, option = '--since'): Outcome<number> {
  const moment = momentOf(text, now);
  if (moment !== undefined) return good(Math.max(0, Math.ceil((now - moment) / 1000)));
  return bad('configuration', `${option} cannot be "${text}"`, {
    remedy: `for example ${option} 15m, ${option} 03:12 by your clock, ${option} "2026-12-20 10:00" in UTC`,
  });
}
