import fc from 'fast-check';

export type Dice = ReturnType<typeof diceOf>;

/** The same seed gives the same throws. */
export function diceOf(seed: number) {
  const throws = fc.sample(fc.noBias(fc.nat()), {seed, numRuns: 2000});
  const below = (limit: number) => (throws.pop() ?? 0) % limit;
  return {
    below,
    oneIn: (limit: number) => below(limit) === 0,
    pick<Value>(values: readonly Value[]): Value {
      const value = values[below(values.length)];
      if (value === undefined) throw new Error('there is nothing to pick');
      return value;
    },
  };
}
