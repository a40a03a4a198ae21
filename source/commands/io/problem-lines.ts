import type {Problem} from '../../cluster/problem.ts';
import {safeLine} from '../../text/safe-line.ts';

/** A problem on standard error: what is wrong, what the other side said, and what to do. */
export function problemLines({message, detail, remedy}: Problem): readonly string[] {
  const more = [...(detail?.split('\n') ?? []), ...(remedy === undefined ? [] : [remedy])];
  return [`pgaf: ${message}`, ...more.map(line => `  ${line}`)].map(safeLine);
}
