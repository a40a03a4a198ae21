/** A smaller difference may come from the measurement, and hardly changes the order of lines. */
const smallestMs = 1000;

/**
 * Which hosts have a clock unlike the others, and by how much it is ahead of them; `usual` is how far the others are ahead of ours. Given are the
 * differences from our own clock in milliseconds, NaN where nobody could measure them.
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
 * How far a clock is ahead of ours that has said `time` between our `before` and `after`. A busy host answers late in that span, so a time
 * within it shows no difference.
 */
export function offsetOfAnswer(time: number, before: number, after: number): number {
  return time >= before && time <= after ? 0 : Math.round(time - (before + after) / 2);
}
