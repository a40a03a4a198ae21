import {spawn} from 'node:child_process';
import {availableParallelism, loadavg} from 'node:os';
import {setTimeout as sleep} from 'node:timers/promises';
import {afterEach, beforeAll, describe, expect, test} from 'vitest';
import {witness} from '../../lab/clients/witness.ts';
import {movePrimary} from '../../lab/faults/move-primary.ts';
import {setFailover} from '../../lab/program/failover.ts';
import {labOfShape} from '../../lab/shared-lab.ts';
import {breakNetwork, changesSince, lastEvent} from './quick-lab.ts';

const minutes = 60_000;

describe('three nodes with `failover: quick`', () => {
  const lab = labOfShape('three');
  beforeAll(() => setFailover(lab(), 'quick'));
  afterEach(() => lab().restore());

  test(
    'do not fail over in 15 minutes with busy cores and ten breaks of the network of 3 s',
    async () => {
      await movePrimary(lab(), 'pg_node1');
      const since = await lastEvent(lab());
      const loads: number[] = [];
      // Each loop ends with its standard input, so that none outlives this process.
      const loops = Array.from({length: availableParallelism()}, () =>
        spawn('sh', ['-c', 'while :; do :; done & read -r _; kill $!'], {stdio: ['pipe', 'ignore', 'ignore']}),
      );
      const seen = await witness(lab(), async () => {
        for (let round = 0; round < 10; round += 1) {
          await breakNetwork(lab(), round % 5 === 4 ? lab().monitor.host : 'vm1');
          await sleep(87_000);
          loads.push(loadavg()[0] ?? 0);
        }
      }).finally(() => {
        for (const loop of loops) loop.stdin.end();
      });
      const changes = await changesSince(lab(), since);
      console.log(`load average ${loads.map(Math.round).join(' ')}; changes of state: ${changes.length}`);
      expect(changes).toEqual([]);
      expect(seen.lostRows).toBe(0);
    },
    25 * minutes,
  );
});
