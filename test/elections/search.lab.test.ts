import {expect, onTestFinished, test} from 'vitest';
import {versions} from './monitor/server.ts';
import {startSearch} from './search.ts';

const seedsFrom = (first: number, length: number) => Array.from({length}, (_, index) => first + index);

async function searchOn(...options: Parameters<typeof startSearch>) {
  const search = await startSearch(...options);
  onTestFinished(search.close);
  return search;
}

test.each(versions.flatMap(version => [[version, 'with'] as const, [version, 'without'] as const]))(
  'on %s %s a lease, no schedule loses a commit, has two primaries or stops writes for good',
  async (version, lease) => {
    const search = await searchOn(version, lease === 'with' ? [] : ['holdsLease']);
    const seeds = lease === 'with' ? seedsFrom(version === '2.0' ? 1 : 201, 100) : savedSeeds;
    const stories: string[] = [];
    await search.playAll(seeds, async (seed, {violations}) => {
      const [violation] = violations.keys();
      if (violation !== undefined) stories.push((await search.shrunk(seed, violation)).story());
    });
    expect(stories.join('\n\n')).toBe('');
  },
);

/** Without a lease, each of these fails if the guard lacks one of its rules. */
const savedSeeds = [
  99, 145, 165, 480, 1091, 1141, 1794, 2065, 2141, 2710, 2913, 3260, 10541, 13197, 13430, 7436, 26725, 29561, 33209,
  62287, 15078, 106098, 126343, 132808,
];
