import {parseArgs} from 'node:util';
import {z} from 'zod';
import {versions} from './monitor/server.ts';
import {protectionNames, startSearch} from './search.ts';

// `npm run search`. docs/development.md describes it.
const {values, positionals} = parseArgs({
  allowPositionals: true,
  options: {
    version: {type: 'string', default: '2.0'},
    seed: {type: 'string', default: '1'},
    schedules: {type: 'string', default: '1000'},
    stories: {type: 'string', default: '1'},
    without: {type: 'string', multiple: true, default: []},
  },
});
const count = z.coerce.number().int().nonnegative();
const {version, seed, schedules, stories, without} = z
  .object({
    version: z.enum(versions),
    seed: count,
    schedules: count,
    stories: count,
    without: z.array(z.enum(protectionNames)),
  })
  .parse(values);

const search = await startSearch(version, without);
const failed = new Map<string, number[]>();
const startedAt = performance.now();
const seeds =
  positionals.length > 0
    ? positionals.map(each => count.parse(each))
    : Array.from({length: schedules}, (_, index) => seed + index);
let played = 0;
await search.playAll(seeds, async (next, {violations: [found]}) => {
  played += 1;
  if (played % 1000 === 0) console.error(`${played} schedules, ${search.counts.distinct} calls on the server`);
  if (found === undefined) return;
  const [violation, what] = found;
  const kind = `${violation}: ${what.replace(/\d+/g, '').split('; ').toSorted().join('; ')}`;
  const same = failed.get(kind) ?? [];
  failed.set(kind, same);
  if (same.push(next) <= stories) console.log(`${(await search.shrunk(next, violation)).story()}\n`);
});
await search.close();
for (const [kind, seeds] of failed) console.log(`${seeds.length} × ${kind}. Seeds: ${seeds.slice(0, 10).join(' ')}`);
const seconds = Math.round((performance.now() - startedAt) / 1000);
console.log(
  `${played} schedules on ${version} in ${seconds} s, with ${search.counts.calls} calls, of which the server answered ${search.counts.distinct}`,
);
process.exit(failed.size === 0 ? 0 : 1);
