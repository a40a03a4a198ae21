/** The clock (milliseconds) and the random numbers (0 to 1) that the adapters use. Tests replace both. */
export type AdapterClock = {now(): number; random(): number};

/** The wait before the next attempt after `failures` failures in a row (1 is the first). It doubles up to a limit, with a jitter of a quarter. */
export function backOffMs(
  failures: number,
  random: () => number,
  limits: {firstMs?: number; maxMs?: number} = {},
): number {
  const first = limits.firstMs ?? 250;
  const most = limits.maxMs ?? 8000;
  const plain = Math.min(most, first * 2 ** Math.min(30, Math.max(0, failures - 1)));
  return Math.round(plain * (0.75 + 0.5 * random()));
}
