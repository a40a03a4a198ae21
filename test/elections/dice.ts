import {uniformInt} from 'pure-rand/distribution/uniformInt';
import {xorshift128plus} from 'pure-rand/generator/xorshift128plus';

/** Any number of throws. The jump makes those of neighbouring seeds unrelated. */
export function dice(seed: number) {
  const generator = xorshift128plus(seed);
  generator.jump();
  const between = (least: number, most: number) => uniformInt(generator, least, most);
  return {
    between,
    fraction: () => between(0, 999) / 1000,
    pick<const Value>(values: readonly Value[]): Value {
      const value = values[between(0, values.length - 1)];
      if (value === undefined) throw new Error('there is nothing to pick');
      return value;
    },
  };
}
