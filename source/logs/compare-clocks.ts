/** A smaller difference between clocks may be a measuring error, and hardly changes the order of log lines. */
const smallestMs = 1000;

/**
 * Finds the hosts whose clock differs from the median, and by how much. `usual` is how far the median is ahead of the local clock. `offsets` has each
 * host's difference from the local clock in milliseconds, or NaN if it could not be measured.
 */
export function compareClocks(offsets: ReadonlyMap<string, number>): {
  usual: number;
  differing: ReadonlyMap<string, number>;
} {
  const known = [...offsets].filter(([, offset]) => !Number.isNaN(offset));
  const sorted = known.map(([, offset]) => offset).sort((a, b) => a - b);
  const usual = sorted[(sorted.length - 1) >> 1] ?? 0;
  const differing = known.map(([host, offset]) => [host, offset - usual] as const);
  return {usual, differing: new Map(differing.filter(([, offset]) => Math.abs(offset) > smallestMs))};
}

/**
 * How far a host's clock is ahead of the local one, if the host reported `time` between the local times `before` and `after`. A busy host may answer
 * at any point of that span, so a time within the span counts as no difference.
 */
export function offsetOfAnswer(time: number, before: number, after: number): number {
  return time >= before && time <= after ? 0 : Math.round(time - (before + after) / 2);
}
