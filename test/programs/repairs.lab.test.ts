import {afterEach, expect, test} from 'vitest';
import {primaryOf, witness} from '../lab/clients/witness.ts';
import {endMonitorStall, stallMonitor} from '../lab/faults/stall-monitor.ts';
import {sharedLab} from '../lab/shared-lab.ts';
import {waitUntil} from '../lab/wait.ts';

const lab = await sharedLab();
afterEach(() => lab.restore());

test('while the monitor stalls for three minutes, no container restarts and writes continue', async () => {
  const silence = "select max(reporttime) < now() - interval '3 min' as is_over from pgautofailover.node";
  const acknowledged = () => lab.loadProgress()?.acknowledged ?? 0;
  const primary = await primaryOf(lab);
  const testimony = await witness(lab, async () => {
    await stallMonitor(lab);
    try {
      while ((await lab.monitorQuery(silence))[0]?.is_over !== true) {
        const before = acknowledged();
        await waitUntil('the application writes', 20_000, () => acknowledged() > before + 40);
      }
    } finally {
      await endMonitorStall(lab);
    }
  });
  expect(testimony).toMatchObject({touched: [], lostRows: 0});
  expect(await primaryOf(lab)).toEqual(primary);
});
