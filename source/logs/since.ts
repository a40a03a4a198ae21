import {bad, good, type Outcome} from '../cluster/problem.ts';
import {momentOf} from '../text/moment.ts';

/** How many seconds ago the value of `--since` was. */
export function secondsSince(text: string, now: number): Outcome<number> {
  const moment = momentOf(text, now);
  if (moment !== undefined) return good(Math.max(0, Math.ceil((now - moment) / 1000)));
  return bad('configuration', `--since cannot be "${text}"`, {
    remedy: 'for example --since 15m, --since 03:12 by your clock, --since "2026-12-20 10:00" in UTC',
  });
}
