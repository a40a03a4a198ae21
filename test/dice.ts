import {uniformInt} from 'pure-rand/distribution/uniformInt';
import {xorshift128plus} from 'pure-rand/generator/xorshift128plus';

export type Dice = ReturnType<typeof diceOf>;

/** Evenly distributed whole numbers. Each comes from a jump of the generator, so that neighbouring seeds give unrelated numbers. */
export function throwsOf(seed: number, length: number, least: number, most: number): number[] {
  const generator = xorshift128plus(seed);
  return Array.from({length}, () => {
    generator.jump();
    return uniformInt(generator.clone(), least, most);
  });
}

/** The same seed gives the same throws. */
export function diceOf(seed: number) {
  const throws = throwsOf(seed, 2000, 0, 2 ** 31 - 1);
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
