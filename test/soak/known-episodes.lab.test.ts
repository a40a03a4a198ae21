import {expect, test} from 'vitest';
import {invented, soak} from './soak.ts';

test('the known episodes break no promise, also on a slow machine', {timeout: 2_400_000}, async () => {
  expect(await soak(invented(31, {episodes: 3}), {slowness: 5})).toEqual([]);
});
