import {expect, test} from 'vitest';
import {manyClusters} from '../simulator/many-clusters.ts';
import {liveThroughNight} from './night.ts';

// This takes four minutes of real time.
test('a power cut is reported in full, although pgaf is killed and a receiver is down', async () => {
  const {config, play} = await manyClusters(1);
  const {withoutWrites} = await liveThroughNight({config, power: (state, host) => play(`1:power${state} ${host}`)});
  expect(withoutWrites).toBeGreaterThan(40);
}, 900_000);
