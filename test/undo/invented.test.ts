import {afterAll, beforeAll, describe, test} from 'vitest';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {playSeed, type Stage} from './invented/play.ts';
import {type PlainServer, plainServer} from './plain-server.ts';

/** For longer runs, set PGAF_SEEDS=500. To start at another seed, set PGAF_FIRST_SEED=31. */
const first = Number(process.env.PGAF_FIRST_SEED ?? 1);
/** These have each found a fault. */
const known = [130, 140, 395, 468];
const seeds = [
  ...new Set([...Array.from({length: Number(process.env.PGAF_SEEDS ?? 30)}, (_, index) => first + index), ...known]),
];
const programs = serverPrograms();

describe.skipIf(programs === undefined)('invented accidents', () => {
  let server: PlainServer;
  beforeAll(async () => {
    server = await plainServer(programs ?? '');
  }, 300_000);
  afterAll(() => server.close());

  const prepare: Stage['prepare'] = async (schema, mistakes) => {
    await server.copy('live');
    await server.sql('live', schema);
    const span = await server.accident(mistakes);
    await server.copy('oracle', 'before');
    return async () => {
      const {isComplete, tallies, leftovers, reordered} = await (await server.compare(span)).undo();
      const told = JSON.stringify({tallies, leftovers});
      return {isComplete, isReordered: reordered.length > 0, leftovers: leftovers.map(({label}) => label), told};
    };
  };

  test.each(seeds)('seed %i', seed => playSeed(seed, {...server, prepare}));
});
